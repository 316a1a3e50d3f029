import Glibc

/// Sends SIGUSR1 again and again to the thread that made this, and calls `act` after the
/// hundredth time.
package final class Interrupter {
  private let target = pthread_self()
  private let act: () -> Void
  private var thread = pthread_t()

  package init(_ act: @escaping () -> Void) {
    self.act = act
    var action = sigaction()
    action.__sigaction_handler.sa_handler = { _ in }
    // Without SA_RESTART: calls fail with EINTR.
    sigaction(SIGUSR1, &action, nil)
    // Threads of the tests' pool block it.
    var set = sigset_t()
    sigemptyset(&set)
    sigaddset(&set, SIGUSR1)
    pthread_sigmask(SIG_UNBLOCK, &set, nil)
    pthread_create(
      &thread, nil,
      { context in
        let interrupter = Unmanaged<Interrupter>.fromOpaque(context!).takeUnretainedValue()
        for _ in 0..<100 {
          pthread_kill(interrupter.target, SIGUSR1)
          usleep(100)
        }
        interrupter.act()
        return nil
      }, Unmanaged.passUnretained(self).toOpaque())
  }

  package func join() { pthread_join(thread, nil) }
}

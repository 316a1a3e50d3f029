/// What a thread waits for without a timeout, if that may be another thread.
package enum EndlessWait: Equatable {
  case futex(isShared: Bool)
  case child
  case fileLock(fd: Int32)
  case read(fd: Int32)
  case write(fd: Int32)

  /// Nil if the thread can run, has a timer, or waits for something else, such as a connection.
  package init?(of thread: VirtualThread) {
    let process: VirtualProcess = thread.process
    guard let blocked = thread.blocked, blocked.deadline == nil, !thread.isQueued, !process.isStopped,
      process.alarm.deadline == nil, process.posixTimers.values.allSatisfy({ $0.timer.deadline == nil })
    else { return nil }
    switch (blocked.cause, blocked.call.number) {
    case (.futex(.private), _): self = .futex(isShared: false)
    case (.futex(.shared), _): self = .futex(isShared: true)
    case (.child, _): self = .child
    // The `wait` of a shell.
    case (.signal, .rt_sigsuspend) where process.children.contains(where: { !$0.isZombie }): self = .child
    case (.retry, .flock), (.retry, .fcntl): self = .fileLock(fd: blocked.call.fd)
    case (.descriptors, .read), (.descriptors, .readv): self = .read(fd: blocked.call.fd)
    case (.descriptors, .write), (.descriptors, .writev): self = .write(fd: blocked.call.fd)
    default: return nil
    }
  }
}

extension Kernel {
  package func catches(_ signal: Int32, _ process: VirtualProcess) -> Bool {
    process.threads.first.map { host.signals(of: $0).caught & SignalSets.bit(signal) != 0 } ?? false
  }
}

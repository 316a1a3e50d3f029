import EddyHistory
import EddyVirtualKernel

// Carries out what ``ThreadDelays`` decides. A stop at a breakpoint does not count against the time slice.

extension StopHandler {
  /// The CPU time after which a thread is taken to wait for a delayed thread, in a loop that changes its state.
  static let spinOnDelayLimit: Duration = .seconds(2)

  var hasDelayedThread: Bool {
    table.delays != nil && table.processes.contains { $0.threads.contains { $0.delayedAt != nil } }
  }

  /// Ends the run, which starts over without delays. A preemption would make it irreproducible.
  func giveUpDelays(_ thread: VirtualThread) -> Ptrace.Stop? {
    if let other = Ptrace.stop(thread.id) { return other }
    let place: String = function(of: thread).visible(limit: 160)
    abandonDelays(
      "a thread ran in \(place) without a system call, and may have been waiting for a delayed thread")
    return nil
  }

  private func abandonDelays(_ reason: String) {
    points.report(NodeEvent(.abandonedDelays, reason))
    node.halt()
  }

  /// Nil for any other stop.
  func handleBreakpoint(_ stop: Ptrace.Stop, of thread: VirtualThread) -> Step? {
    guard let delays = table.delays, case .signal(Ptrace.trap) = stop else { return nil }
    return delays.trapped(thread, at: scheduler.now).map { carryOut($0, thread) }
  }

  /// Nil unless the thread was delayed.
  func endDelay(of thread: VirtualThread) -> Step? {
    guard let address = thread.delayedAt.take(), let delays = table.delays else { return nil }
    return carryOut(delays.proceed(thread, from: address, at: scheduler.now), thread)
  }

  private func carryOut(_ action: ThreadDelays.Action, _ thread: VirtualThread) -> Step {
    if case .deliver(let signal) = action { return deliver(signal, to: thread) }
    if case .stuck = action {
      abandonDelays("Eddy could not remove a breakpoint from the program's memory")
      return .waits
    }
    // Go has a handler, but never runs the program's code while it blocks the signal.
    if !thread.process.isParallelGo { restoreAction(for: Ptrace.trap, of: thread) }
    guard case .sleep(let length) = action else { return run(thread) }
    return scheduler.sleep(thread, nil, for: length)
  }
}

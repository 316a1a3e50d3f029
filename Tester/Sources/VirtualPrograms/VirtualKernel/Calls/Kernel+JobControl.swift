// Processes that a signal has stopped. Their calls stay blocked and their timeouts run on, but their threads get no turns.

extension Kernel {
  /// The pending signal that stops a thread's process, if there is one.
  package func pendingStopSignal(of thread: VirtualThread) -> Int32? {
    let signals = host.signals(of: thread)
    guard signals.pending & SignalSets.bit(SIGKILL) == 0 else { return nil }
    let handled: UInt64 = signals.caught | signals.ignored | signals.blocked
    let pending: UInt64 = signals.pending & ~handled
    return SignalSets.stopSignals.first { pending & SignalSets.bit($0) != 0 }
  }

  /// Whether the action of a signal is to stop the thread's process.
  package func isStopped(_ thread: VirtualThread, by signal: Int32) -> Bool {
    guard SignalSets.stopSignals.contains(signal) else { return false }
    let signals = host.signals(of: thread)
    let handled: UInt64 = signals.caught | signals.ignored
    return handled & SignalSets.bit(signal) == 0
  }

  /// Whether SIGCONT was sent after the last stop signal. Linux queues it for a traced thread even without a handler.
  package func hasPendingContinue(_ thread: VirtualThread) -> Bool {
    host.signals(of: thread).pending & SignalSets.bit(SIGCONT) != 0
  }

  package func isKilled(_ process: VirtualProcess) -> Bool {
    guard let thread = process.threads.first else { return true }
    return host.signals(of: thread).pending & SignalSets.bit(SIGKILL) != 0
  }

  /// Whether a signal from outside a container has an effect on its PID 1.
  package func reachesInit(_ signal: Int32, _ process: VirtualProcess) -> Bool {
    signal == SIGSTOP || signal == SIGCONT || handles(signal, in: process)
  }

  /// - Parameter isReported: Whether Linux reports the stop to the parent.
  package func processStopped(_ process: VirtualProcess, isReported: Bool) {
    process.isStopped = true
    process.unreportedChange = isReported ? WUNTRACED : 0
    stoppedProcesses.append(process)
    interruptByStop(process)
    wakeParent(of: process)
    didSignal()
  }

  package func processContinued(_ process: VirtualProcess) {
    process.isStopped = false
    process.unreportedChange = WCONTINUED
    stoppedProcesses.removeAll { $0 === process }
    wakeParent(of: process)
    didSignal()
  }
}

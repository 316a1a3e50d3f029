import EddyHistory
package import EddyTiming

// The phases of a test of one's own. Its driver says when each begins, because only it knows of services and commands.

extension TestRun {
  /// When a fault next begins or ends; nil if none does.
  package var nextFault: Instant? { phase == .running ? nemesis?.nextDeadline : nil }

  /// The set-up is over: faults begin. Times count from here, unless the history has some already that must stay.
  package func beginDrivers() {
    let start = origin
    beginRunning()
    if judgesTimes, !history.isEmpty { context.origin = start }
    makeNemesis()
    scheduleNemesis()
  }

  /// Ends all faults for good. The run stays in this phase, which no timer of its own ends.
  package func endDrivers() {
    phase = .recovering
    if diskProbe != nil { context.perform(.setDiskFaults(false)) }
    heal()
  }

  package func finish() { if !isFinished { phase = .finished } }

  /// Ends the faults that are in force. No other begins for so long.
  package func suspendFaults(for duration: Duration) {
    guard phase == .running else { return }
    apply(nemesis?.suspend(at: now, until: now + duration) ?? [])
  }
}

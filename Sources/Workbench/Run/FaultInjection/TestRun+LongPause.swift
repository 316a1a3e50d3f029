import EddyHistory
import EddyTiming

// The fault of `--long-pause`. It comes last, so the other faults have the same numbers without it.

extension TestRun {
  /// Pauses nodes after the other faults have ended. Returns false if `--faults` or `--without-faults` omits the pause.
  package func beginLongPause(of victims: [String]) -> Bool {
    guard let remaining = nemesis?.remaining, remaining > 0,
      let (started, directives) = nemesis?.begin(FaultRecord(.pause, victims: victims), at: now)
    else { return false }
    apply(directives)
    return started.isInForce
  }

  package func endLongPause(of victims: [String]) {
    let started = FaultInjector.StartedFault(fault: FaultRecord(.pause, victims: victims), isInForce: true)
    apply(nemesis?.stop(started, at: now) ?? [])
  }
}

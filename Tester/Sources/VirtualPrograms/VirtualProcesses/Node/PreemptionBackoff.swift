import EddyTiming

/// Delays the threads that compute without system calls, so that virtual time advances and the run ends.
///
/// A node that is preempted again and again sleeps longer, and computes less in between.
struct PreemptionBackoff {
  /// The number of consecutive preemptions, and the end of the last sleep.
  private var count = 0
  private var sleepEnd = Instant.zero
  private var remainingBriefSleeps = 100

  /// The CPU time without a stop after which a thread is preempted, in a run that has had a preemption.
  func computationLimit(at now: Instant) -> Duration {
    let before = isComputing(now) ? count : 0
    return .milliseconds(before < 4 ? 500 : max(20, 500 >> (before - 3)))
  }

  /// Counts a preemption. Returns how long the thread sleeps.
  ///
  /// - Parameter mayWait: Whether the thread may only be waiting for a runnable thread.
  mutating func countComputation(at now: Instant, mayWait: Bool = false) -> Duration {
    count = isComputing(now) ? min(count + 1, 32) : 1
    let pause = Duration.milliseconds(500 * min(4, 1 + count / 8))
    sleepEnd = max(sleepEnd, now + pause)
    guard mayWait, remainingBriefSleeps > 0 else { return pause }
    remainingBriefSleeps -= 1
    return .milliseconds(10)
  }

  private func isComputing(_ now: Instant) -> Bool { count > 0 && now <= sleepEnd + .seconds(1) }

  /// The delay of a thread that has slept in Linux `count` times in a row: 1 ms to 256 ms.
  static func pause(afterWaits count: Int) -> Duration { .milliseconds(1 << min(count, 8)) }
}

package import EddyTiming
import EddyWire

/// Draws again what a coincidence may depend on: the exact times of messages and test commands, the readings of wall
/// clocks, and the entropy of programs. The changes are small, so that a failure that follows from a fault recurs.
package struct OtherTiming: Sendable, Equatable {
  package let seed: UInt64
  /// The last instant that is unchanged, on the history's clock; nil if even the setup differs.
  package let start: Instant?
  /// How much later in the day the run begins, for a failure that depends on the second. It is zero if there is a
  /// ``start``, because so large a step in the middle of a run would be a fault.
  package let clockOffset: Duration
}

extension SimulationPlan {
  /// The same run up to and including an instant, with another timing for each number after it. No command replays it.
  package func withOtherTiming(_ number: Int, from start: Instant?) -> SimulationPlan {
    var plan: SimulationPlan = self
    let seed: UInt64 =
      RandomStream.timing.seed(from: options.seed) &+ (UInt64(truncatingIfNeeded: number) << 32)
    let offset: Duration = .milliseconds(start == nil ? 1_250 * number : 0)
    plan.conditions.otherTiming = OtherTiming(seed: seed, start: start, clockOffset: offset)
    return plan
  }
}

package import EddyTiming

/// A node's clocks, as functions of virtual time.
package struct NodeClock: Sendable {
  /// The monotonic clock's difference from virtual time.
  package var monotonic = SkewedClock()
  /// Wall minus monotonic time, in nanoseconds.
  package var wall = NodeClock.defaultDate

  package init() {}

  /// 2026-01-01T00:00:00Z, in nanoseconds since 1970.
  package static let defaultDate = 1_767_225_600_000_000_000
}

/// The clock of a process, as its page has it. A read within the process returns `now`, advances it by `step`, and
/// needs no stop while it is below `limit`.
///
/// Computation takes no virtual time, and a read of the clock next to none: a program's start reads it some hundred times,
/// and how often depends on what else is installed. A process that reads it thousands of times at one instant waits for
/// a time in a loop. For this process reads take longer, or the loop would never end.
package struct ClockPage: BitwiseCopyable, Equatable, Sendable {
  /// Nanoseconds of the monotonic clock.
  package var now = 0
  /// Wall minus monotonic time, in nanoseconds.
  package var wall = 0
  package var limit = 0
  package var step = ClockPage.step

  package init() {}

  /// The nanoseconds of a read: two reads differ.
  package static let step = 1
  /// Nanoseconds by which a process's reads may be ahead of its node before they take longer.
  package static let patience = 10_000
  /// The nanoseconds of a read of a process that waits for a time in a loop. Not 100: a program that looks for the moment
  /// at which the microsecond changes would never see it between two reads.
  package static let longStep = 101
  /// Nanoseconds by which such a process may be ahead before it waits for the others.
  package static let lead = 100_000
}

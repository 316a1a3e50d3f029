package import EddyTiming

/// A node's clocks, as functions of virtual time.
package struct NodeClock: Sendable {
  package internal(set) var monotonic = SkewedClock()
  /// Wall time minus monotonic time, in nanoseconds.
  package var wall = NodeClock.defaultDate

  package init() {}

  /// 2026-01-01T00:00:00Z, in nanoseconds since 1970.
  package static let defaultDate = 1_767_225_600_000_000_000
}

/// The clock of a process, which the process reads without a system call. A read returns `now` and advances it by `step`.
/// Once `now` reaches `limit`, a read makes a system call.
///
/// A read normally takes 1 ns, because the number of reads at a program's start depends on what else is installed. Reads of
/// the wall clock are rarer, and take a microsecond more, so that dates differ. A process that reads the clock thousands of times at one instant is busy-waiting. Its reads take longer, so that the loop ends.
package struct ClockPage: BitwiseCopyable, Equatable, Sendable {
  /// Nanoseconds of the monotonic clock.
  package var now = 0
  /// Wall time minus monotonic time, in nanoseconds.
  package var wall = 0
  package var limit = 0
  package var step = ClockPage.step
  package var countdowns = Countdowns()

  /// What lets time advance in a loop without system calls. Each intercepted call resets both.
  package struct Countdowns: BitwiseCopyable, Equatable, Sendable {
    /// The number of reads until one takes a microsecond, and then every fifth does. A calibration loop doubles its work until
    /// two reads are that far apart. With an even interval, the slow read might always fall between two measurements.
    package var reads = 13
    /// The number of calls of lock functions until the thread stops.
    package var locks = 16_384
  }

  package init() {}

  /// The address of the page in every process, which is also `EDDY_CLOCK_PAGE` in C. It lies just below the executable,
  /// where ThreadSanitizer and MemorySanitizer allow mappings.
  package static let address: UInt64 = 0x5500_0000_0000

  /// The nanoseconds that a read takes, so that two readings differ.
  package static let step = 1
  /// What a read of the wall clock and the change of a file add to that. `ADD_WALL_CLOCK` in vdso.c has the same number.
  package static let wallStep = 1_000
  /// A process whose clock is this many nanoseconds ahead of its node is busy-waiting.
  package static let loopThreshold = 40_000
  /// The nanoseconds that a read takes in a busy-waiting process. With a round number, a program that waits for the
  /// microsecond to change between two particular reads might never see it change.
  package static let loopStep = 101
  /// A process whose clock is this many nanoseconds ahead of its node sleeps until the node has caught up.
  package static let maximumLead = 100_000
}

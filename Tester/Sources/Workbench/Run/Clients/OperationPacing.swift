import EddyTiming
import EddyWire

/// The schedule of operations: random intervals, as Jepsen's `stagger`.
///
/// An interval is uniform from 0 to twice the mean and counts from the due time of the previous operation. A
/// driver that is slightly late thus catches up. Time during which no worker was free is not caught up
/// (``postpone(to:)``).
struct OperationPacing {
  /// A century, in nanoseconds. Adding it to an instant does not overflow.
  private static let longestInterval = 3e18

  /// The due time of the next operation.
  private(set) var due: Instant
  /// Operations per second.
  private let rate: Double
  /// The fraction cut off the last interval, in nanoseconds.
  private var remainder = 0.0
  private var idlePeriods: IdlePeriods?

  init(_ options: TestOptions, start: Instant) {
    rate = options.rate
    due = start
    idlePeriods = options.idlePeriod.map { IdlePeriods(length: $0, options, start: start) }
  }

  /// Draws the next due time. Intervals are whole nanoseconds; the fraction cut off is added to the next one,
  /// so that the mean rate is exact.
  mutating func advance(_ random: inout SeededGenerator) {
    let exact = min(random.unit() * 2e9 / rate + remainder, Self.longestInterval)
    let whole = exact.rounded(.down)
    remainder = exact - whole
    postpone(to: due + .nanoseconds(Int(whole)))
  }

  /// Moves the due time to `time`, or to the end of the idle period in which `time` lies.
  mutating func postpone(to time: Instant) {
    due = max(due, time)
    due = idlePeriods?.nextActiveTime(from: due) ?? due
  }
}

/// The periods in which clients send nothing: `--idle`.
private struct IdlePeriods {
  private let length: Duration
  /// The longest period of activity. It is short enough for every run to have an idle period.
  private let longestActivity: Duration
  private var random: SeededGenerator
  /// The start of the next idle period.
  private var next: Instant

  init(length: Duration, _ options: TestOptions, start: Instant) {
    (self.length, random, next) = (length, SeededGenerator(seed: options.seed, stream: .idlePeriods), start)
    longestActivity = min(length, options.timeLimit / 2)
    beginActivity(at: start)
  }

  mutating func nextActiveTime(from time: Instant) -> Instant {
    guard time >= next else { return time }
    let resumed = max(time, next + length)
    beginActivity(at: resumed)
    return resumed
  }

  private mutating func beginActivity(at time: Instant) {
    next = time + .nanoseconds(1 + random.below(max(1, longestActivity.nanoseconds)))
  }
}

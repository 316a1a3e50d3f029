import EddyTiming
import EddyVerdicts
import EddyWire

/// Notices a message storm while it is small: nodes multiply the same messages faster than any timer would repeat them.
///
/// It looks at periods in which the number of messages between nodes doubles. One stormy period may be a burst of answers
/// to distinct requests, so it takes two in a row. Retries pile up during a fault, so its messages must be left out.
struct StormWatch {
  /// The copies of one message in a stormy period, and for each of its milliseconds.
  private static let leastCopies: (total: Int, perMillisecond: Double) = (32, 1.5)
  private static let leastPerOperation: Int = 1_000
  private static let firstCount: Int = 2_048

  private var count: Int = 0
  private var period: (start: Instant, end: Int) = (.zero, firstCount)
  /// Nil if the traffic is too light to be read.
  private var repeated: RepeatedMessages?
  private var wasStormy: Bool = false

  /// Takes a message between nodes. Returns a sentence on the storm, if there is one.
  mutating func add(_ message: Message, at now: Instant, operations: Int) -> String? {
    count += 1
    repeated?.add(message)
    guard count == period.end else { return nil }
    let least: Int = max(
      Self.leastCopies.total, Int(Self.leastCopies.perMillisecond * (now - period.start).milliseconds))
    let sentence: String? = repeated.flatMap { $0.mostCopies >= least ? $0.sentence : nil }
    defer { wasStormy = sentence != nil }
    // The storm can be reported two periods from now.
    let isHeavy: Bool = 4 * count >= Self.leastPerOperation * operations
    repeated = isHeavy && (count == Self.firstCount || count >= least) ? RepeatedMessages() : nil
    period = (now, 2 * count)
    return wasStormy ? sentence : nil
  }
}

import EddyTiming

/// Hands out the findings of parallel batches in the order in which the batches began, as a single job would find them.
///
/// A sweep shows the evidence of a failure once, and then explains its first seed. Without this order, the evidence could
/// be that of another seed.
struct FindingQueue {
  /// How long a finding waits for earlier batches, one of which may never end.
  private static let longestWait: Duration = .seconds(10)

  private var batchCount: Int = 0
  /// The number of each batch that has not ended, in the order in which they began.
  private var numbers: [ClosedRange<UInt64>: Int] = [:]
  private var entries: [(finding: SweepFinding, batch: Int, due: Instant)] = []

  var isEmpty: Bool { entries.isEmpty }

  /// A batch that goes on in another process keeps its place.
  mutating func begin(_ batch: ClosedRange<UInt64>) {
    guard numbers[batch] == nil else { return }
    batchCount += 1
    numbers[batch] = batchCount
  }

  mutating func end(_ batch: ClosedRange<UInt64>) { numbers[batch] = nil }

  mutating func endAllBatches() { numbers = [:] }

  /// - Parameter batch: Nil for a finding of an earlier sweep, which does not wait.
  mutating func add(_ finding: SweepFinding, of batch: ClosedRange<UInt64>?, at time: Instant) {
    entries.append((finding, batch.flatMap { numbers[$0] } ?? 0, time + Self.longestWait))
  }

  /// Removes and returns the findings that no earlier batch can precede, or that have waited long enough.
  mutating func take(at time: Instant) -> [SweepFinding] {
    guard !isEmpty else { return [] }
    let overdue: Int? = entries.lazy.filter { $0.due <= time }.map(\.batch).max()
    let last: Int = max(numbers.values.min() ?? batchCount, overdue ?? 0)
    let ready = entries.filter { $0.batch <= last }.sorted { $0.batch < $1.batch }
    entries.removeAll { $0.batch <= last }
    return ready.map(\.finding)
  }
}

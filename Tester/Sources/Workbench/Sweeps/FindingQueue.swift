import EddyTiming

/// Hands out the findings of parallel batches in the order in which the batches began, as a single job would find them.
///
/// A sweep shows the evidence of a failure once, and then explains its first seed. Without this order, the evidence could
/// be that of another seed.
struct FindingQueue {
  /// How long one seed can hold back the findings of later batches. It may never end.
  private static let longestWait: Duration = .seconds(10)

  private var batchCount: Int = 0
  /// The batches that have not ended. They are numbered in the order in which they began.
  private var batches: [ClosedRange<UInt64>: (number: Int, seedStart: Instant)] = [:]
  private var entries: [(finding: SweepFinding, batch: Int, arrival: Instant)] = []

  var isEmpty: Bool { entries.isEmpty }

  /// Records that a batch starts its first seed, or goes on to the next.
  mutating func startSeed(of batch: ClosedRange<UInt64>, at time: Instant) {
    if batches[batch] == nil { batchCount += 1 }
    batches[batch, default: (batchCount, time)].seedStart = time
  }

  mutating func end(_ batch: ClosedRange<UInt64>) { batches[batch] = nil }

  mutating func endAllBatches() { batches = [:] }

  /// - Parameter batch: Nil for a finding of an earlier sweep, which does not wait.
  mutating func add(_ finding: SweepFinding, of batch: ClosedRange<UInt64>?, at time: Instant) {
    entries.append((finding, batch.flatMap { batches[$0]?.number } ?? 0, time))
  }

  /// Removes and returns the findings that no earlier batch holds back.
  mutating func take(at time: Instant) -> [SweepFinding] {
    guard let oldest: Instant = entries.first?.arrival else { return [] }
    let awaited = batches.values.filter { time < max($0.seedStart, oldest) + Self.longestWait }
    let last: Int = awaited.map(\.number).min() ?? batchCount
    let ready = entries.filter { $0.batch <= last }.sorted { $0.batch < $1.batch }
    entries.removeAll { $0.batch <= last }
    return ready.map(\.finding)
  }
}

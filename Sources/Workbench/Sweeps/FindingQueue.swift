/// The findings of a sweep. They are shown while later seeds still run, in the order of the seeds or in ``order``.
///
/// Seeds run in batches, several at a time. The findings of the first batch that is not over may be shown as they come;
/// those of later batches wait until all before them are over.
struct FindingQueue {
  /// The first seed of the first batch that is not over.
  private var front: UInt64
  /// The last seeds of later batches that are over, by their first seeds.
  private var over: [UInt64: UInt64] = [:]
  /// The findings that were not taken yet, by the first seeds of their batches.
  private var waiting: [UInt64: [SweepFinding]] = [:]
  /// The seeds that are not over, if each is a batch and they run in this order.
  var order: ArraySlice<UInt64> = []

  /// - Parameter first: The first seed of the sweep.
  init(from first: UInt64) { front = first }

  /// Adds a finding on a seed of a batch. An incomplete run gets no line of its own.
  mutating func add(_ finding: SweepFinding, of batch: ClosedRange<UInt64>) {
    guard finding.kind != .incomplete else { return }
    waiting[batch.lowerBound, default: []].append(finding)
  }

  /// Says that a batch is over: no finding of it follows.
  mutating func end(_ batch: ClosedRange<UInt64>) { over[batch.lowerBound] = batch.upperBound }

  /// Takes the findings that may be shown now.
  mutating func take() -> [SweepFinding] {
    var found: [SweepFinding] = []
    while let seed = order.first {
      found += waiting.removeValue(forKey: seed) ?? []
      guard over[seed] != nil else { return found }
      order.removeFirst()
    }
    found += waiting.removeValue(forKey: front) ?? []
    while let last = over.removeValue(forKey: front) {
      // The last seed of all may be the largest number.
      front = last &+ 1
      found += waiting.removeValue(forKey: front) ?? []
    }
    return found
  }

  /// Takes all findings that are left, in the order of the seeds: the batches before them will not end.
  mutating func takeRest() -> [SweepFinding] {
    exchange(&waiting, with: [:]).sorted { $0.key < $1.key }.flatMap(\.value)
  }
}

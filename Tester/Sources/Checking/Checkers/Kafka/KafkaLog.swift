import EddyHistory

/// The log of one key, inferred from sends and polls: which records are at which offsets.
///
/// Offsets may have gaps. The *index* of an entry is its rank among the known offsets, so adjacent entries
/// have adjacent indices. Jepsen calls this the version order.
struct KafkaLog {
  /// A record at an offset, and the first operation that observed it there.
  struct Observation {
    var record: Int
    var operation: Int
  }

  struct Entry {
    var offset: Int
    /// Distinct records, in the order of their operations; one if all operations agree.
    var observations: [Observation]
  }

  /// The entries, in the order of their offsets.
  let entries: [Entry]
  /// By record: the first and the last index at which it was observed.
  private let bounds: [Int: ClosedRange<Int>]

  /// - Complexity: O(n log n) in the number of offsets.
  init(_ observations: [Int: [Observation]]) {
    entries = observations.sorted { $0.key < $1.key }.map { Entry(offset: $0.key, observations: $0.value) }
    var bounds: [Int: ClosedRange<Int>] = [:]
    for (index, entry) in entries.enumerated() {
      for observation in entry.observations {
        bounds[observation.record] = (bounds[observation.record]?.lowerBound ?? index)...index
      }
    }
    self.bounds = bounds
  }

  func firstIndex(of record: Int) -> Int? { bounds[record]?.lowerBound }
  func lastIndex(of record: Int) -> Int? { bounds[record]?.upperBound }

  /// The index of an offset; nil if nobody saw a record there. O(1) if the offsets have no gaps, else O(log n).
  func index(ofOffset offset: Int) -> Int? {
    guard let least = entries.first?.offset, offset >= least else { return nil }
    if offset - least < entries.count, entries[offset - least].offset == offset { return offset - least }
    let index = entries.partitioningIndex { $0.offset >= offset }
    return index < entries.count && entries[index].offset == offset ? index : nil
  }

  /// The offset of a record; nil if it has none, or several.
  func onlyOffset(of record: Int) -> Int? {
    bounds[record].flatMap { $0.count == 1 ? entries[$0.lowerBound].offset : nil }
  }

  /// The records at more than one offset, each with its offsets, in the order of the first offset.
  var duplicates: [(record: Int, observations: [(offset: Int, operation: Int)])] {
    var indices: [Int: [(offset: Int, operation: Int)]] = [:]
    for entry in entries {
      for observation in entry.observations {
        indices[observation.record, default: []].append((entry.offset, observation.operation))
      }
    }
    return indices.filter { $0.value.count > 1 }.map { ($0.key, $0.value) }
      .sorted { ($0.1[0].offset, $0.0) < ($1.1[0].offset, $1.0) }
  }
}

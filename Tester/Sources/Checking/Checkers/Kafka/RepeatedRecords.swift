import EddyHistory
import EddyWire

/// Makes each send of a message that clients sent to one key several times a record of its own.
///
/// Its offset tells which send a poll has returned. An offset that no reply names is given to a send without one. That is
/// a guess, so it can show that a history is right, but not that it is wrong.
struct RepeatedRecords {
  enum Attribution {
    case certain
    /// Its send has an offset, but an equal message without one may have got there first, as before a deduplicated retry.
    case placed
    /// Its send has no offset of its own, or a poll has returned the message without one.
    case guessed

    /// Whether an anomaly of such a record holds whichever send was which.
    func proves(_ kind: KafkaFinding.Kind) -> Bool {
      switch kind {
      // Equal messages never share an offset here.
      case .inconsistentOffsets: true
      case .nonmonotonicSend, .internalNonmonotonicSend, .prematureRead, .precommittedRead: self == .certain
      default: self != .guessed
      }
    }
  }

  /// The records of one message.
  private struct Sends {
    var all: [Int] = []
    /// The first whose send did not fail, and the first whose send has an offset.
    var first, placed: Int?
    var byOffset: [Int: Int] = [:]
    /// Those without an offset, in the order of their invocations.
    var unplaced: ArraySlice<Int> = []
    var attribution: Attribution = .certain
  }

  private(set) var operations: [KafkaHistory.ClientOperation]
  private(set) var records: [(key: Int, message: RawJSON)]
  /// By record, for those of repeated messages.
  private(set) var attributions: [Int: Attribution] = [:]
  /// By the number of the message's first record.
  private var sends: [Int: Sends] = [:]

  /// Nil if no message was sent twice.
  init?(_ history: KafkaHistory) {
    (operations, records) = (history.operations, history.records)
    var isSent: [Bool] = Array(repeating: false, count: records.count)
    for write in operations.lazy.flatMap(\.writes) where exchange(&isSent[write.record], with: true) {
      sends[write.record] = Sends()
    }
    guard !sends.isEmpty else { return nil }
    for index in operations.indices.sorted(by: { operations[$0].invocation < operations[$1].invocation }) {
      operations[index].writes = operations[index].writes.map {
        sent($0, hasFailed: operations[index].outcome == .fail)
      }
    }
    for index in operations.indices {
      operations[index].reads = operations[index].reads.map { ($0.key, $0.sightings.map { polled($0) }) }
    }
    // Any order gives the same attributions.
    for own in sends.values {
      for record in own.all { attributions[record] = attributions[record] ?? own.attribution }
    }
  }

  private mutating func sent(_ sighting: KafkaHistory.Sighting, hasFailed: Bool) -> KafkaHistory.Sighting {
    guard var own: Sends = sends.removeValue(forKey: sighting.record) else { return sighting }
    defer { sends[sighting.record] = own }
    let record: Int = records.count
    records.append(records[sighting.record])
    own.all.append(record)
    guard !hasFailed else { return KafkaHistory.Sighting(record: record) }
    own.first = own.first ?? record
    let given: Int? = sighting.offset.flatMap { $0 < 0 ? nil : $0 }
    if let offset: Int = given, own.byOffset[offset] == nil {
      own.placed = own.placed ?? record
      own.byOffset[offset] = record
      return KafkaHistory.Sighting(record: record, offset: offset)
    }
    // A retry may rightly get the offset of the first attempt.
    if given == nil { own.unplaced.append(record) }
    (attributions[record], own.attribution) = (.guessed, .placed)
    return KafkaHistory.Sighting(record: record)
  }

  private mutating func polled(_ sighting: KafkaHistory.Sighting) -> KafkaHistory.Sighting {
    guard var own: Sends = sends.removeValue(forKey: sighting.record) else { return sighting }
    defer { sends[sighting.record] = own }
    guard let offset: Int = sighting.offset else {
      if own.first != nil { own.attribution = .guessed }
      return KafkaHistory.Sighting(record: own.placed ?? own.first ?? own.all[0])
    }
    let record: Int = own.byOffset[offset] ?? own.unplaced.popFirst() ?? own.first ?? own.all[0]
    own.byOffset[offset] = record
    return KafkaHistory.Sighting(record: record, offset: offset)
  }
}

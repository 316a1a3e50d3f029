import EddyHistory
import EddyWire

/// Makes each send of a message that clients sent to one key several times a record of its own.
///
/// Its offset tells which send a poll has returned. An offset that no reply names belongs to a send of unknown outcome,
/// as long as one is left.
struct RepeatedRecords {
  private typealias Unplaced = (record: Int, invocation: Int)

  /// The sends of one message.
  private struct Sends {
    var byOffset: [Int: Int] = [:]
    /// Those without an offset, in the order of their invocations.
    var acknowledged: ArraySlice<Unplaced> = []
    var unknown: ArraySlice<Unplaced> = []
    /// The record of a polled message that no send explains: one that did not fail, if there is one.
    var fallback: Int?
  }

  private(set) var operations: [KafkaHistory.ClientOperation]
  private(set) var records: [(key: Int, message: RawJSON)]
  /// The records whose send is only one of those that may have put the message at its offset.
  private(set) var guessed: Set<Int> = []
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
      operations[index].writes = operations[index].writes.map { sent($0, by: operations[index]) }
    }
    for index in operations.indices {
      operations[index].reads = operations[index].reads.map { key, sightings in
        (key, sightings.map { polled($0, at: operations[index].index) })
      }
    }
  }

  private mutating func sent(_ sighting: KafkaHistory.Sighting, by operation: KafkaHistory.ClientOperation)
    -> KafkaHistory.Sighting
  {
    guard var own: Sends = sends.removeValue(forKey: sighting.record) else { return sighting }
    defer { sends[sighting.record] = own }
    let record: Int = sighting.offset.flatMap { own.byOffset[$0] } ?? records.count
    if record == records.count { records.append(records[sighting.record]) }
    if operation.outcome != .fail || own.fallback == nil { own.fallback = record }
    switch (operation.outcome, sighting.offset) {
    case (.fail, _): break
    case (_, let offset?): own.byOffset[offset] = record
    case (.ok, nil): own.acknowledged.append((record, operation.invocation))
    case (_, nil): own.unknown.append((record, operation.invocation))
    }
    return KafkaHistory.Sighting(record: record, offset: sighting.offset)
  }

  /// - Parameter completion: The poll's index in the history.
  private mutating func polled(_ sighting: KafkaHistory.Sighting, at completion: Int) -> KafkaHistory.Sighting
  {
    guard var own: Sends = sends.removeValue(forKey: sighting.record) else { return sighting }
    defer { sends[sighting.record] = own }
    var record: Int? = sighting.offset.flatMap { own.byOffset[$0] }
    if record == nil {
      let isAcknowledged: Bool = own.acknowledged.first.map { $0.invocation < completion } ?? false
      record = (isAcknowledged ? own.acknowledged.popFirst() : own.unknown.popFirst())?.record
      if let record { guessed.insert(record) }
      if let offset: Int = sighting.offset { own.byOffset[offset] = record }
    }
    return KafkaHistory.Sighting(record: record ?? own.fallback ?? sighting.record, offset: sighting.offset)
  }
}

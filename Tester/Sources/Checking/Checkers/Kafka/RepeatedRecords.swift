import EddyHistory
import EddyWire

/// Makes each send of a message that clients sent to one key several times a record of its own.
///
/// Its offset tells which send a poll has returned. An offset that no reply names belongs to a send of unknown outcome,
/// as long as one is left.
struct RepeatedRecords {
  /// How sure it is which send has put a record at its offset.
  enum Attribution {
    case certain
    /// It is one of several sends of unknown outcome.
    case guessed
    /// Nothing follows from the record: a poll lacks its offset, or two sends may share it, as a deduplicated retry does.
    case doubtful
  }

  private typealias Send = (record: Int, invocation: Int)

  /// The sends of one message.
  private struct Sends {
    var byOffset: [Int: Send] = [:]
    /// Those without an offset, in the order of their invocations.
    var acknowledged: ArraySlice<Send> = []
    var unknown: ArraySlice<Send> = []
    /// The first that did not fail.
    var first: Int?
    var all: [Int] = []
    var isDoubtful: Bool = false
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
      operations[index].writes = operations[index].writes.map { sent($0, by: operations[index]) }
    }
    for index in operations.indices {
      operations[index].reads = operations[index].reads.map { key, sightings in
        (key, sightings.map { polled($0, at: operations[index].index) })
      }
    }
    // Any order gives the same attributions.
    for own in sends.values where own.isDoubtful {
      for record in own.all { attributions[record] = .doubtful }
    }
  }

  private mutating func sent(_ sighting: KafkaHistory.Sighting, by operation: KafkaHistory.ClientOperation)
    -> KafkaHistory.Sighting
  {
    guard var own: Sends = sends.removeValue(forKey: sighting.record) else { return sighting }
    defer { sends[sighting.record] = own }
    let record: Int = records.count
    records.append(records[sighting.record])
    own.all.append(record)
    attributions[record] = .certain
    if operation.outcome != .fail { own.first = own.first ?? record }
    switch (operation.outcome, sighting.offset) {
    case (.fail, _): break
    case (_, let offset?):
      if own.byOffset.updateValue((record, operation.invocation), forKey: offset) != nil {
        own.isDoubtful = true
      }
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
    var send: Send? = sighting.offset.flatMap { own.byOffset[$0] }
    if let offset: Int = sighting.offset, send == nil {
      let isAcknowledged: Bool = own.acknowledged.first.map { $0.invocation < completion } ?? false
      send = isAcknowledged ? own.acknowledged.popFirst() : own.unknown.popFirst()
      own.byOffset[offset] = send
      if let send { attributions[send.record] = .guessed }
    } else if send.map({ $0.invocation > completion && $0.record != own.first }) ?? true {
      own.isDoubtful = true
    }
    return KafkaHistory.Sighting(record: send?.record ?? own.first ?? own.all[0], offset: sighting.offset)
  }
}

import EddyHistory
import EddyNetwork
import EddyTiming
import EddyTraffic
import EddyVerdicts
import EddyWire

/// A value that an operation missed, or an ID that a failure prints.
struct LostValue: Hashable {
  /// As it stands in a message or a file.
  let text: String
  var key: String?
  /// Such as "value 17" or "record 4 of key 9".
  let label: String
  /// From its write to the end of the operation that missed it.
  let span: ClosedRange<Instant>
  /// When its write ended; nil for an ID.
  var written: Instant?
  /// Whether no other operation writes the same value to the key.
  var isUnique: Bool = true
  /// Whether a transaction was still writing it when the reader began, so that the reader was free to miss it.
  var isConcurrent: Bool = false
  /// The node that was given it, and the node that missed it.
  var origin: String?
  var reader: String?
  /// What the reader returned instead, as ``ValuePlaces`` spells it.
  var returned: Set<String> = []
  /// The same for IDs of one form that are printed with the same words.
  var context: [String] = []

  private static let limit: Int = 6

  /// Whether it can be recognized in data of any format, unlike a small number.
  var isDistinctive: Bool { text.utf8.count >= 4 && isUnique }

  /// Whether a change that a disk discarded contains it.
  func isIn(_ change: LostChange) -> Bool {
    // A name that is older than the write takes the file's data with it.
    guard change.time >= span.lowerBound || change.isOfName && isUnique else { return false }
    guard Token(text).occurs(in: change.bytes) else {
      return isDistinctive && Token(text).occurs(in: Array(change.file.utf8))
    }
    // Later changes belong to other operations too, which may have the same number.
    if let written, change.time >= span.lowerBound, change.start <= written { return true }
    return isUnique && key.map { Token($0).occurs(in: change.bytes) } ?? true
  }

  /// The values that the operations of an example missed, first those of the wrong answer.
  static func all(in example: Anomaly.Example, _ history: History, messages: [MessageRecord] = [])
    -> [LostValue]
  {
    let cited: [Int] = example.operations.filter {
      history.indices.contains($0) && history.outline(of: $0).isClient
    }
    .map(history.invocationIndex).uniqued()
    guard let scope = AnomalyScope(example, history), let first = cited.min(), !example.concernsWholeRun
    else { return [] }
    let id: RawJSON? =
      history[first].function == "generate" ? history.partner(of: first).flatMap { history[$0].value } : nil
    guard let value = example.value ?? id else {
      return keyed(Array(cited.prefix(12)), key: example.key?.plainText, history, messages)
    }
    guard let text = value.plainText else { return [] }
    return [
      LostValue(
        text: text, label: "value \(value.excerpt)", span: scope.span,
        written: history.time(of: first).upperBound,
        origin: scope.origin, reader: id == nil ? scope.reader : nil)
    ]
  }

  private static func keyed(_ cited: [Int], key: String?, _ history: History, _ messages: [MessageRecord])
    -> [LostValue]
  {
    let accesses: [Accesses] = cited.map { Accesses($0, history) }
    var found: [LostValue] = []
    for (reader, own) in zip(cited, accesses) where history.span(at: reader).outcome == .ok {
      let end: Instant = answerTime(of: reader, history, messages)
      for (other, theirs) in zip(cited, accesses) where other != reader && found.count < limit {
        for item in own.missing(from: theirs).filter({ $0.key == key ?? $0.key }).prefix(2) {
          guard let write = theirs.writes.contains(item) ? other : writer(of: item, seenBy: other, history),
            history[write].time <= end
          else { continue }
          let label: String =
            "\(own.isOfKafka ? "record" : "value") \(item.value.visible(limit: 40)) of key \(item.key.visible(limit: 40))"
          found.append(
            LostValue(
              text: item.value, key: item.key, label: label, span: history[write].time...end,
              written: history.time(of: write).upperBound,
              isUnique: own.isOfKafka || history[write].function == "txn",
              isConcurrent: history[write].function == "txn" && history.span(at: write).outcome == .ok
                && history.time(of: write).upperBound > history[reader].time,
              origin: history[write].node, reader: history[reader].node,
              returned: Set(own.reads.map(\.text))))
        }
      }
    }
    return found.uniqued()
  }

  /// When the node sent its answer. A poll ends later, after its client has committed the offsets.
  private static func answerTime(of invocation: Int, _ history: History, _ messages: [MessageRecord])
    -> Instant
  {
    let (entry, time): (Operation, ClosedRange<Instant>) = (history[invocation], history.time(of: invocation))
    let during = messages[messages.partitioningIndex { $0.sent >= time.lowerBound }...].prefix {
      time.contains($0.sent)
    }
    let replies: [MessageRecord] = during.drop { $0.source != entry.client }.filter {
      $0.destination == entry.client && $0.type == "poll_ok"
    }
    return replies.first?.sent ?? time.upperBound
  }

  /// The last invocation that writes an item, before a read of it had ended.
  private static func writer(of item: Accesses.Item, seenBy read: Int, _ history: History) -> Int? {
    (0..<(history.partner(of: read) ?? read)).last { (index: Int) -> Bool in
      history.outline(of: index).kind == .invoke && !["read", "poll"].contains(history[index].function)
        && history.span(at: index).outcome != .fail && Accesses(index, history).writes.contains(item)
    }
  }

  /// The IDs in the output of a failed command or service, or in the details of an assertion.
  static func all(at sighting: Anomaly.Sighting?, time: Instant, _ recording: Recording) -> [LostValue] {
    let record: TestRecord = recording.testRecord
    var lines: [String] = []
    switch sighting {
    case .command(let index): lines = record.commands[index].output
    case .endedService(let index): lines = record.endedServices[index].output
    case .observation(let index):
      if case .assertion(let assertion) = record.observations[index].kind {
        lines = [assertion.message, assertion.details?.description ?? ""]
      }
    case nil: break
    }
    let ids: [LostValue] = lines.reversed().flatMap { (line: String) -> [LostValue] in
      line.printedIDs(hosts: recording.nodes).prefix(limit).map {
        LostValue(
          text: $0, label: $0, span: Instant(nanoseconds: .min)...time,
          context: [line.withoutIdentifiers, $0.withoutIdentifiers])
      }
    }
    return Array(ids.uniqued().prefix(limit))
  }
}

import EddyHistory
import EddyVerdicts
import EddyWire

/// Explains a finding with the operations that prove it. Offsets are those of the replies that it cites.
///
/// What clients send is a *record* here, because a *message* is one of the network.
struct KafkaExplanation {
  let finding: KafkaFinding
  let analysis: KafkaAnomalies
  let history: History
  /// The operations that the sentences name, in that order; indices into ``KafkaHistory/operations``.
  private(set) var cited: [Int] = []
  private var text = ""

  /// The number of skipped records that are shown to exist.
  private static let witnessLimit = 3

  /// - Complexity: O(size of the history) for a record that was never polled; else O(size of the cited operations).
  init(_ finding: KafkaFinding, _ analysis: KafkaAnomalies, _ history: History) {
    self.finding = finding
    self.analysis = analysis
    self.history = history
    text = tell()
  }

  var example: Anomaly.Example {
    let wrong =
      switch finding.kind {
      case .inconsistentOffsets, .duplicate: finding.operations.filter(cited.contains).max()
      case .pollSkip, .nonmonotonicPoll, .nonmonotonicSend: finding.operations.last
      case .lostWrite, .unseen: cited.last
      default: cited.first
      }
    let operations = ((wrong.map { [$0] } ?? []) + cited).uniqued()
    var example = Anomaly.Example(text, operations: operations.map { analysis.history.operations[$0].index })
    example.figure = figure
    return example
  }

  var log: KafkaLog { analysis.logs[finding.key] }
  var key: String { analysis.history.keys[finding.key].shortened(to: 80) }
  func excerpt(_ record: Int) -> String { analysis.history.records[record].message.excerpt }

  /// Cites an operation, and returns it in words, such as "the `poll` on n1 at 2.500 s (operation 31)".
  private mutating func cite(_ operation: Int) -> String {
    if !cited.contains(operation) { cited.append(operation) }
    let entry = history[analysis.history.operations[operation].index]
    return "the `\(entry.function)` \(entry.whereAndWhen)"
  }

  private mutating func operation(_ place: Int) -> String { cite(finding.operations[place]) }
  private var record: String {
    "record \(excerpt(finding.records[0]))\(isRepeated ? " (one of several equal ones)" : "")"
  }

  /// One of a pair, such as "offset 4 (record 17)".
  private func end(_ place: Int) -> String {
    "offset \(finding.ends[place]) (record \(excerpt(finding.records[place])))"
  }

  private mutating func tell() -> String {
    switch finding.kind {
    case .inconsistentOffsets: inconsistentOffsets()
    case .duplicate: duplicate()
    case .lostWrite: "In key \(key), \(record) was lost. \(neverPolled())"
    case .unseen where finding.records.count == 1:
      "In key \(key), \(record) was never polled. \(neverPolled())"
    case .unseen:
      "In key \(key), \(finding.records.count.grouped) acknowledged records were never polled. The first is \(record). "
        + neverPolled()
    case .unwrittenRead: "\(polled()), which no client sent\(similarRecord)."
    case .abortedRead: "\(polled()). That record was sent by \(operation(1)), which failed."
    case .precommittedRead: "\(polled()), which the same operation sent."
    case .prematureRead: "\(polled()). That record was not sent until later, by \(operation(1))."
    case .pollSkip:
      "In key \(key), a client polled up to \(end(0)) with \(operation(0)). The client then jumped to \(end(1)) with "
        + "\(operation(1)). \(skipped())"
    case .nonmonotonicPoll:
      "In key \(key), a client polled up to \(end(0)) with \(operation(0)). The client then went back to \(end(1)) with "
        + "\(operation(1))."
    case .internalPollSkip:
      "In key \(key), \(operation(0)) returned \(end(0)) and then \(end(1)). \(skipped())"
    case .internalNonmonotonicPoll where finding.ends[0] == finding.ends[1]:
      "In key \(key), \(operation(0)) returned \(end(0)) twice."
    case .internalNonmonotonicPoll: "In key \(key), \(operation(0)) returned \(end(0)) before \(end(1))."
    case .nonmonotonicSend:
      "In key \(key), a client wrote \(end(0)) with \(operation(0)). The client then wrote \(end(1)) with "
        + "\(operation(1)). The log has the two records in reverse order.\(offsetsOfUnacknowledged())"
    case .internalNonmonotonicSend, .internalSendSkip:
      "In key \(key), \(operation(0)) wrote \(end(0)) and then \(end(1)).\(offsetsOfUnacknowledged())"
    }
  }
}

// MARK: - Records that were seen

extension KafkaExplanation {
  /// Such as "record 4 was read by the `poll` …", for an operation that has a record at an offset.
  private mutating func saw(_ record: Int, by operation: Int) -> String {
    let isSend = analysis.history.operations[operation].writes.contains { $0.record == record }
    return "record \(excerpt(record)) was \(isSend ? "written" : "read") by \(cite(operation))"
  }

  private mutating func inconsistentOffsets() -> String {
    let seen = zip(finding.records, finding.operations).prefix(Anomaly.operationLimit).map {
      "At that offset, \(saw($0, by: $1))."
    }
    return "Offset \(finding.offsets[0]) of key \(key) holds \(finding.records.count) different records. "
      + seen.joined(separator: " ")
  }

  private mutating func duplicate() -> String {
    let seen = zip(finding.offsets, finding.operations).prefix(Anomaly.operationLimit).map {
      offset, operation in
      "Offset \(offset) was reported by \(cite(operation))."
    }
    let writer = analysis.statuses[finding.records[0]].writer.flatMap { cited.contains($0) ? nil : $0 }
    return
      "In key \(key), \(record) appears at \(finding.offsets.count) offsets. \(seen.joined(separator: " "))"
      + (writer.map { " The record was sent by \(cite($0))." } ?? "")
      + (isRepeated ? " The other sends of an equal record are all at other offsets, or failed." : "")
  }

  private var isRepeated: Bool { analysis.history.attributions[finding.records[0]] != nil }

  private mutating func polled() -> String { "In key \(key), \(operation(0)) returned \(record)" }

  /// The end of a sentence about a record that was sent in another type; empty for any other.
  private var similarRecord: String {
    let records = analysis.history.records
    guard let (type, original) = records[finding.records[0]].message.inOtherType,
      records.indices.contains(where: {
        analysis.statuses[$0].writer != nil && records[$0].key == finding.key
          && records[$0].message == original
      })
    else { return "" }
    return ". The returned record is \(type), but the client sent \(original.excerpt)"
  }

  /// The offsets that a client did not get, and the operations that show records there.
  private mutating func skipped() -> String {
    let witnesses = finding.offsets.prefix(Self.witnessLimit).compactMap { offset -> String? in
      guard let index = log.index(ofOffset: offset),
        let seen = log.entries[index].observations.first(where: { log.onlyOffset(of: $0.record) != nil })
      else { return nil }
      return "It skipped offset \(offset), where \(saw(seen.record, by: seen.operation))."
    }
    let rest = finding.offsets.count - witnesses.count
    return witnesses.joined(separator: " ") + (rest > 0 ? " It skipped \(rest.counted("more offset"))." : "")
  }

  /// Sentences on the polls that show the offsets of a pair's records whose sends got none.
  private mutating func offsetsOfUnacknowledged() -> String {
    let writes = finding.operations.flatMap { analysis.history.operations[$0].writes }
    return zip(finding.records, finding.ends).compactMap { record, offset -> String? in
      guard writes.contains(where: { $0.record == record && $0.offset == nil }),
        let index = log.index(ofOffset: offset),
        let seen = log.entries[index].observations.first(where: { $0.record == record })
      else { return nil }
      return " The offset of record \(excerpt(record)) was reported by \(cite(seen.operation))."
    }.joined()
  }
}

// MARK: - Records that were never polled

extension KafkaExplanation {
  /// The send of the first record, and the poll that should have returned it.
  private mutating func neverPolled() -> String {
    let send = finding.operations[0]
    let offset = analysis.history.operations[send].writes.first { $0.record == finding.records[0] }?.offset
    guard let offset else { return "It was sent by \(cite(send)). No poll in the history returned it." }
    let sent = "It was written at offset \(offset) by \(cite(send))"
    guard let poll = MissedOffset(offset, of: finding.key, sentBy: send, analysis.history) else {
      return "\(sent). No later successful poll requested that offset."
    }
    let start = poll.previous.map { previous in
      previous.offset.map { "A client had polled up to offset \($0) with \(cite(previous.operation))." }
        ?? "A client was assigned the key by \(cite(previous.operation))."
    }
    let result =
      switch poll.kind {
      case .replaced(let other): "record \(excerpt(other)) at that offset"
      case .between(let below, let above): "offset \(below) and offset \(above), but nothing in between"
      case .behind(let lowest): "nothing before offset \(lowest)"
      case .short(nil): "no records for the key"
      case .short(let highest?): "nothing after offset \(highest)"
      }
    let none = "No poll in the history returned \(record)\(isRepeated ? " at that offset" : "")."
    guard let start else { return "\(sent). However, \(cite(poll.operation)) returned \(result). \(none)" }
    return "\(sent). \(start) Then \(cite(poll.operation)) by the same client returned \(result). \(none)"
  }
}

package import EddyRecords
import EddyTiming
package import EddyWire

extension Journal {
  /// A message in the journal, with what has happened to it so far.
  package struct Entry: Sendable {
    /// The message's number, from 0 in the order of sending.
    package var id: Int
    /// Whether the message's sender or receiver is a client.
    package var involvesClient: Bool
    /// Whether it is a service's reply from an older state; see ``MessageRecord/isFromOldState``.
    var isFromOldState = false
    package let text: SharedText
    /// The message's kind, if its sender knew it without parsing the message.
    var knownKind: MessageTally.Kind?
    /// The number of copies in flight.
    var copies: Int
    let sent: Stamp
    /// What happened to its copies. Most messages arrive once, which takes no array.
    var first: Stamp?
    var others: [Stamp] = []

    /// The message's kind. O(1) for most messages, else O(length).
    package var kind: MessageTally.Kind { knownKind ?? MessageTally.Kind(message) }

    /// The message as it was written, without its newline. O(length).
    package var line: [UInt8] { text.bytes }

    /// The message, parsed on each access. O(length).
    package var message: Message { Message(accepted: line) }
  }

  /// An event as its message keeps it.
  struct Stamp: Sendable {
    var time: Instant
    /// Its place among all events, which orders those of one instant.
    var number: Int
    var kind: Kind
  }
}

extension Journal.Entry {
  /// Adds an event of a copy. Returns whether no copy is in flight any more.
  @discardableResult
  mutating func note(_ stamp: Journal.Stamp) -> Bool {
    if first == nil { first = stamp } else { others.append(stamp) }
    copies -= 1
    return copies == 0
  }

  func forEachStamp(_ body: (Journal.Stamp) -> Void) {
    body(sent)
    first.map(body)
    others.forEach(body)
  }

  /// Times count from `origin`.
  func record(since origin: Instant) -> MessageRecord {
    let kind = kind
    var record = MessageRecord(
      id: id, sent: origin, source: kind.source, destination: kind.destination, type: kind.type,
      isFromOldState: isFromOldState, text: text)
    forEachStamp { record.note($0.kind, at: $0.time(since: origin)) }
    return record
  }

  /// Writes its record. Mutating, so that nothing is copied.
  mutating func write(since origin: Instant, into writer: inout JSONWriter) {
    guard let first, first.kind == .received, others.isEmpty else {
      return record(since: origin).encode(into: &writer)
    }
    MessageRecord.write(
      id, sent.time(since: origin), CollectionOfOne(first.time(since: origin)), [], isFromOldState, kind,
      text, into: &writer)
  }
}

extension Journal.Stamp {
  fileprivate func time(since origin: Instant) -> Instant {
    Instant(nanoseconds: time.nanoseconds - origin.nanoseconds)
  }
}

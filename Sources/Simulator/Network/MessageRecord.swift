package import EddyRecords
public import EddyTiming
public import EddyWire

/// A line of `messages.jsonl`: one message and what happened to it.
///
///     {"id":3,"sent":12000000,"received":[112000000],"src":"n0","dest":"n1","type":"gossip","message":{…}}
///
/// Times are in nanoseconds since the start of operations, negative before it. `received` has several times
/// if the message was duplicated, and none if it was lost or is still in flight. `dropped` lists times with
/// reasons; it is absent if no copy was dropped. `"old":true` stands in a service's reply from an older state.
public struct MessageRecord: Hashable, Sendable {
  /// A copy of the message that was dropped.
  package struct Drop: Hashable, Sendable {
    /// The time of the drop.
    package var time: Instant
    /// Why the copy was dropped.
    package var reason: Journal.DropReason
  }

  /// The message's number, from 0 in the order of sending.
  public var id: Int
  /// The time of sending.
  public var sent: Instant
  /// The arrival time of each delivered copy.
  public var received: [Instant] = []
  /// The copies that were dropped.
  package var dropped: [Drop] = []
  /// The message's `src`.
  public var source: String
  /// The message's `dest`.
  public var destination: String
  /// The type of the message's body.
  public var type: String
  /// Whether it is the reply of a service from an older state than its newest, which would have given another reply.
  /// Services that are not linearizable may do so.
  package var isFromOldState = false
  /// The bytes of ``line``, shared with other records.
  package var text: SharedText

  /// The message as it was written, without its newline. O(length).
  public var line: [UInt8] { text.bytes }

  /// The time of the last event of any of its copies.
  package var end: Instant {
    var end = received.max() ?? sent
    for drop in dropped { end = max(end, drop.time) }
    return end
  }

  /// Adds an event of the message or of one of its copies.
  mutating func note(_ kind: Journal.Kind, at time: Instant) {
    switch kind {
    case .sent: sent = time
    case .received: received.append(time)
    case .dropped(let reason): dropped.append(.init(time: time, reason: reason))
    }
  }
}

// MARK: - As JSON

extension MessageRecord: JSONEncodable {
  /// Writes the record as a line of `messages.jsonl`, without the newline.
  public func encode(into writer: inout JSONWriter) {
    let kind = MessageTally.Kind(source: source, destination: destination, type: type)
    Self.write(id, sent, received, dropped, isFromOldState, kind, text, into: &writer)
  }

  /// Writes a record's line from its parts, without making an array of times for the one that most messages have.
  @inline(__always)
  static func write(
    _ id: Int, _ sent: Instant, _ received: some Collection<Instant>, _ dropped: [Drop],
    _ isFromOldState: Bool, _ kind: MessageTally.Kind, _ text: SharedText, into writer: inout JSONWriter
  ) {
    writer.beginObject()
    writer.field("id", id)
    writer.field("sent", sent.nanoseconds)
    writer.field("received") { $0.array { for time in received { $0.value(time.nanoseconds) } } }
    if !dropped.isEmpty { writer.field("dropped", dropped) }
    if isFromOldState { writer.field("old", true) }
    writer.field("src", kind.source)
    writer.field("dest", kind.destination)
    writer.field("type", kind.type)
    writer.field("message") { $0.encoded(text.bytes[...]) }
    writer.endObject()
  }

  /// Reads a line of `messages.jsonl`. Throws an error that describes the first problem.
  package init(parsing line: [UInt8]) throws {
    var storage: MessageStorage?
    try self.init(parsing: line[...], reusing: &storage)
  }

  /// Reads a line of `messages.jsonl`.
  ///
  /// - Parameter storage: Memory for the parsed message, which the next call uses again.
  package init(parsing line: ArraySlice<UInt8>, reusing storage: inout MessageStorage?) throws {
    var reader = JSONReader(line)
    var (id, sent, received, text): (Int?, Instant?, [Instant]?, [UInt8]?)
    var (isFromOldState, dropped) = (false, [Drop]())
    try reader.beginObject()
    while let key = try reader.nextKey() {
      switch key {
      case "id": id = try reader.readInt()
      case "sent": sent = try Instant(recordedIn: &reader)
      case "received":
        var times: [Instant] = []
        try reader.beginArray()
        while try reader.nextElement() { times.append(try Instant(recordedIn: &reader)) }
        received = times
      case "message": text = Array(try reader.readSlice())
      case "old": isFromOldState = try reader.readRaw().description == "true"
      case "dropped":
        if case .array(let drops) = try reader.readValue() { dropped = try drops.map(Drop.init) }
      default: try reader.skip()
      }
    }
    try reader.finish()

    func demand<Value>(_ value: Value?, _ key: String) throws(Malformed) -> Value {
      guard let value else { throw Malformed(reason: "missing field \"\(key)\"") }
      return value
    }
    let message = try demand(text, "message")
    let kind = try message.withUnsafeBytes { (bytes) throws(JSONError) in
      do throws(JSONError) {
        return MessageTally.Kind(try Message(parsing: bytes, reusing: &storage))
      } catch {
        return MessageTally.Kind(try Message(tolerating: bytes))
      }
    }
    self.init(
      id: try demand(id, "id"), sent: try demand(sent, "sent"), received: try demand(received, "received"),
      dropped: dropped, source: kind.source, destination: kind.destination, type: kind.type,
      isFromOldState: isFromOldState, text: SharedText(message))
  }

  /// Valid JSON that is not a record.
  private struct Malformed: Error { var reason: String }
}

extension MessageRecord.Drop: JSONEncodable {
  /// Writes the drop as `[time, reason]`.
  public func encode(into writer: inout JSONWriter) {
    writer.array {
      $0.value(time.nanoseconds)
      $0.value(reason.rawValue)
    }
  }

  fileprivate init(_ json: JSONValue) throws {
    guard case .integer(let time)? = json[0], case .string(let name)? = json[1],
      let reason = Journal.DropReason(rawValue: name)
    else { throw RPCError.malformedRequest("a drop must have a time and a reason") }
    self.init(time: try Instant(recorded: time), reason: reason)
  }
}

extension MessageRecord {
  /// The record of a message that is about to be sent, as if it arrived at once.
  package init(pending line: [UInt8], id: Int, at now: Instant) {
    let message = Message(accepted: line)
    self.init(
      id: id, sent: now, received: [now], source: message.source, destination: message.destination,
      type: message.type, text: SharedText(line))
  }
}

extension MessageRecord {
  /// The message. O(length).
  package var parsed: Message { Message(accepted: line) }

  /// Whether the message is a TCP segment or a UDP datagram, and not a Maelstrom message.
  package var isSegment: Bool { line.prefix(600).firstRange(of: #"","tcp":""#.utf8) != nil }
}

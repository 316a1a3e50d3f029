import EddyNode
import EddyRaft

/// Executes a request with the fields `client` and `seq` only once, even if its client retries it on another node.
///
/// Such a request becomes the command `["once", client, seq, command]`. Each client's last `seq` is part of the replicated
/// state. Its outcome is not, so a node that has only a snapshot answers a retry with an indefinite error.
struct ClientSessions {
  struct Ticket {
    let client: String
    let sequence: Int
  }

  private var latest: [String: (sequence: Int, outcome: Outcome?)] = [:]

  private static let commandPrefix = Array(#"["once","#.utf8)
  private static let snapshotPrefix = Array(#"{"clients":"#.utf8)

  static func ticket(of request: Message) -> Ticket? {
    guard request.contains("seq"), let client = try? request.string("client"),
      let sequence = try? request.integer("seq")
    else { return nil }
    return Ticket(client: client, sequence: sequence)
  }

  static func wrap(_ command: RaftCommand, with ticket: Ticket?) -> RaftCommand {
    guard let ticket else { return command }
    return commandPrefix + "\(RawJSON(string: ticket.client)),\(ticket.sequence),".utf8 + command + "]".utf8
  }

  static func unwrap(_ command: RaftCommand) throws(JSONError) -> (ticket: Ticket?, command: RaftCommand) {
    guard command.starts(with: commandPrefix) else { return (nil, command) }
    var reader = JSONReader(command)
    try reader.beginArray()
    _ = try String(readingElement: &reader)
    let ticket = Ticket(
      client: try String(readingElement: &reader), sequence: try Int(readingElement: &reader))
    return (ticket, Array(try RawJSON(readingElement: &reader).description.utf8))
  }

  /// Returns the outcome of a request. Calls `execute` unless the request, or a later request of its client, was executed.
  mutating func outcome(of ticket: Ticket, execute: () -> Outcome?) -> Outcome? {
    if let known = latest[ticket.client], known.sequence >= ticket.sequence {
      let unknown = RPCError(
        code: RPCError.Code.crash, text: "the outcome of this retried request is no longer known")
      return (known.sequence == ticket.sequence ? known.outcome : nil) ?? .failure(unknown)
    }
    let outcome = execute()
    latest[ticket.client] = (ticket.sequence, outcome)
    return outcome
  }

  /// A snapshot with the sessions, as `{"clients": {CLIENT: SEQ, …}, "rest": snapshot}`. Without sessions it is unchanged.
  func added(to snapshot: [UInt8]) -> [UInt8] {
    guard !latest.isEmpty else { return snapshot }
    var writer = JSONWriter()
    writer.object { for client in latest.keys.sorted() { $0.field(key: client, latest[client]?.sequence) } }
    return Self.snapshotPrefix + writer.bytes + #","rest":"#.utf8 + snapshot + "}".utf8
  }

  /// Replaces the sessions with the sessions of a snapshot. Returns the rest of the snapshot.
  mutating func restore(from snapshot: [UInt8]) throws(JSONError) -> [UInt8] {
    latest = [:]
    guard snapshot.starts(with: Self.snapshotPrefix) else { return snapshot }
    var reader = JSONReader(snapshot)
    try reader.beginObject()
    _ = try reader.nextKey()
    try reader.beginObject()
    while let client = try reader.nextKey() { latest[client] = (try Int(reading: &reader), nil) }
    guard try reader.nextKey() == "rest" else { throw .notAllowed(at: 0) }
    return Array(try reader.readRaw().description.utf8)
  }
}

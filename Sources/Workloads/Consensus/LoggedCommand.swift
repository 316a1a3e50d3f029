import EddyNode
import EddyRaft

/// A command as the log holds it:
///
///     COMMAND
///     ["once", client, seq, COMMAND, true]    without `true`, the session does not expire
///     ["piece", offset, total length, text]
///
/// A line of many megabytes takes longer than the timers of elections allow, and would be sent again for ever. So a long
/// command is proposed as pieces of its text, and takes effect with the last one.
enum LoggedCommand<Command: ReplicatedCommand> {
  case whole(Command, ClientSessions.Ticket?)
  case piece(offset: Int, total: Int, text: String)

  init(_ bytes: RaftCommand) throws(JSONError) {
    var reader = JSONReader(bytes)
    try reader.beginArray()
    switch try reader.nextElement() && reader.peek() == .string ? try reader.readString() : nil {
    case "once":
      var ticket = try ClientSessions.Ticket(
        client: String(readingElement: &reader), sequence: Int(readingElement: &reader))
      let command = try Command(readingElement: &reader)
      ticket.expires = try reader.nextElement()
      self = .whole(command, ticket)
    case "piece":
      self = try .piece(
        offset: Int(readingElement: &reader), total: Int(readingElement: &reader),
        text: String(readingElement: &reader))
    default:
      reader = JSONReader(bytes)
      self = .whole(try Command(reading: &reader), nil)
      try reader.finish()
    }
  }

  var encoded: RaftCommand {
    var writer = JSONWriter()
    switch self {
    case .whole(let command, nil): writer.value(command)
    case .whole(let command, let ticket?):
      writer.array {
        $0.value("once")
        $0.value(ticket.client)
        $0.value(ticket.sequence)
        $0.value(command)
        if ticket.expires { $0.value(true) }
      }
    case .piece(let offset, let total, let text):
      writer.array {
        $0.value("piece")
        $0.value(offset)
        $0.value(total)
        $0.value(text)
      }
    }
    return writer.bytes
  }

  /// An encoded command as pieces with at most `limit` of its bytes each.
  static func pieces(of command: RaftCommand, limit: Int) -> [RaftCommand] {
    var pieces: [RaftCommand] = []
    var start = 0
    while start < command.count {
      let end = command.endOfPiece(from: start, limit: limit)
      let text = String(decoding: command[start..<end], as: UTF8.self)
      pieces.append(piece(offset: start, total: command.count, text: text).encoded)
      start = end
    }
    return pieces
  }
}

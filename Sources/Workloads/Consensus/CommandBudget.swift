import EddyNode
import EddyRaft

/// The room that a line between nodes has for commands and for pieces of snapshots, in bytes.
///
/// It counts with the longest envelope there can be, so that what fits once fits from every node, by every relay, and in
/// every later term.
struct CommandBudget {
  /// The length of the longest command. It has a message of its own.
  let commandLimit: Int
  /// The limit for the engine, which cuts everything else.
  let messageLimit: Int
  private let line: LineBudget

  /// The budget of a node that sends nothing to others.
  static let unlimited = CommandBudget(commandLimit: .max, messageLimit: .max, line: LineBudget())

  /// The longest message without its commands or data, the names of nodes, and the sessions of a snapshot: all fields,
  /// with numbers of 19 digits.
  private static let envelope = 384
  private static let sessionLength = 20
  /// The most bytes in a line for each byte that the engine counts. Escapes double the text of a snapshot at most, and the
  /// numbers of an entry treble the shortest command.
  private static let growth = 3
  /// The least limit for the engine.
  private static let leastMessageLimit = 16

  private init(commandLimit: Int, messageLimit: Int, line: LineBudget) {
    (self.commandLimit, self.messageLimit, self.line) = (commandLimit, messageLimit, line)
  }

  /// The budget of a cluster whose nodes read lines of at most `line` bytes.
  init(line: Int, cluster: [String]) {
    guard cluster.count > 1 else {
      self = .unlimited
      return
    }
    let line = LineBudget(line: line, cluster: cluster)
    let room = line.room(beside: Self.envelope)
    let share = (room - Self.sessionLength * cluster.count) / Self.growth
    // Without room for a piece of a snapshot no node could catch up, so nothing is accepted.
    self.init(
      commandLimit: share < Self.leastMessageLimit ? 0 : room,
      messageLimit: max(share, Self.leastMessageLimit),
      line: line)
  }

  /// The length of a part of an entry before base64 adds a third.
  var partLimit: Int { 2 * messageLimit }

  /// The number of a command's bytes in each of its pieces; nil if it is not longer than `length`, or does not travel.
  func pieceLimit(of command: RaftCommand, above length: Int) -> Int? {
    guard command.count > length, commandLimit < .max else { return nil }
    return min(length, commandLimit / Self.growth, RaftOptions().messageLimit)
  }

  /// Throws error 12 if a command cannot travel between nodes.
  func check(_ command: RaftCommand) throws(RPCError) {
    try Admission.checkLength(command.count, of: "the request's command", limit: commandLimit, in: line)
  }

  /// The entry of an append that does not fit a line; nil for all other messages. The engine sends such an entry alone.
  func overlongEntry(of message: RaftMessage) -> Entry? {
    guard case .append(let append) = message.body, append.entries.count == 1,
      let batch = append.entries[0].batch,
      batch.commands.reduce(-1, { $0 + $1.count + 1 }) > commandLimit
    else { return nil }
    return append.entries[0]
  }
}

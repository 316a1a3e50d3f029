import EddyNode
import EddyRaft

/// Everything that the committed commands determine: the state machine, the clients' sessions, and unfinished long commands.
///
/// A snapshot has only the layers that are not empty:
///
///     {"clients": {CLIENT: SEQ, …}, "rest": {"state": [MACHINE], "ORIGIN": text, …}, "expiring": {CLIENT: SEQ, …}}
struct ReplicatedState<Machine: StateMachine> {
  private(set) var machine = Machine()
  private var sessions = ClientSessions()
  /// The pieces so far, by the node that has proposed them. A node's commands are executed in order.
  private var unfinished: [Int: [UInt8]] = [:]

  init() {}

  /// Executes a committed command of a node. The outcome may be nil unless a reply is wanted.
  mutating func execute(_ bytes: RaftCommand, from origin: Int, wantsReply: Bool) throws(JSONError)
    -> Outcome?
  {
    // A node that has restarted or given up leaves a command unfinished. Its next command ends that.
    var pieces = unfinished.isEmpty ? [] : unfinished.removeValue(forKey: origin) ?? []
    switch try LoggedCommand<Machine.Command>(bytes) {
    case .whole(let command, nil): return machine.execute(command, wantsReply: wantsReply)
    case .whole(let command, let ticket?):
      return sessions.outcome(of: ticket) { machine.execute(command, wantsReply: true) }
    case .piece(let offset, let total, let text):
      if offset == 0 { pieces = [] }
      guard offset == pieces.count else { throw .notAllowed(at: 0) }
      pieces += text.utf8
      guard pieces.count < total else { return try execute(pieces, from: origin, wantsReply: wantsReply) }
      unfinished[origin] = pieces
      return nil
    }
  }
}

// MARK: - Snapshots

extension ReplicatedState {
  var snapshot: [UInt8] {
    var writer = JSONWriter()
    let tickets = sessions.tickets
    if tickets.isEmpty {
      writeRest(to: &writer)
    } else {
      writer.object { layer in
        layer.field("clients") { Self.write(tickets.filter { !$0.expires }, to: &$0) }
        layer.field("rest") { writeRest(to: &$0) }
        layer.field("expiring") { Self.write(tickets.filter(\.expires), to: &$0) }
      }
    }
    return writer.bytes
  }

  private static func write(_ tickets: [ClientSessions.Ticket], to writer: inout JSONWriter) {
    writer.object { for ticket in tickets { $0.field(key: ticket.client, ticket.sequence) } }
  }

  private func writeRest(to writer: inout JSONWriter) {
    guard !unfinished.isEmpty else { return machine.writeSnapshot(to: &writer) }
    writer.object { layer in
      layer.field("state") { machine.writeSnapshot(to: &$0) }
      for (origin, text) in unfinished.sorted(by: { $0.key < $1.key }) {
        layer.field(key: "\(origin)", String(decoding: text, as: UTF8.self))
      }
    }
  }

  init(snapshot: [UInt8]) throws(JSONError) {
    var reader = JSONReader(snapshot)
    try readLayer(&reader)
    try reader.finish()
  }

  private mutating func readLayer(_ reader: inout JSONReader) throws(JSONError) {
    guard reader.peek() == .object else {
      machine = try Machine(restoring: &reader)
      return
    }
    try reader.beginObject()
    var hasMachine = false
    while let key = try reader.nextKey() {
      switch key {
      case "clients", "expiring":
        try reader.beginObject()
        while let client = try reader.nextKey() {
          sessions.record(
            .init(client: client, sequence: try reader.readInt(), expires: key == "expiring"), nil)
        }
      case "rest", "state":
        try readLayer(&reader)
        hasMachine = true
      default:
        guard let origin = Int(key) else { throw .notAllowed(at: 0) }
        unfinished[origin] = Array(try reader.readString().utf8)
      }
    }
    guard hasMachine else { throw .notAllowed(at: 0) }
  }
}

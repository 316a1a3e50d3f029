import EddyNode
import EddyRaft

/// Long commands as several commands of the log, and those of which only the first pieces are executed.
///
/// A line of many megabytes takes longer than the timers of elections allow, and would be sent again for ever. So a long
/// command is proposed as pieces, `["piece", offset, total length, text]`, and takes effect with the last one. A node's
/// commands are executed in order, so its pieces follow each other. The begun commands are part of the replicated state.
struct SplitCommands {
  /// The bytes so far, by the node that has proposed them.
  private var begun: [Int: [UInt8]] = [:]

  private static let prefix = Array(#"["piece","#.utf8)

  /// A command as pieces with at most `limit` of its bytes each.
  static func pieces(of command: RaftCommand, limit: Int) -> [RaftCommand] {
    var (pieces, start) = ([RaftCommand](), 0)
    while start < command.count {
      let end = command.endOfPiece(from: start, limit: limit)
      var writer = JSONWriter()
      writer.array {
        $0.value("piece")
        $0.value(start)
        $0.value(command.count)
        $0.value(String(decoding: command[start..<end], as: UTF8.self))
      }
      pieces.append(writer.bytes)
      start = end
    }
    return pieces
  }

  /// Takes a committed command of a node. Returns the command to execute; nil if pieces are to follow.
  ///
  /// A node that has restarted or given up leaves a command unfinished. Its next one ends that.
  mutating func take(_ command: RaftCommand, from origin: Int) throws(JSONError) -> RaftCommand? {
    var bytes = begun.isEmpty ? [] : begun.removeValue(forKey: origin) ?? []
    guard command.starts(with: Self.prefix) else { return command }
    var reader = JSONReader(command)
    try reader.beginArray()
    _ = try String(readingElement: &reader)
    let (offset, total) = (try Int(readingElement: &reader), try Int(readingElement: &reader))
    if offset == 0 { bytes = [] }
    guard offset == bytes.count else { throw .notAllowed(at: 0) }
    bytes.append(contentsOf: try String(readingElement: &reader).utf8)
    guard bytes.count < total else { return bytes }
    begun[origin] = bytes
    return nil
  }

  /// Writes a snapshot: the machine's state, which is an array, or `{"state": state, "ORIGIN": text, …}` if commands are
  /// begun.
  func writeSnapshot(with machine: some StateMachine, to writer: inout JSONWriter) {
    guard !begun.isEmpty else { return machine.writeSnapshot(to: &writer) }
    writer.object { members in
      members.field("state") { machine.writeSnapshot(to: &$0) }
      for origin in begun.keys.sorted() {
        members.field(key: "\(origin)", String(decoding: begun[origin]!, as: UTF8.self))
      }
    }
  }

  /// Takes the begun commands of a snapshot in place of its own. Returns the machine.
  mutating func restore<Machine: StateMachine>(from snapshot: inout JSONReader) throws(JSONError) -> Machine {
    begun = [:]
    guard snapshot.peek() == .object else { return try Machine(restoring: &snapshot) }
    try snapshot.beginObject()
    guard try snapshot.nextKey() == "state" else { throw .notAllowed(at: 0) }
    let machine = try Machine(restoring: &snapshot)
    while let key = try snapshot.nextKey() {
      guard let origin = Int(key) else { throw .notAllowed(at: 0) }
      begun[origin] = Array(try snapshot.readString().utf8)
    }
    return machine
  }
}

import EddyRaftLab
import EddyWire

/// A run's `raft.jsonl`: each change of a node's Raft state, in order.
///
///     {"time":412000000,"node":"n1","role":"leader","term":3,"vote":"n1","log":[[5,1],[9,3]],"commit":7}
///     {"time":900000000,"node":"n1","event":"stopped"}
///
/// A state can also have the text of its `line`. `with-message` says that the node sent another node a message along
/// with the line, and `next-message` is the time of its first message after that.
enum RaftFile {
  static let name = "raft.jsonl"
  /// The field of `options.json` with the rest of the trace.
  static let headerOption = "raft-trace"

  /// Reads a run's trace up to the first damaged line. A trace that is not whole has a gap, and so is never valid.
  static func read(in directory: String?, options: JSONValue?, nodes: [String]) -> RaftTrace {
    guard let directory, let header = options?[headerOption] else { return RaftTrace(nodes: nodes) }
    var changes: [RaftTrace.Change] = []
    if let file = StoredFile("\(directory)/\(name)") {
      _ = try? LineFields.read(file.path) { bytes in
        let json = try JSONValue(parsing: String(decoding: bytes, as: UTF8.self))
        guard let change = RaftTrace.Change(json, nodes: nodes) else {
          throw StoredRunError("not a Raft state")
        }
        changes.append(change)
      }
    }
    return RaftTrace(header: header, changes: changes, nodes: nodes)
  }
}

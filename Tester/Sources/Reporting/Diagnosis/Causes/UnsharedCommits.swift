import EddyHistory
import EddyNetwork
import EddyTiming
import EddyVerdicts
import EddyWire

extension Recording {
  /// A sentence on nodes of kafka that never list committed offsets, or keep them to themselves; nil if they do not.
  ///
  /// No checker requires that a listed offset is recent. But a client that moves to another node starts again from what that one
  /// lists.
  ///
  /// - Complexity: O(messages), and O(length) for those that commit and list.
  var unsharedCommits: String? {
    guard history.clientFunctions.contains("poll"), history.faults.isEmpty else { return nil }
    // By key: the first commit, and the nodes that were given any.
    var commits: [String: (first: MessageRecord, nodes: Set<String>)] = [:]
    var (asked, missed) = (
      [String: [String]](), [(key: String, commit: MessageRecord, list: MessageRecord)]()
    )
    // The listings on a node that was given a commit of the key.
    var own = (shown: 0, missed: 0)
    let servers = Set(nodes)
    for record in messages
    where record.type.hasPrefix("commit_offsets") || record.type.hasPrefix("list_committed_offsets") {
      guard !servers.isSuperset(of: [record.source, record.destination]) else { return nil }
      let body = Message(accepted: record.line).body
      let offsets: JSONObject = if case .object(let offsets)? = body["offsets"] { offsets } else { [:] }
      switch record.type {
      case "commit_offsets":
        for (key, offset) in offsets where offset.integer ?? 0 > 0 {
          commits[key, default: (record, [])].nodes.insert(record.destination)
        }
      case "list_committed_offsets": asked[record.source] = body["keys"]?.strings
      case "list_committed_offsets_ok":
        for key in asked[record.destination] ?? [] {
          guard let (first, nodes) = commits[key] else { continue }
          if nodes.contains(record.source) {
            if offsets[key]?.integer ?? 0 > 0 { own.shown += 1 } else { own.missed += 1 }
            continue
          }
          if offsets[key]?.integer ?? 0 > 0 { return nil }
          if record.sent - first.sent >= .seconds(1) { missed.append((key, first, record)) }
        }
      default: break
      }
    }
    if own.shown == 0, own.missed >= 3 {
      return """
        No reply to `list_committed_offsets` showed a commit, although clients asked \(own.missed.grouped) times \
        for a key that they had committed on the same node.
        """
    }
    guard let (key, commit, list) = missed.first else { return nil }
    return """
      Nodes listed offsets only for keys that clients had committed on the same node. \(list.source) listed none \
      above 0 for key \(key) at \(list.sent.seconds) (message \(list.id)), although a client had sent \
      \(commit.destination) a commit at \(commit.sent.seconds) (message \(commit.id)).
      """
  }
}

import EddyNode

/// The peers whose messages a node ignores, each of which it logs once.
///
/// Messages name nodes by index, so all nodes need the same `node_ids` in the same order. Some messages have a hash of that
/// list in the field `cluster`.
struct Membership {
  private static let mostRejections: Int = 1024

  let hash: Int
  private(set) var rejected: Set<String> = []

  init(_ names: [String] = []) {
    // FNV-1a.
    hash = Int(
      RawJSON(encoding: names).bytes.reduce(UInt32(0x811C_9DC5)) { ($0 ^ UInt32($1)) &* 0x0100_0193 })
  }

  /// Returns false if a message shows that its sender has another list.
  mutating func accepts(_ message: Message, from sender: String, on node: Node) throws(RPCError) -> Bool {
    guard let other = try message.optionalInteger("cluster") else { return true }
    if other != hash {
      reject(sender, with: "other node_ids; give all nodes the same list, in the same order", on: node)
    } else if !rejected.isEmpty {
      rejected.remove(sender)
    }
    return other == hash
  }

  mutating func reject(_ sender: String, with reason: String, on node: Node) {
    guard rejected.count < Self.mostRejections, rejected.insert(sender).inserted else { return }
    node.log(.error, "ignores a peer with \(reason)", ["peer": sender])
  }
}

public import EddyNode

/// The limit on entries, and the kinds of message that keep lines short.
extension Gossip {
  /// Throws a definite error that names the limit if an entry is too long, or nests too deep, for a message between nodes.
  /// Call it before ``publish(_:on:)`` with what a client gives.
  ///
  /// - Parameters:
  ///   - entry: The entry.
  ///   - subject: What the error calls it, such as `the field "message"`.
  public func checkLength(of entry: RawJSON, called subject: @autoclosure () -> String) throws(RPCError) {
    // Lines that hardly hold an envelope still carry short values, in fragments.
    let budget = transport.budget
    let limit = max(budget.longestValue, budget.room(beside: 0) / 8)
    try Admission.checkLength(entry.bytes.count, of: subject(), limit: limit, in: budget)
    try Admission.checkNesting(of: entry, called: subject())
  }

  /// Handles a peer's message of any kind.
  func read(_ message: Message, from peer: Int, on node: Node) throws(RPCError) {
    if message.contains("piece") {
      receive(try BacklogPiece(message, nodes: peers.count), from: peer, on: node)
    } else if message.contains("fetch") {
      carryOut(answer(try FetchRequest(message, nodes: peers.count), of: peer, at: node.now), on: node)
    } else if message.contains("fragment") {
      guard let text = transport.fragments.add(try Fragment(message, from: peer), at: node.now) else {
        return
      }
      try read(Message(fields: text, of: "a fragmented message"), from: peer, on: node)
    } else {
      receive(try GossipMessage(message, nodes: peers.count), from: peer, on: node)
    }
  }
}

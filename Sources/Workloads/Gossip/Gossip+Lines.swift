public import EddyNode

/// Keeps every message within the longest line, and reads the kinds of message that this needs.
extension Gossip {
  /// The bytes of entries in one message, if lines are long.
  private static let largestPart = 256 << 10
  /// The same for the first probe of a peer that may not hear it, and for repeated probes.
  private static let largestProbe = (first: 64 << 10, repeated: 1 << 10)
  /// The bytes of a line beside the names and the fields of its body, with what a network may add.
  private static let frame = 96

  /// The bytes of entries that one message carries at most.
  var entryRoom: Int { budget.part(atMost: Self.largestPart) }

  /// The same for the first probe of a peer.
  var probeRoom: Int { budget.part(atMost: Self.largestProbe.first) }

  /// The same for a probe that is repeated until a peer answers.
  var repeatedProbeRoom: Int { budget.part(atMost: Self.largestProbe.repeated) }

  /// Throws a definite error that names the limit if an entry is too long, or nests too deep, for a message between nodes.
  /// Call it before ``publish(_:on:)`` with what a client gives.
  ///
  /// - Parameters:
  ///   - entry: The entry.
  ///   - subject: What the error calls it, such as `the field "message"`.
  public func checkLength(of entry: RawJSON, called subject: @autoclosure () -> String) throws(RPCError) {
    // Lines that hardly hold an envelope still carry short values, in fragments.
    let limit = max(budget.longestValue, budget.room(beside: 0) / 8)
    try Admission.checkLength(entry.bytes.count, of: subject(), limit: limit, in: budget)
    try Admission.checkNesting(of: entry, called: subject())
  }

  // MARK: Sending

  /// The bytes of the fields of a message with many numbers. The rest of the line is for spaces that a network may put
  /// between them.
  private var listRoom: Int { budget.room(beside: Self.frame) / 4 * 3 }

  func write(_ message: GossipMessage, to peer: Int, on node: Node) {
    guard message.lengthBesideEntries + entryRoom <= listRoom, !message.flags.contains(.leaving) else {
      return write(message.write, within: listRoom, to: peer, on: node)
    }
    node.send(to: node.cluster[peer], type: GossipMessage.type) { message.write(to: &$0) }
  }

  func write(_ request: FetchRequest, to peer: Int, on node: Node) {
    write(request.write, within: listRoom, to: peer, on: node)
  }

  func write(_ piece: BacklogPiece, to peer: Int, on node: Node) {
    write(piece.write, within: budget.room(beside: Self.frame), to: peer, on: node)
  }

  /// Sends a message whole if its fields take at most `room` bytes, otherwise in fragments.
  private func write(_ fields: (inout JSONWriter) -> Void, within room: Int, to peer: Int, on node: Node) {
    var writer = JSONWriter()
    fields(&writer)
    let (text, destination) = (writer.bytes, node.cluster[peer])
    guard text.count > room else {
      return node.send(to: destination, type: GossipMessage.type) { $0.encoded(text[...]) }
    }
    fragmentedCount += 1
    let parts = Fragment.cut(
      text, room: min(budget.room(beside: Self.frame + Fragment.overhead), Self.largestPart),
      sender: log.origin(at: local.origin), number: fragmentedCount)
    for part in parts { node.send(to: destination, type: GossipMessage.type) { part.write(to: &$0) } }
  }

  // MARK: Receiving

  /// Handles a peer's message of any kind.
  func read(_ message: Message, from peer: Int, on node: Node) throws(RPCError) {
    if message.contains("piece") {
      receive(try BacklogPiece(message, nodes: peers.count), from: peer, on: node)
    } else if message.contains("fetch") {
      carryOut(answer(try FetchRequest(message, nodes: peers.count), of: peer, at: node.now), on: node)
    } else if message.contains("fragment") {
      guard let text = fragments.add(try Fragment(message, from: peer), at: node.now) else { return }
      try read(Message(fields: text, of: "a fragmented message"), from: peer, on: node)
    } else {
      receive(try GossipMessage(message, nodes: peers.count), from: peer, on: node)
    }
  }
}

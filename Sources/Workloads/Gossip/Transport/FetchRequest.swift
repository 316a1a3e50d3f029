import EddyNode

/// Asks a peer that has offered a backlog for pieces of it.
///
///     {"type": "gossip", "incarnation": 81726, "to": 29181, "fetch": [3, 0], "acks": [[5, 29181, 12]]}
///     {"type": "gossip", "incarnation": 81726, "to": 29181, "fetch": [3, 256], "missing": [17, 40]}
///
/// `fetch` has the number of the transfer and the first piece that is wanted beside the missing ones.
struct FetchRequest: Equatable {
  var name: TransferName
  /// The incarnation of the peer that is asked.
  var receiver: Int
  /// The first of the pieces that were not sent yet. The number of all pieces ends the transfer.
  var next: Int
  /// Earlier pieces that have not arrived.
  var missing: [Int] = []
  /// All that the asking node has; nil once it has a piece. The backlog is what lies beyond.
  var known: [GossipMessage.Acknowledgement]?
}

extension FetchRequest {
  init(_ message: Message, nodes: Int) throws(RPCError) {
    let numbers = try message.integers("fetch", in: [GossipLog.numbers, GossipLog.numbers])
    name = TransferName(
      incarnation: try message.integer("incarnation", in: GossipMessage.incarnations), number: numbers[0])
    receiver = try message.integer("to", in: GossipMessage.incarnations)
    next = numbers[1]
    if message.contains("missing") { missing = try message.value("missing", as: [Int].self) }
    if message.contains("acks") { known = try message.counts("acks", nodes: nodes) }
  }

  func write(to body: inout JSONWriter) {
    body.field("incarnation", name.incarnation)
    body.field("to", receiver)
    body.field("fetch", [name.number, next])
    if !missing.isEmpty { body.field("missing", missing) }
    if let known { body.field("acks", known) }
  }
}

import EddyNode

/// A part of a backlog that fits into a line.
///
///     {"type": "gossip", "incarnation": 29181, "to": 81726, "piece": [3, 17, 256, 900], "entries": [[5, 29181, 12, "a"]]}
///
/// `piece` has the number of the transfer, ``index``, ``end`` and ``count``.
struct BacklogPiece: Equatable {
  var name: TransferName
  /// The sender's incarnation.
  var incarnation: Int
  var index = 0
  /// The number of pieces that have been sent, when those of this request are.
  var end = 0
  /// The number of all pieces; 0 if the sender has none, or does not keep them any more.
  var count = 0
  var entries: [GossipLog.Run] = []
}

extension BacklogPiece {
  init(_ message: Message, nodes: Int) throws(RPCError) {
    let numbers = try message.integers("piece", in: Array(repeating: GossipLog.numbers, count: 4))
    name = TransferName(
      incarnation: try message.integer("to", in: GossipMessage.incarnations), number: numbers[0])
    incarnation = try message.integer("incarnation", in: GossipMessage.incarnations)
    (index, end, count) = (numbers[1], numbers[2], numbers[3])
    guard count == 0 || (index < end && end <= count) else {
      throw .malformedRequest("the field \"piece\" must name one of the pieces that were sent")
    }
    entries = try message.runs(nodes: nodes)
  }

  func write(to body: inout JSONWriter) {
    body.field("incarnation", incarnation)
    body.field("to", name.incarnation)
    body.field("piece", [name.number, index, end, count])
    entries.write(to: &body)
  }
}

import EddyNode
import EddyTiming

/// Keeps every message within the longest line: the backlogs that travel in pieces, and the messages that travel in fragments.
struct Transport {
  /// The bytes of entries in one message, if lines are long.
  private static let largestPart = 256 << 10
  /// The same for the first probe of a peer that may not hear it, and for repeated probes.
  private static let largestProbe = (first: 64 << 10, repeated: 1 << 10)
  /// The bytes of a line beside the names and the fields of its body, with what a network may add.
  private static let frame = 96

  let budget: LineBudget
  /// By peer: the latest backlog that it has asked for, and the one that this node is fetching from it.
  var transfers: [Int: Transfer] = [:]
  var fetches: [Int: Fetch] = [:]
  var fragments = FragmentBuffer()
  private var fetchCount = 0
  private var fragmentedCount = 0

  init(_ budget: LineBudget) { self.budget = budget }

  /// The bytes of entries that one message carries at most.
  var entryRoom: Int { budget.part(atMost: Self.largestPart) }

  /// The same for the first probe of a peer.
  var probeRoom: Int { budget.part(atMost: Self.largestProbe.first) }

  /// The same for a probe that is repeated until a peer answers.
  var repeatedProbeRoom: Int { budget.part(atMost: Self.largestProbe.repeated) }

  var isFetching: Bool { !fetches.isEmpty }

  mutating func nameFetch(by incarnation: Int) -> TransferName {
    fetchCount += 1
    return TransferName(incarnation: incarnation, number: fetchCount)
  }

  /// Drops what is no longer needed, or has made no progress for long.
  mutating func expire(at now: Instant, isMissing: (GossipMessage.Acknowledgement) -> Bool) {
    fragments.expire(at: now)
    // Any order: each expires for itself.
    for peer in transfers.keys { transfers[peer]?.expire(at: now) }
    guard isFetching else { return }
    fetches = fetches.filter {
      now - $1.lastActive <= Transfer.lifetime && $1.wanted.contains(where: isMissing)
    }
  }

  // MARK: Sending

  /// The bytes of the fields of a message with many numbers. The rest of the line is for spaces that a network may put
  /// between them.
  private var listRoom: Int { budget.room(beside: Self.frame) / 4 * 3 }

  mutating func write(_ message: GossipMessage, as incarnation: Int, to peer: Int, on node: Node) {
    guard message.lengthBesideEntries + entryRoom <= listRoom, !message.flags.contains(.leaving) else {
      return write(message.write, within: listRoom, as: incarnation, to: peer, on: node)
    }
    node.send(to: node.cluster[peer], type: GossipMessage.type) { message.write(to: &$0) }
  }

  mutating func write(_ request: FetchRequest, as incarnation: Int, to peer: Int, on node: Node) {
    write(request.write, within: listRoom, as: incarnation, to: peer, on: node)
  }

  mutating func write(_ piece: BacklogPiece, as incarnation: Int, to peer: Int, on node: Node) {
    write(piece.write, within: budget.room(beside: Self.frame), as: incarnation, to: peer, on: node)
  }

  /// Sends a message whole if its fields take at most `room` bytes, otherwise in fragments.
  private mutating func write(
    _ fields: (inout JSONWriter) -> Void, within room: Int, as incarnation: Int, to peer: Int, on node: Node
  ) {
    var writer = JSONWriter()
    fields(&writer)
    let (text, destination) = (writer.bytes, node.cluster[peer])
    guard text.count > room else {
      return node.send(to: destination, type: GossipMessage.type) { $0.encoded(text[...]) }
    }
    fragmentedCount += 1
    let parts = Fragment.cut(
      text, room: min(budget.room(beside: Self.frame + Fragment.overhead), Self.largestPart),
      sender: Origin(node: node.index, incarnation: incarnation), number: fragmentedCount)
    for part in parts { node.send(to: destination, type: GossipMessage.type) { part.write(to: &$0) } }
  }
}

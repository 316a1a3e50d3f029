import EddyNode
import EddyTiming

/// Fetches a backlog from a node of version 0.4.0 during a rolling upgrade.
///
/// That version only says `backlog`, and answers each request with a burst of parts:
///
///     {"type": "gossip", "pull": [its incarnation, an ID, the next part], "again": [lost parts], "has": […]}
struct LegacyPull {
  /// The time without progress after which another offer is taken.
  private static let patience: Duration = .seconds(30)

  let peer: Peer
  /// The peer forgets the pull if either changes.
  private let incarnations: (local: Int, peer: Int)
  private let id: Int
  private var lastRequest: Instant
  private(set) var assembly: Assembly

  init(from peer: Peer, _ local: LocalNode, at now: Instant) {
    self.peer = peer
    incarnations = (local.incarnation, peer.incarnation ?? 0)
    (id, lastRequest, assembly) = (now.microseconds, now, Assembly(lastProgress: now))
  }

  func hasFailed(_ local: LocalNode, at now: Instant) -> Bool {
    incarnations != (local.incarnation, peer.incarnation ?? 0) || now - assembly.lastProgress > Self.patience
  }

  /// Whether parts are lost: they are overdue, and the peer has answered a message after the request.
  func hasLostParts(at now: Instant) -> Bool {
    peer.hasEchoed(lastRequest + .milliseconds(1))
      && now - max(lastRequest, assembly.lastProgress) >= peer.timing.jitter
  }

  /// Takes a part. Returns whether it completes a burst.
  mutating func add(_ part: Part, from sender: Peer, at now: Instant) -> Bool {
    sender === peer && part.id == id && assembly.add(part, at: now)
  }

  mutating func writeRequest(to body: inout JSONWriter, _ log: GossipLog, at now: Instant) {
    lastRequest = now
    body.field("pull", [incarnations.peer, id, assembly.end])
    body.field(
      "again", Array((0..<assembly.end).lazy.filter { [assembly] in assembly.parts[$0] == nil }.prefix(256)))
    if assembly.end == 0 { VectorListing(of: log).write(to: &body) }
  }
}

extension Gossip {
  func takeLegacyOffer(from peer: Peer, on node: Node) {
    if legacyPull?.hasFailed(local, at: node.now) != false {
      legacyPull = LegacyPull(from: peer, local, at: node.now)
    } else if legacyPull?.peer !== peer || legacyPull?.hasLostParts(at: node.now) != true {
      return
    }
    write(to: peer, on: node) { legacyPull?.writeRequest(to: &$0, log, at: node.now) }
  }

  func receiveLegacyPart(_ part: Part, from peer: Peer, on node: Node) throws(RPCError) {
    guard legacyPull?.add(part, from: peer, at: node.now) == true else { return }
    // After the last part, this request lets the peer free the backlog.
    write(to: peer, on: node) { legacyPull?.writeRequest(to: &$0, log, at: node.now) }
    guard let text = legacyPull?.assembly.text else { return }
    legacyPull = nil
    let backlog = try Message(fields: text, of: "a backlog")
    let vector: VersionVector? = try VectorListing(backlog, nodes: node.cluster.count).resolve(in: &log)?
      .vector
    merge(try backlog.runs(nodes: node.cluster.count), of: vector, keepingRestFrom: nil, on: node)
    peer.outflow.presume(vector ?? peer.has)
    schedule.reply(to: peer, with: .missing)
    flush(on: node)
  }
}

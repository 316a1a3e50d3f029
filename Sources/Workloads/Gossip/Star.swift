import EddyTiming

/// A node's place in the star, or in a deeper tree, and the peers to which it sends.
///
/// Its *links* are its parent and its children. It leaves every other peer to the link that leads there, unless that link is
/// silent or lists the peer as unreached. Such a peer is *cut off*.
///
/// A link can die before it has passed entries on. So it says `pending` until all nodes behind it have them, and until then
/// this node waits to hear from it (Chang, "Echo algorithms", 1982).
struct Star {
  /// All other nodes, the links first.
  private(set) var peers: [Peer] = []
  /// The hub, or the next node on the way to it; nil at the hub.
  private(set) var parent: Peer?
  private(set) var children: [Peer] = []
  private var links: [Peer] = []
  /// The peers that are cut off, and the silent links.
  private var unreached: [Peer] = []
  /// The peers to which this node sends: the links, and those that are cut off.
  private(set) var contacts: [Peer] = []
  /// Nil while the node has the tree that it started with.
  var givenTree: SpanningTree?

  mutating func place(_ others: [Peer], in tree: SpanningTree, around index: Int) {
    parent = others.first { $0.index == tree.parents[index] }
    children = others.filter { tree.parents[$0.index] == index }
    for peer in others {
      let child: Int? = tree.path(from: peer.index).first { tree.parents[$0] == index }
      peer.route = children.first { $0.index == child } ?? parent
      peer.reintroduce()
    }
    links = others.filter(\.isLink)
    (peers, contacts, unreached) = (links + others.filter { !$0.isLink }, links, [])
  }

  func isCutOff(_ peer: Peer) -> Bool {
    peer.route.isSilent || peer.route.status.unreached.contains(peer.index)
  }

  /// Finds the peers that are cut off, and returns whether they have changed. A stopping node sends to all peers.
  mutating func update(isStopping: Bool) -> Bool {
    let isHealthy: Bool = links.allSatisfy { !$0.isSilent && $0.status.unreached.isEmpty }
    if isHealthy, unreached.isEmpty, !isStopping { return false }
    let before: [Peer] = unreached
    unreached = peers.filter(isCutOff)
    contacts = peers.filter { $0.isLink || isStopping || isCutOff($0) }
    for peer in before where !peer.isLink && !isStopping && !isCutOff(peer) {
      (peer.retransmit.questions, peer.retransmit.isSilent) = (nil, false)
    }
    return !before.elementsEqual(unreached, by: ===)
  }

  /// The nodes that a link would reach through this node, and now has to contact directly.
  func unreached(toward link: Peer) -> [Int] { unreached.filter { $0.route !== link }.map(\.index) }

  /// Whether a node that a link reaches through this one, and that is not cut off, may lack entries of the log.
  func isPending(toward link: Peer, _ log: GossipLog) -> Bool {
    links.contains {
      $0 !== link && !$0.isSilent && ($0.status.isPending || !$0.has.covers($0.offer(of: log)))
    }
  }

  /// The contact that is likely to confirm an entry first.
  func quickestContact(at now: Instant) -> Peer? {
    func delay(_ peer: Peer) -> Duration {
      max(peer.retransmit.roundTrip.smoothed ?? .seconds(1), peer.retransmit.timeWithoutAnswer(at: now))
    }
    let usable = contacts.lazy.filter { !$0.isSilent && !$0.status.isLeaving }
    return usable.first { $0 === parent } ?? usable.min { delay($0) < delay($1) }
  }
}

import EddyTiming

/// Rule 2: which peers a node serves itself.
///
/// A node leaves a descendant in the tree to a node between the two, and any other peer to a node of lower rank. A chain of
/// delegations thus goes to lower ranks until it meets an ancestor of the peer, and then down the tree. It cannot form a cycle.
struct Delegation {
  /// Where a peer is in the tree, as seen from this node.
  struct Place {
    /// Whether it has a lower rank. Nodes are ranked by their depth, and then by their index.
    var isSenior = false
    var isAncestor = false
    var isDescendant = false
    /// Whether it is the parent or a child.
    var isNeighbor = false
  }

  private let localIndex: Int
  private(set) var tree: SpanningTree
  /// False while the node has the tree that it started with.
  private(set) var isTreeGiven = false
  /// By index. This node's own element is unused.
  let peers: [Peer]
  /// The parent, and then the other peers by rank.
  private(set) var ranked: [Peer] = []
  /// The peers that this node serves itself, in the same order.
  private(set) var links: [Peer] = []
  /// The link that gets this node's batches; nil if no node of lower rank answers, so that this node is the hub.
  private(set) var hub: Peer?
  /// The indices of the silent links, ascending.
  private(set) var unreached: [Int] = []

  init(_ tree: SpanningTree, localIndex: Int, options: Gossip.Options) {
    self.localIndex = localIndex
    self.tree = tree
    peers = tree.parents.indices.map { Peer(index: $0, options: options) }
    placePeers()
  }

  mutating func take(_ tree: SpanningTree) {
    self.tree = tree
    isTreeGiven = true
    for peer in peers { peer.introduction = nil }
    placePeers()
  }

  private mutating func placePeers() {
    let ranks: [Int] = peers.indices.map { Array(tree.ancestors(of: $0)).count * peers.count + $0 }
    let parent = tree.parents[localIndex]
    for peer in peers {
      peer.place = Place(
        isSenior: ranks[peer.index] < ranks[localIndex],
        isAncestor: tree.ancestors(of: localIndex).contains(peer.index),
        isDescendant: tree.ancestors(of: peer.index).contains(localIndex),
        isNeighbor: peer.index == parent || tree.parents[peer.index] == localIndex)
    }
    func order(_ peer: Peer) -> Int { peer.index == parent ? -1 : ranks[peer.index] }
    ranked = peers.filter { $0.index != localIndex }.sorted { order($0) < order($1) }
    update()
  }

  /// Chooses the links from what the peers have said. O(peers · links).
  mutating func update() {
    var candidates: [Peer] = []
    links = []
    for peer in ranked {
      peer.isDelegate = false
      if let delegate = candidates.first(where: { canServe($0, peer) }) {
        delegate.isDelegate = true
        peer.unlink()
      } else {
        links.append(peer)
        if peer.isUsable, !peer.isLeaving { candidates.append(peer) }
      }
    }
    hub = candidates.first { $0.place.isSenior }
    unreached = links.filter { $0.health == .silent }.map(\.index).sorted()
  }

  private func canServe(_ delegate: Peer, _ peer: Peer) -> Bool {
    let isOnTheWay =
      peer.place.isDescendant
      ? delegate.place.isDescendant && tree.ancestors(of: peer.index).contains(delegate.index)
      : delegate.place.isSenior
    return isOnTheWay && !delegate.unreached.contains(peer.index)
  }

  /// The links that may have left these peers to this node.
  func dependents(on peers: [Peer]) -> [Peer] {
    let hasDescendant = peers.contains { $0.place.isDescendant }
    return links.filter { $0.isUsable && ($0.isWatching || $0.place.isAncestor && hasDescendant) }
  }

  /// The link that is likely to answer first.
  func quickestLink(at now: Instant) -> Peer? {
    func delay(_ link: Peer) -> Duration {
      max(link.timing.roundTrip ?? .seconds(1), now - (link.questions?.lowerBound ?? now))
    }
    return hub ?? links.lazy.filter { $0.isUsable && !$0.isLeaving }.min { delay($0) < delay($1) }
  }
}

import EddyTiming

/// A node's place in the tree of rounds, and the places that its peers report.
///
/// All nodes return to the configured tree (``SpanningTree``). A node whose parent is silent elects another:
/// the peer nearest to the root of lowest rank, as in the spanning tree of 802.1D. Root stamps distinguish a
/// live root from an outdated route, as DSDV's sequence numbers do (Perkins and Bhagwat, 1994). A node follows
/// another one only if the way up from there does not lead back to it, so there is no cycle of parents in which
/// distances count to infinity.
struct TreeMembership {
  struct Child {
    var parent: Int
    /// This node's route, derived from the parent's latest message.
    var route: RootRoute
  }

  struct Election {
    /// A peer can become the parent if it answers a message sent since then.
    fileprivate(set) var since: Instant
    /// The time at which the parent is chosen.
    fileprivate(set) var deadline: Instant
  }

  /// A peer's place in the tree.
  private struct Position {
    /// Its parent as last reported, initially as configured; nil at a root.
    var parent: Int?
    /// Its route as last reported; nil if it has reported none.
    var route: RootRoute?
    /// The nodes below it, if it is a child of this node: as last reported, initially as configured.
    var below: [Int] = []
  }

  let localIndex: Int
  private let options: Gossip.Options
  /// The configured tree.
  private(set) var tree: SpanningTree
  /// Each node's rank in it: see ``SpanningTree/ranks``.
  private var ranks: [Int] = []
  /// Whether this node was given the tree, and does not use the initial one.
  private(set) var isTreeGiven = false
  /// Nil at the root. During an election it still has the silent parent.
  private var child: Child?
  /// While the node waits for peers that could replace its parent, it sends nothing up.
  private(set) var election: Election?
  private var positions: [Position]
  /// This node's route when its parent last fell silent.
  private var lostRoute: RootRoute?
  /// This node's route when it last passed on a round.
  private var passedRoute: RootRoute?
  /// The number of peers that report this node as their parent.
  private var childCount = 0

  init(_ tree: SpanningTree, localIndex: Int, options: Gossip.Options) {
    self.localIndex = localIndex
    self.options = options
    self.tree = tree
    positions = tree.parents.map { Position(parent: $0) }
    enter(tree)
  }
}

// MARK: - The place

extension TreeMembership {
  /// The node that batches go up to, or went up to before the election; nil at the root.
  var parent: Int? { child?.parent }

  var isElecting: Bool { election != nil }

  /// This node's route to its root.
  var route: RootRoute { child?.route ?? RootRoute(root: localIndex, depth: 0, rootStamp: .zero) }

  /// The route that peers are told: without a stamp as long as this node elects a parent, so that none of them follows
  /// it to a root that is lost.
  var offeredRoute: RootRoute {
    isElecting ? RootRoute(root: route.root, depth: route.depth, rootStamp: .zero) : route
  }

  /// This node's parent in the configured tree; nil for its root.
  var configuredParent: Int? { tree.parents[localIndex] }

  /// Replaces the configured tree. All nodes must use the same one.
  mutating func take(_ tree: SpanningTree) {
    isTreeGiven = true
    enter(tree)
  }

  /// Takes over the tree that a peer was given, if this node was given none: it may have been restarted.
  mutating func take(given tree: SpanningTree) {
    guard !isTreeGiven else { return }
    isTreeGiven = true
    if tree != self.tree { enter(tree) }
  }

  /// Takes this node's place in a tree. Assumes that the peers take theirs until they report another.
  private mutating func enter(_ tree: SpanningTree) {
    (self.tree, ranks) = (tree, tree.ranks)
    for peer in positions.indices {
      (positions[peer].parent, positions[peer].below) = (tree.parents[peer], [])
    }
    childCount = tree.parents.count { $0 == localIndex }
    for node in positions.indices where childCount > 0 {
      let ancestors = sequence(first: node) { tree.parents[$0] }.dropFirst()
      if let child = ancestors.first(where: { tree.parents[$0] == localIndex }) {
        positions[child].below.append(node)
      }
    }
    child = configuredParent.map {
      Child(parent: $0, route: RootRoute(root: tree.root, depth: 1, rootStamp: .zero))
    }
  }

  /// Notes the place that a peer reports. Returns whether it differs from the known place, apart from the route.
  @discardableResult
  mutating func notePosition(of peer: Int, parent: Int?, route: RootRoute, below: [Int] = []) -> Bool {
    let known = positions[peer]
    childCount += (parent == localIndex ? 1 : 0) - (known.parent == localIndex ? 1 : 0)
    positions[peer] = Position(parent: parent, route: route, below: below)
    return known.parent != parent || known.below != below
  }

  /// The nodes below a child, ascending.
  func descendants(of child: Int) -> [Int] { positions[child].below }

  /// Whether any peer reports this node as its parent. O(1).
  var hasChildren: Bool { childCount > 0 }

  /// Whether a peer is this node's parent or child, so that entries arrive from it along the tree.
  func isNeighbour(_ peer: Int) -> Bool { peer == parent || positions[peer].parent == localIndex }

  /// The nodes that rounds are passed down to, ascending: the peers that report this node as their parent. O(n).
  var children: [Int] {
    let parent = parent
    return positions.indices.filter { $0 != parent && positions[$0].parent == localIndex }
  }
}

// MARK: - Signs of the root

extension TreeMembership {
  /// Notes that a round of the parent is passed on. Returns whether the root was heard from since the
  /// previous one.
  mutating func notePassedRound() -> Bool {
    defer { passedRoute = route }
    return route.root != passedRoute?.root || route.isLater(than: passedRoute)
  }
}

// MARK: - A better parent

extension TreeMembership {
  /// Updates this node's route from the parent's latest message.
  mutating func followParent() {
    guard var child, let offered = positions[child.parent].route else { return }
    // A parent that elects another one reports no stamp. Its root may still be alive.
    guard offered.rootStamp > .zero || offered.root != child.route.root else { return }
    child.route = offered.below
    self.child = child
  }

  /// Whether the way up from a peer leads to a higher root, or back to the configured place in the tree.
  ///
  /// It must not lead through this node. That is certain if the peer is the root itself, or has heard from the root
  /// later than this node.
  func isBetterParent(_ peer: Int) -> Bool {
    guard let offered = positions[peer].route, ranks[offered.root] < ranks[localIndex] else { return false }
    let isReturnToRoot = peer == configuredParent && peer == offered.root
    guard offered.root == route.root else {
      return ranks[offered.root] < ranks[route.root] && (isReturnToRoot || isAlive(offered))
    }
    return isReturnToRoot || (peer == configuredParent && offered.isLater(than: route))
  }

  /// Whether a route leads to a live root: one that was heard from, and again after this node lost it.
  private func isAlive(_ route: RootRoute) -> Bool {
    guard route.rootStamp > .zero else { return false }
    guard let lostRoute, lostRoute.root == route.root else { return true }
    return route.rootStamp > lostRoute.rootStamp + options.window * Gossip.Options.newRootStamp
  }
}

// MARK: - Elections

extension TreeMembership {
  /// Gives up the parent, and waits until `due` for peers that could replace it.
  mutating func beginElection(at now: Instant, choosingAt due: Instant) {
    precondition(child != nil && election == nil, "only a child elects a parent")
    lostRoute = route
    election = Election(since: now, deadline: due)
  }

  /// Moves the end of the election.
  mutating func endElection(at due: Instant) { election?.deadline = due }

  /// The best placed of the peers that have answered: the one nearest to the live root of lowest rank; if none
  /// knows such a root, the peer of lowest rank below this node's that has lost its root too, and will become
  /// one; otherwise nil.
  ///
  /// - Parameter answered: Indices, ascending.
  func bestParent(among answered: [Int]) -> Int? {
    let candidates = answered.filter { positions[$0].parent != localIndex }
    let placed = candidates.compactMap { peer in
      positions[peer].route.flatMap {
        isAlive($0) && ranks[$0.root] < ranks[localIndex] ? (peer: peer, route: $0) : nil
      }
    }
    let best = placed.min {
      (ranks[$0.route.root], $0.route.depth, ranks[$0.peer])
        < (ranks[$1.route.root], $1.route.depth, ranks[$1.peer])
    }
    // Others may have followed this node, directly or not, before it lost its parent.
    let higher = candidates.filter {
      let position = positions[$0]
      return ranks[$0] < ranks[localIndex]
        && (position.parent == nil || position.parent == parent || position.route?.rootStamp == .zero)
    }
    return best?.peer ?? higher.min { ranks[$0] < ranks[$1] }
  }

  /// Takes `peer` as the parent.
  mutating func follow(_ peer: Int) {
    let route = positions[peer].route?.below ?? route
    child = Child(parent: peer, route: route)
    election = nil
  }

  /// Makes this node a root.
  mutating func becomeRoot() {
    child = nil
    election = nil
  }

  /// Gives up the route of a child without an election.
  mutating func abandonRoute() { lostRoute = route }

  /// The other nodes in the order in which they would become the root.
  var peersByRank: [Int] { ranks.indices.filter { $0 != localIndex }.sorted { ranks[$0] < ranks[$1] } }

  /// The configured parent if this node has left it and it may be in the same tree; otherwise nil. A node that ranks before
  /// the root is in another tree, and the root searches for it.
  var parentToReturnTo: Int? {
    guard let configuredParent, let parent, parent != configuredParent else { return nil }
    return ranks[route.root] <= ranks[configuredParent] ? configuredParent : nil
  }
}

import EddyNode
import EddyTiming
import TestThreads
import Testing

@testable import EddyWorkloads

/// The membership beside lists of all that happened, in which everything is looked up.
private struct Model {
  static let options = Gossip.Options(window: .milliseconds(400))

  let me: Int
  var membership: TreeMembership
  var now = Instant.zero
  private(set) var configured: [Int?]
  private(set) var parents: [Int?]
  private var routes: [RootRoute?]
  private(set) var parent: Int?
  private(set) var route: RootRoute
  private(set) var isElecting = false
  private(set) var electionDue: Instant?
  private var lost: RootRoute?
  private var passed: [RootRoute] = []

  init(_ tree: SpanningTree, me: Int) {
    self.me = me
    membership = TreeMembership(tree, localIndex: me, options: Self.options)
    configured = tree.parents
    parents = tree.parents
    routes = tree.parents.map { _ in nil }
    parent = tree.parents[me]
    route = RootRoute(root: tree.root, depth: parent == nil ? 0 : 1, rootStamp: .zero)
  }

  private func isAlive(_ route: RootRoute) -> Bool {
    guard route.rootStamp != .zero else { return false }
    guard let lost, lost.root == route.root else { return true }
    return route.rootStamp.microseconds - lost.rootStamp.microseconds > 200_000
  }

  // MARK: Operations

  mutating func hear(_ peer: Int, parent: Int?, _ route: RootRoute) {
    membership.notePosition(of: peer, parent: parent, route: route)
    (parents[peer], routes[peer]) = (parent, route)
  }

  mutating func enter(_ tree: SpanningTree) {
    membership.take(tree)
    (configured, parents) = (tree.parents, tree.parents)
    parent = tree.parents[me]
    route = RootRoute(root: tree.root, depth: parent == nil ? 0 : 1, rootStamp: .zero)
  }

  mutating func followParent() {
    membership.followParent()
    guard let parent, let said = routes[parent], said.rootStamp != .zero || said.root != route.root else {
      return
    }
    route = RootRoute(root: said.root, depth: said.depth + 1, rootStamp: said.rootStamp)
  }

  mutating func follow(_ peer: Int) {
    membership.follow(peer)
    if let said = routes[peer] {
      route = RootRoute(root: said.root, depth: said.depth + 1, rootStamp: said.rootStamp)
    }
    (parent, isElecting, electionDue) = (peer, false, nil)
  }

  mutating func becomeRoot() {
    membership.becomeRoot()
    (parent, isElecting, electionDue) = (nil, false, nil)
    route = RootRoute(root: me, depth: 0, rootStamp: .zero)
  }

  mutating func beginElection() {
    let due = now + .milliseconds(300)
    membership.beginElection(at: now, choosingAt: due)
    (isElecting, electionDue, lost) = (true, due, route)
  }

  mutating func hasten(to due: Instant) {
    membership.endElection(at: due)
    if electionDue != nil { electionDue = due }
  }

  mutating func passRound() {
    let isLater = passed.last.map { $0.root != route.root || $0.rootStamp < route.rootStamp } ?? true
    #expect(membership.notePassedRound() == isLater)
    passed.append(route)
  }

  // MARK: Comparison

  func check() {
    #expect(membership.parent == parent)
    #expect(membership.isElecting == isElecting)
    #expect(membership.election?.deadline == electionDue)
    #expect(membership.route == route)
    #expect(membership.offeredRoute.rootStamp == (isElecting ? .zero : route.rootStamp))
    #expect(membership.configuredParent == configured[me])
    #expect(membership.children == parents.indices.filter { $0 != me && $0 != parent && parents[$0] == me })
    for peer in parents.indices where peer != me {
      #expect(membership.isNeighbour(peer) == (peer == parent || parents[peer] == me))
      guard peer != parent else { continue }
      #expect(membership.isBetterParent(peer) == isBetter(peer))
    }
    for code in 0..<(1 << parents.count) {
      let answered = parents.indices.filter { $0 != me && code >> $0 & 1 == 1 }
      #expect(membership.bestParent(among: answered) == bestParent(answered))
    }
  }

  /// Whether a node comes before another one: it is higher in the configured tree or, on the same level, has the
  /// lower index.
  private func isHigher(_ node: Int, than other: Int) -> Bool {
    func depth(_ node: Int) -> Int { configured[node].map { 1 + depth($0) } ?? 0 }
    return depth(node) == depth(other) ? node < other : depth(node) < depth(other)
  }

  private func isBetter(_ peer: Int) -> Bool {
    guard let said = routes[peer], isHigher(said.root, than: me) else { return false }
    let isHome = configured[me] == peer
    if said.root == route.root { return isHome && (said.root == peer || said.rootStamp > route.rootStamp) }
    return isHigher(said.root, than: route.root) && (isAlive(said) || isHome && said.root == peer)
  }

  private func bestParent(_ answered: [Int]) -> Int? {
    var best: (peer: Int, route: RootRoute)?
    for peer in answered where parents[peer] != me {
      guard let said = routes[peer], isAlive(said), isHigher(said.root, than: me) else { continue }
      let isBetter =
        best.map {
          if said.root != $0.route.root { return isHigher(said.root, than: $0.route.root) }
          return said.depth == $0.route.depth ? isHigher(peer, than: $0.peer) : said.depth < $0.route.depth
        } ?? true
      if isBetter { best = (peer, said) }
    }
    let higher = answered.filter { peer in
      let isLost = parents[peer] == nil || parents[peer] == parent || routes[peer]?.rootStamp == .zero
      return parents[peer] != me && isLost && isHigher(peer, than: me)
    }
    return best?.peer ?? higher.min { isHigher($0, than: $1) }
  }
}

@Suite(.threaded) struct TreeMembershipModelTests {
  @Test(arguments: UInt64(1)...12)
  func aLongRandomHistoryGivesThePlaceThatTheDefinitionsGive(seed: UInt64) {
    var random = SeededGenerator(seed: seed)
    let trees: [SpanningTree] = [
      .star(5), .spanning([[1], [0, 2], [1, 3], [2, 4], [3]]), .spanning([[1], [0, 2], [1], [], []]),
    ]
    let me = random.below(5)
    var model = Model(random.pick(trees)!, me: me)
    for _ in 0..<400 {
      model.now += .milliseconds(random.below(300))
      let peer = (me + 1 + random.below(4)) % 5
      switch random.below(11) {
      case 0, 1, 2, 3:
        let stamp = Timestamp(microseconds: random.pick([0, 1000 * random.below(40_000)])!)
        let route = RootRoute(root: random.below(5), depth: random.below(3), rootStamp: stamp)
        model.hear(peer, parent: random.pick([nil, 0, 1, 2, 3, 4])!, route)
      case 4: model.followParent()
      case 5: model.follow(peer)
      case 6: if random.chance(0.3) { model.becomeRoot() }
      case 7: if model.parent != nil, !model.isElecting { model.beginElection() }
      case 8: model.hasten(to: model.now + .milliseconds(random.below(400)))
      case 9: model.passRound()
      default: if random.chance(0.2) { model.enter(random.pick(trees)!) }
      }
      model.check()
    }
  }
}

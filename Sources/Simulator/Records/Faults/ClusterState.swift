/// What faults do to a cluster. The network and the drivers know nothing else of faults.
///
/// To start or to end a fault is to go from one state to another. So a node that two faults hold down starts when both
/// have ended.
package struct ClusterState: Equatable, Sendable {
  /// A message is dropped if any of them drops it.
  private var partitions: [Partition] = []
  private var shares: [MessageFate: LinkShares] = [:]
  private var lateness: [Lateness] = []
  private var victims: [NodeCondition: Set<Int>] = [:]
  /// The links of the holds that do not keep all messages to their nodes.
  private var heldLinks: [Partition] = []
  package private(set) var slowDNS: Set<Int> = []

  /// A cluster without faults.
  package init() {}

  /// A cluster of these nodes with one fault.
  package init(_ record: FaultRecord, among nodes: [String]) {
    let numbers = Dictionary(zip(nodes, nodes.indices)) { first, _ in first }
    let nodes: Set<Int> = Set(record.victims.compactMap { numbers[$0] })
    let links: Partition? = record.isLimitedToLinks ? record.links.partition(of: numbers) : nil
    switch record.fault.effect {
    case .links: partitions = record.isEffective ? [record.links.partition(of: numbers)] : []
    case .nodes(let condition, _): if let links { heldLinks = [links] } else { victims[condition] = nodes }
    case .lookups: slowDNS = nodes
    case .messages(.late):
      lateness = record.delay.map { [Lateness(share: record.share ?? 0, delay: $0, links: links)] } ?? []
    case .messages(let fate): shares[fate] = record.share.map { LinkShares($0, on: links) }
    }
  }

  /// Adds the effects of other faults.
  package mutating func formUnion(_ other: ClusterState) {
    partitions += other.partitions
    lateness += other.lateness
    heldLinks += other.heldLinks
    slowDNS.formUnion(other.slowDNS)
    shares.merge(other.shares) { $0.union($1) }
    victims.merge(other.victims) { $0.union($1) }
  }

  /// The nodes that are in a condition.
  package func nodes(_ condition: NodeCondition) -> Set<Int> { victims[condition] ?? [] }

  /// What leads from this state to another one in a cluster of `count` nodes; nodes in ascending order.
  package func directives(to next: ClusterState, count: Int) -> [FaultDirective] {
    var directives: [FaultDirective] = []
    if partitions != next.partitions {
      directives.append(.setPartition(next.partition(of: count)))
    }
    for fate in MessageFate.allCases where shares[fate] != next.shares[fate] {
      directives.append(.setShare(fate, next.shares[fate] ?? LinkShares()))
    }
    if lateness != next.lateness { directives.append(.setLateness(next.lateness)) }
    if nodes(.held) != next.nodes(.held) || heldLinks != next.heldLinks {
      directives.append(.setHeld(next.nodes(.held), links: next.heldLinks))
    }
    if slowDNS != next.slowDNS { directives.append(.setSlowDNS(next.slowDNS)) }
    for node in next.nodes(.removed).subtracting(nodes(.removed)).sorted() {
      directives.append(.order(.recreate, node: node))
    }
    for node in stopped.union(next.stopped).sorted() {
      if let order = order(to: next, for: node) { directives.append(.order(order, node: node)) }
    }
    for node in nodes(.paused).symmetricDifference(next.nodes(.paused)).sorted() {
      directives.append(.order(next.nodes(.paused).contains(node) ? .pause : .resume, node: node))
    }
    return directives
  }

  /// Whether these faults are a cause of what has happened in the network.
  package func causes(_ effect: NetworkEffect) -> Bool {
    switch effect {
    case .cut(let sender, let receiver): partitions.contains { $0.drops(from: sender, to: receiver) }
    case .request(let node): partitions.contains { $0.affects(node) }
    case .fate(let fate, let link):
      shares[fate].map { shares in !shares.namesLinks || link.map(shares.named) ?? 0 > 0 } ?? false
    case .late(let fault): lateness.contains(fault)
    case .held(let link): nodes(.held).contains(link.receiver) || heldLinks.contains { $0.contains(link) }
    }
  }

  /// What is left of a cluster of these nodes if this state never ends.
  package func lasting(among names: [String]) -> LastingFaults {
    LastingFaults(partition(of: names.count), down: stopped.union(nodes(.paused)), among: names)
  }

  private func partition(of count: Int) -> Partition {
    partitions.reduce(into: Partition(nodes: count)) { $0.formUnion($1) }
  }

  /// The nodes that do not run.
  package var stopped: Set<Int> { Self.endings.reduce(nodes(.ended)) { $0.union(nodes($1)) } }

  /// The conditions that an order causes by ending a node, the most destructive first.
  private static let endings: [NodeCondition] = NodeCondition.allCases.filter { $0.definition.ending != nil }

  /// What ends or starts a node that does not run in one of two states. A node that has been ended can only be ended in a
  /// more destructive way.
  private func order(to next: ClusterState, for node: Int) -> NodeOrder? {
    guard next.stopped.contains(node) else { return .start }
    for condition in Self.endings {
      if nodes(condition).contains(node) { return nil }
      if next.nodes(condition).contains(node) { return condition.definition.ending }
    }
    return nil
  }
}

/// Something that the network has done, and that a fault may have caused.
package enum NetworkEffect {
  /// A partition has dropped a message.
  case cut(from: Int, to: Int)
  /// A client has sent a request. A partition tests whether the node can answer it, even if the node sends no message.
  case request(to: Int)
  /// The link is nil for a message from or to a Maelstrom service.
  case fate(MessageFate, on: NodeLink?)
  case late(Lateness)
  case held(NodeLink)
}

/// A single action of the nemesis.
package enum FaultDirective: Sendable {
  /// Drop messages between nodes in this way, and no others.
  case setPartition(Partition)
  /// Give this share of the messages between nodes a fate.
  case setShare(MessageFate, LinkShares)
  case setLateness([Lateness])
  /// Keep the messages of other nodes to these nodes, and those on these links.
  case setHeld(Set<Int>, links: [Partition])
  /// Let the forwarded DNS queries of these nodes time out.
  case setSlowDNS(Set<Int>)
  /// Deliver the messages that were kept for a node.
  case release(node: Int)
  case order(NodeOrder, node: Int)
  /// Find out whether a fault changes anything on its nodes, by the fault's row in the run's table.
  case countEffects(row: Int)
  /// Append this to the history.
  case record(Operation)
}

/// What faults do to a cluster. The network and the drivers know nothing else of faults.
///
/// To start or to end a fault is to go from one state to another. So a node that two faults hold down starts when both
/// have ended.
package struct ClusterState: Equatable, Sendable {
  /// A message is dropped if any of them drops it.
  private var partitions: [Partition] = []
  private var shares: [MessageFate: Double] = [:]
  private var victims: [NodeCondition: Set<Int>] = [:]

  /// A cluster without faults.
  package init() {}

  /// A cluster of these nodes with one fault.
  package init(_ record: FaultRecord, among nodes: [String]) {
    let numbers = Dictionary(zip(nodes, nodes.indices)) { first, _ in first }
    switch record.fault.effect {
    case .links: partitions = record.isEffective ? [record.links.partition(of: numbers)] : []
    case .nodes(let condition, _): victims[condition] = Set(record.victims.compactMap { numbers[$0] })
    case .messages(let fate): shares[fate] = record.share
    }
  }

  /// Adds the effects of other faults. Of two shares the larger counts.
  package mutating func formUnion(_ other: ClusterState) {
    partitions += other.partitions
    shares.merge(other.shares, uniquingKeysWith: max)
    victims.merge(other.victims) { $0.union($1) }
  }

  /// The nodes that are in a condition.
  package func nodes(_ condition: NodeCondition) -> Set<Int> { victims[condition] ?? [] }

  /// What leads from this state to another one in a cluster of `count` nodes; nodes in ascending order.
  package func directives(to next: ClusterState, count: Int) -> [FaultDirective] {
    var directives: [FaultDirective] = []
    if partitions != next.partitions {
      directives.append(
        .setPartition(next.partitions.reduce(into: Partition(nodes: count)) { $0.formUnion($1) }))
    }
    for fate in MessageFate.allCases where shares[fate] != next.shares[fate] {
      directives.append(.setShare(fate, next.shares[fate] ?? 0))
    }
    for condition in NodeCondition.allCases {
      let (before, after) = (nodes(condition), next.nodes(condition))
      for node in before.symmetricDifference(after).sorted() {
        directives.append(
          .order(after.contains(node) ? condition.orders.enter : condition.orders.leave, node: node))
      }
    }
    return directives
  }
}

/// A condition in which a fault holds a node. Each is independent: a node that is started during its pause runs.
package enum NodeCondition: String, CaseIterable, Sendable {
  case down, paused

  fileprivate var orders: (enter: NodeOrder, leave: NodeOrder) {
    switch self {
    case .down: (.kill, .start)
    case .paused: (.pause, .resume)
    }
  }
}

/// What a driver does to a node.
package enum NodeOrder: Sendable, BitwiseCopyable {
  /// Start its program. Its `init` follows.
  case start
  /// End it at once; what is in its memory is lost.
  case kill
  /// End it if it runs. Its disk loses what is not synced.
  case cutPower
  /// Stop it: its input and its timers wait.
  case pause
  case resume
}

/// What happens to messages at random, in words.
package enum MessageFate: String, CaseIterable, Sendable {
  case lost
  case duplicated = "delivered twice"
}

/// A single action of the nemesis.
package enum FaultDirective: Sendable {
  /// Drop messages between nodes in this way, and no others.
  case setPartition(Partition)
  /// Give this share of the messages between nodes a fate.
  case setShare(MessageFate, Double)
  case order(NodeOrder, node: Int)
  /// Append this to the history.
  case record(Operation)
}

import EddyHistory

/// Decides whether the writes that no read orders have an order that the models allow.
///
/// Writes of a key that nobody read may have come in any order. Models that allow some cycles of dependencies may still
/// forbid every order of two such writes: if the first transaction missed something of the second, and the second
/// something of the first, then whichever wrote the key later overwrote what it should have seen.
///
/// Only transactions that are on a common cycle matter: all others can write in the order in which they depend on each
/// other. So the search costs nothing in a history that is serializable.
struct UnreadWrites {
  /// Transactions that wrote a key, in an order that nobody knows.
  struct Group {
    var key: Int
    var writers: [Int]
    /// Those of them that read the key, too. Whatever they read is older than all these writes.
    var updaters: Set<Int>
  }

  /// One transaction wrote a key before another.
  struct Order: Equatable {
    var key: Int
    var first: Int
    var second: Int

    var reversed: Order { Order(key: key, first: second, second: first) }
  }

  /// An order that must hold.
  struct Decision {
    var order: Order
    /// Why the first precedes the second: the steps from one to the other without the last. A step without a relation
    /// is an earlier decision. Nil if the order is only supposed.
    var steps: [DependencyCycle.Step]?
  }

  /// Two transactions that wrote a key, neither of which can have written it first.
  struct Conflict {
    /// The weaker of the two anomalies that the orders lead to.
    var anomaly: TransactionAnomaly
    /// The decisions of each case, each after those that it rests on. The last two contradict each other. One of the
    /// cases holds, whatever the orders that they suppose.
    var cases: [[Decision]]

    fileprivate func supposes(_ order: Order) -> Bool {
      cases.joined().contains { $0.steps == nil && $0.order == order }
    }
  }

  /// What must not lead from the later writer to the earlier one.
  enum Rule {
    /// The rest of a forbidden cycle.
    case cycle(CycleKind, CycleOrder)
    /// One anti-dependency, or dependencies without any: a transaction must see all of whom it overwrites.
    case conflict
    /// A read of the key by the later writer: it did not see what it overwrote.
    case update

    var anomaly: TransactionAnomaly {
      switch self {
      case .cycle(let kind, let order): .cycle(kind, order)
      case .conflict: .missedConflict
      case .update: .lostUpdate
      }
    }
  }

  private struct Pair {
    var order: Order
    var isUpdate: (first: Bool, second: Bool)
  }

  private let graph: DependencyGraph
  private let components: StronglyConnectedComponents
  private let walks: [RuledWalk]
  private let anomalies: [TransactionAnomaly]
  private var pairs: [Pair] = []
  /// By transaction: the decisions that it wrote a key before another one.
  private var decided: [Int: [Decision]] = [:]
  /// The number of edges that may still be followed.
  private var budget: Int

  /// Whether the search was given up: there may be conflicts that it has not found.
  var isIncomplete: Bool { budget <= 0 }

  init(_ graph: DependencyGraph, _ groups: [Group], _ rules: [Rule]) {
    self.graph = graph
    walks = rules.map { RuledWalk($0, graph) }
    anomalies = rules.map(\.anomaly)
    components = StronglyConnectedComponents(
      vertexCount: graph.vertexCount, edges: graph.edgeRange, target: { graph.edge($1).target })
    budget = 1_000_000 + 32 * graph.edgeCount
    for group in groups {
      for (place, first) in group.writers.enumerated() where components.sizes[components.numbers[first]] > 1 {
        for second in group.writers[(place + 1)...] where components.areConnected(first, second) {
          guard budget > 0 else { return }
          budget -= 1
          let isUpdate = (group.updaters.contains(first), group.updaters.contains(second))
          pairs.append(Pair(order: Order(key: group.key, first: first, second: second), isUpdate: isUpdate))
        }
      }
    }
  }

  /// Two writes that cannot have any order; nil if there are none, or if the search is ``isIncomplete``.
  ///
  /// - Complexity: O(edges of the graph). Beyond that the search is given up, since the problem is NP-complete.
  mutating func conflict() -> Conflict? {
    var isOpen = true
    while isOpen {
      guard !isIncomplete else { return nil }
      isOpen = false
      var rest: [Pair] = []
      for pair in pairs {
        let order = pair.order
        let againstFirst = walk(from: order.second, to: order.first, pair.isUpdate.second)
        let againstSecond = walk(from: order.first, to: order.second, pair.isUpdate.first)
        switch (againstFirst, againstSecond) {
        case (nil, nil): rest.append(pair)
        case (let first?, let second?):
          let last = [
            Decision(order: order, steps: second.steps), Decision(order: order.reversed, steps: first.steps),
          ]
          return Conflict(
            anomaly: [anomaly(of: first), anomaly(of: second)].max {
              !$1.isCycle && $0.isCycle || $0.isCycle == $1.isCycle && $0 < $1
            }!, cases: [premises(of: last) + last])
        case (nil, let walk?): decide(order, walk.steps)
        case (let walk?, nil): decide(order.reversed, walk.steps)
        }
      }
      isOpen = rest.count < pairs.count
      pairs = rest
    }
    guard let order = pairs.popLast()?.order else { return nil }
    // Either order is possible by itself, but may forbid both orders of others.
    var other = self
    decide(order, nil)
    guard var conflict = conflict() else { return nil }
    guard conflict.supposes(order) else { return conflict }
    other.budget = budget
    other.decide(order.reversed, nil)
    let second = other.conflict()
    budget = other.budget
    guard let second, second.supposes(order.reversed) else { return second }
    conflict.cases += second.cases
    return conflict
  }

  /// The decisions that some others rest on, each after its own premises.
  private func premises(of decisions: [Decision]) -> [Decision] {
    var found: [Decision] = []
    func collect(_ decision: Decision) {
      let steps = decision.steps ?? []
      for (step, next) in zip(steps, steps.dropFirst().map(\.transaction) + [decision.order.second])
      where step.relation.isEmpty {
        guard let premise = decided[step.transaction]?.first(where: { $0.order.second == next }),
          !found.contains(where: { $0.order == premise.order })
        else { continue }
        collect(premise)
        found.append(premise)
      }
    }
    decisions.forEach(collect)
    return found
  }

  /// The strongest name of the cycle that an order closes.
  private func anomaly(of walk: (rule: Int, steps: [DependencyCycle.Step])) -> TransactionAnomaly {
    guard case .cycle(_, let order) = anomalies[walk.rule],
      walk.steps.count(where: { $0.relation == .rw }) < 2
    else { return anomalies[walk.rule] }
    return .cycle(.gSingleItem, order)
  }

  private mutating func decide(_ order: Order, _ steps: [DependencyCycle.Step]?) {
    decided[order.first, default: []].append(Decision(order: order, steps: steps))
  }

  /// The shortest walk that a rule forbids from the later writer of a key to the earlier one.
  private mutating func walk(
    from source: Int, to target: Int, _ isUpdate: Bool
  ) -> (rule: Int, steps: [DependencyCycle.Step])? {
    for (rule, walk) in walks.enumerated() {
      if anomalies[rule] == .lostUpdate {
        if isUpdate { return (rule, [.init(transaction: source, relation: .rw)]) }
      } else if let steps = walk.steps(from: source, to: target, graph, components, decided, &budget) {
        return (rule, steps)
      }
    }
    return nil
  }
}

extension TransactionAnomaly {
  fileprivate var isCycle: Bool { if case .cycle = self { true } else { false } }
}

/// The walks that a rule forbids, as those of an automaton.
private struct RuledWalk {
  /// Nil for a conflict.
  private let pattern: CyclePattern?
  /// The number of states of the automaton.
  private static let states = 3

  init(_ rule: UnreadWrites.Rule, _ graph: DependencyGraph) {
    pattern = if case .cycle(let kind, let order) = rule { CyclePattern(kind, order, graph) } else { nil }
  }

  /// The states after an edge; empty if the rule does not forbid it.
  private func next(_ state: Int, _ vertex: Int, _ edge: DependencyGraph.Edge) -> [Int] {
    guard edge.relation != .through else { return [state] }
    guard let pattern else {
      // 1 is behind the anti-dependency, 2 behind another dependency.
      let isFree = edge.relation == .ww || edge.relation == .wr
      return edge.relation == .rw ? state == 0 ? [1] : [] : isFree && state != 1 ? [2] : []
    }
    guard pattern.needsReachability else {
      return pattern.step(from: vertex * 2 + state, along: edge).map { [$0 % 2] } ?? []
    }
    // 1 is behind the edge that the pattern allows once.
    return (pattern.mayFollow(edge, from: vertex) ? [state] : [])
      + (state == 0 && pattern.mayBeFirst(edge) ? [1] : [])
  }

  func steps(
    from source: Int, to target: Int, _ graph: DependencyGraph, _ components: StronglyConnectedComponents,
    _ decided: [Int: [UnreadWrites.Decision]], _ budget: inout Int
  ) -> [DependencyCycle.Step]? {
    typealias Origin = (position: Int, relation: DependencyGraph.Relations)
    let start = source * Self.states
    var origins: [Int: Origin] = [start: (-1, [])]
    var queue = [start]
    var read = 0
    while read < queue.count, budget > 0 {
      let position = queue[read]
      let (vertex, state) = (position / Self.states, position % Self.states)
      read += 1
      if vertex == target { return path(to: position, origins, graph) }
      // An order that was decided is a write dependency without a read that shows it.
      let others = (decided[vertex] ?? []).map {
        DependencyGraph.Edge(target: $0.order.second, relation: .ww)
      }
      for (edge, isShown) in graph.edges(from: vertex).map({ ($0, true) }) + others.map({ ($0, false) })
      where components.areConnected(vertex, edge.target) {
        budget -= 1
        for state in next(state, vertex, edge) {
          let reached = edge.target * Self.states + state
          guard origins[reached] == nil else { continue }
          origins[reached] = (position, isShown ? edge.relation : [])
          queue.append(reached)
        }
      }
    }
    return nil
  }

  private func path(
    to end: Int, _ origins: [Int: (position: Int, relation: DependencyGraph.Relations)],
    _ graph: DependencyGraph
  ) -> [DependencyCycle.Step] {
    var steps: [DependencyCycle.Step] = []
    var position = end
    while let origin = origins[position], origin.position >= 0 {
      position = origin.position
      let vertex = position / Self.states
      if !graph.isJunction(vertex) { steps.append(.init(transaction: vertex, relation: origin.relation)) }
    }
    return steps.reversed()
  }
}

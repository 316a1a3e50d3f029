import EddyHistory

/// Shows that every order of the writes in a small ``Polygraph`` closes a cycle, in steps that people can follow.
///
/// If one order of two writes would close a cycle, the other order holds, and its dependencies may decide further pairs.
/// When no pair is decided that way, the search tries both orders of a pair. The problem is NP-complete, so the search
/// has a budget.
struct PolygraphSearch {
  typealias Edge = Polygraph.Edge
  typealias Order = Polygraph.Order

  /// An order that holds, because the reverse order would close a cycle.
  struct Deduction {
    let order: Order
    /// The cycle, whose first edge follows from the reverse order. Nil if the order is only supposed.
    let cycle: [Edge]?
  }

  /// Deductions, each after those that it rests on, and the cycle to which they lead.
  struct Case {
    let deductions: [Deduction]
    let cycle: [Edge]

    func supposes(_ order: Order) -> Bool { deductions.contains { $0.order == order && $0.cycle == nil } }
  }

  enum Outcome {
    case legal
    /// One of the cases applies, whatever the orders that they suppose.
    case impossible([Case])
    case undecided
  }

  private let graph: Polygraph
  /// The edges that added to `reach`, in the order in which they were added.
  private var edges: [Edge] = []
  /// By vertex: the set of the vertices that it leads to, in `words` words.
  private var reach: [UInt64]
  private let words: Int
  /// By order: the edge that the reverse order would add, and the number of edges at that time.
  private var decided: [Order: (refuted: Edge?, edgeCount: Int)] = [:]

  /// - Parameter budget: The number of steps that may still be taken.
  static func decide(_ graph: Polygraph, budget: inout Int) -> Outcome {
    var search = PolygraphSearch(graph)
    // Later edges first: most then add to the few vertices that lead to their source so far.
    for edge in graph.edges.sorted(by: { $0.source > $1.source }) {
      guard search.add(edge, &budget) else { return .impossible([search.contradiction(edge)]) }
    }
    return search.decide(graph.choices, guesses: Self.guessLimit, &budget)
  }

  /// The maximum number of nested guesses. Each holds a copy of `reach`.
  private static let guessLimit = 400

  private init(_ graph: Polygraph) {
    self.graph = graph
    words = (graph.vertexCount + 63) / 64
    reach = Array(repeating: 0, count: words * graph.vertexCount)
  }

  private func leads(_ source: Int, to target: Int) -> Bool {
    reach[source * words + target >> 6] >> UInt64(target & 63) & 1 == 1
  }

  /// Adds an edge. Returns false if it closes a cycle.
  private mutating func add(_ edge: Edge, _ budget: inout Int) -> Bool {
    guard !leads(edge.target, to: edge.source), edge.source != edge.target else { return false }
    guard !leads(edge.source, to: edge.target) else { return true }
    edges.append(edge)
    budget -= graph.vertexCount
    for vertex in 0..<graph.vertexCount
    where vertex == edge.source || leads(vertex, to: edge.source) && !leads(vertex, to: edge.target) {
      for word in 0..<words { reach[vertex * words + word] |= reach[edge.target * words + word] }
      reach[vertex * words + edge.target >> 6] |= 1 << UInt64(edge.target & 63)
      budget -= words
    }
    return true
  }

  /// Adds the edges of an order. Returns the edge that closes a cycle, if any does.
  private mutating func take(_ order: Order, refuting refuted: Edge?, _ budget: inout Int) -> Edge? {
    let (graph, edgeCount) = (graph, edges.count)
    let closing = graph.firstEdge(of: order) { !add($0, &budget) }
    if edges.count > edgeCount || closing != nil { decided[order] = (refuted, edgeCount) }
    return closing
  }

  private mutating func decide(_ choices: [Order], guesses: Int, _ budget: inout Int) -> Outcome {
    var open = choices
    while true {
      var rest: [Order] = []
      for choice in open {
        budget -= 8
        guard budget > 0 else { return .undecided }
        let closesCycle = { [self] (edge: Edge) in leads(edge.target, to: edge.source) }
        var closing: Edge?
        if let refuted = graph.firstEdge(of: choice.reversed, where: closesCycle) {
          closing = take(choice, refuting: refuted, &budget)
        } else if let refuted = graph.firstEdge(of: choice, where: closesCycle) {
          closing = take(choice.reversed, refuting: refuted, &budget)
        } else {
          rest.append(choice)
        }
        if let closing { return .impossible([contradiction(closing)]) }
      }
      guard rest.count < open.count else { break }
      open = rest
    }
    guard let choice = open.first else { return .legal }
    guard guesses > 0 else { return .undecided }
    var cases: [Case] = []
    for order in [choice, choice.reversed] {
      var branch = self
      budget -= reach.count + 8 * decided.count
      let outcome =
        branch.take(order, refuting: nil, &budget).map { Outcome.impossible([branch.contradiction($0)]) }
        ?? branch.decide(Array(open.dropFirst()), guesses: guesses - 1, &budget)
      // A contradiction that does not rest on the guess holds for the other order too.
      guard case .impossible(let found) = outcome, found.contains(where: { $0.supposes(order) }) else {
        return outcome
      }
      cases += found
    }
    return .impossible(cases)
  }
}

// MARK: - Proofs

extension PolygraphSearch {
  /// The cycle that an edge closes, with the deductions that the cycle rests on.
  private func contradiction(_ closing: Edge) -> Case {
    var deductions: [Deduction] = []
    var seen: Set<Order> = []
    func justify(_ edges: some Sequence<Edge>) {
      for case let order? in edges.map(\.order) where seen.insert(order).inserted {
        guard let (refuted, edgeCount) = decided[order] else {
          preconditionFailure("an edge comes from a decision")
        }
        let cycle = refuted.map { self.cycle(closedBy: $0, edgeCount: edgeCount) }
        justify(cycle?.dropFirst() ?? [])
        deductions.append(Deduction(order: order, cycle: cycle))
      }
    }
    let cycle = cycle(closedBy: closing, edgeCount: edges.count)
    justify(cycle)
    return Case(deductions: deductions, cycle: cycle)
  }

  /// The edge, followed by a shortest way back among the fixed edges and the first `edgeCount` edges.
  private func cycle(closedBy closing: Edge, edgeCount: Int) -> [Edge] {
    let outgoing = Dictionary(grouping: graph.edges + edges[..<edgeCount], by: \.source)
    var arrivals: [Int: Edge] = [closing.target: closing]
    var queue = [closing.target][...]
    while arrivals[closing.source] == nil, let vertex = queue.popFirst() {
      for edge in outgoing[vertex] ?? [] where arrivals[edge.target] == nil {
        arrivals[edge.target] = edge
        queue.append(edge.target)
      }
    }
    var path: [Edge] = []
    while case let vertex = path.last?.source ?? closing.source, vertex != closing.target,
      let edge = arrivals[vertex]
    {
      path.append(edge)
    }
    return [closing] + path.reversed()
  }
}

extension Polygraph.Edge {
  /// The order of two writes that the edge follows from; nil if the edge holds in every order.
  var order: Polygraph.Order? {
    switch reason {
    case .overwrite(let order), .missed(let order): order
    case .within, .read, .initial, .process, .realtime: nil
    }
  }
}

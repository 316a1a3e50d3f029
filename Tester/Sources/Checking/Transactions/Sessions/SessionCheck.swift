import EddyHistory

/// Checks session guarantees. No search is needed: each ``SessionView`` orders two writers, and a history keeps a guarantee
/// if those orders form no cycle with the write, read and process dependencies.
struct SessionCheck {
  typealias Step = DependencyCycle.Step

  /// Each view with the dependencies that lead from the writer that it has read to the writer of the next view. A view of
  /// the initial state needs neither a path nor another view.
  typealias Violation = [(view: SessionView, path: [Step])]

  private let index: TransactionHistory
  private let history: History
  private let dependencies: DependencyGraph

  /// - Parameter dependencies: With the order of processes, and without a cycle of write, read and process dependencies.
  init(_ index: TransactionHistory, _ history: History, _ dependencies: DependencyGraph) {
    (self.index, self.history, self.dependencies) = (index, history, dependencies)
  }

  /// Some violations, the shortest first. Nil if the history is too large to tell.
  func violations(of guarantee: SessionGuarantee) -> [Violation]? {
    guard let all = views(of: guarantee) else { return nil }
    let initial: [SessionView] = all.filter { index.versions[$0.read].isInitial }
    guard initial.isEmpty else { return initial.sorted { $0.reader < $1.reader }.map { [($0, [])] } }
    var views: [SIMD2<Int>: SessionView] = [:]
    var graph: DependencyGraph = graph(of: [.ww, .wr, .process])
    for view in all {
      guard let source = index.committedWriter(of: view.read), source != view.writer,
        views[SIMD2(view.writer, source)] == nil
      else { continue }
      views[SIMD2(view.writer, source)] = view
      // No other edge of this graph is an anti-dependency.
      graph.link(view.writer, source, .rw)
    }
    graph.sortEdges()
    let components: StronglyConnectedComponents = Self.components(of: graph)
    let closing: [SIMD2<Int>] = views.keys.filter { components.areConnected($0.x, $0.y) }.sorted {
      (views[$0]?.reader ?? 0, $0.x, $0.y) < (views[$1]?.reader ?? 0, $1.x, $1.y)
    }
    let cycles: [[Step]] = closing.prefix(Self.cycleLimit).map { pair in
      [Step(transaction: pair.x, relation: .rw)] + Self.path(from: pair.y, to: pair.x, in: graph)
    }
    var known: Set<Int> = []
    return cycles.sorted { $0.count < $1.count }.filter {
      known.insert(components.numbers[$0[0].transaction]).inserted
    }
    .map { Self.split($0, views) }
  }

  private static let cycleLimit: Int = 32

  /// Why a view's reader must see its writer: the reads and the steps of clients that lead from one to the other.
  func reasons(for view: SessionView, under guarantee: SessionGuarantee) -> [Step] {
    if let earlier = view.earlierReader {
      return [Step(transaction: view.writer, relation: .wr), Step(transaction: earlier, relation: .process)]
    }
    guard guarantee != .causes else {
      var causes: DependencyGraph = graph(of: [.wr, .process])
      causes.sortEdges()
      return Self.path(from: view.writer, to: view.reader, in: causes)
    }
    let isRead: Bool =
      guarantee == .atomicReads
      && index.foreignReads(of: view.reader).contains {
        index.versions[$0].writer == view.writer
      }
    return [Step(transaction: view.writer, relation: isRead ? .wr : .process)]
  }

  private func views(of guarantee: SessionGuarantee) -> [SessionView]? {
    switch guarantee {
    case .ownWrites: return index.viewsOfOwnWrites(in: history)
    case .earlierReads: return index.viewsOfEarlierReads(in: history)
    case .atomicReads: return index.viewsOfOwnWrites(in: history) + index.viewsOfReadTransactions()
    case .causes:
      var causes: DependencyGraph = graph(of: [.wr, .process])
      causes.sortEdges()
      let numbers: [Int] = Self.components(of: causes).numbers
      let order: [Int] = index.transactions.indices.filter(index.hasTakenEffect).sorted {
        numbers[$0] > numbers[$1]
      }
      return CausalPast(index, history, in: order)?.views
    }
  }

  /// The dependencies that hold under every model. Its edges are not sorted yet.
  private func graph(of relations: DependencyGraph.Relations) -> DependencyGraph {
    var graph = DependencyGraph(transactionCount: dependencies.transactionCount)
    for source in 0..<dependencies.transactionCount {
      for edge in dependencies.edges(from: source)
      where relations.contains(edge.relation) && edge.basis == .data {
        graph.link(source, edge.target, edge.relation)
      }
    }
    return graph
  }

  private static func components(of graph: DependencyGraph) -> StronglyConnectedComponents {
    StronglyConnectedComponents(vertexCount: graph.vertexCount, edges: graph.edgeRange) {
      graph.edge($1).target
    }
  }

  /// A short path, in which consecutive edges of a process are one step.
  private static func path(from start: Int, to end: Int, in graph: DependencyGraph) -> [Step] {
    var origins: [Int: Step] = [start: Step(transaction: start, relation: [])]
    var layer: [Int] = [start]
    while origins[end] == nil, !layer.isEmpty {
      var next: [Int] = []
      for vertex in layer {
        var open: [Int] = [vertex]
        while let member = open.popLast() {
          for edge in graph.edges(from: member)
          where origins[edge.target] == nil && (member == vertex || edge.relation == .process) {
            origins[edge.target] = Step(transaction: vertex, relation: edge.relation)
            next.append(edge.target)
            if edge.relation == .process { open.append(edge.target) }
          }
        }
      }
      layer = next
    }
    return Array(
      sequence(state: end) { (vertex: inout Int) -> Step? in
        guard vertex != start, let step = origins[vertex] else { return nil }
        vertex = step.transaction
        return step
      }
    ).reversed()
  }

  private static func split(_ cycle: [Step], _ views: [SIMD2<Int>: SessionView]) -> Violation {
    var violation: Violation = []
    for (step, next) in zip(cycle, cycle.dropFirst() + cycle.prefix(1)) {
      if step.relation == .rw, let view = views[SIMD2(step.transaction, next.transaction)] {
        violation.append((view, []))
      } else {
        violation[violation.count - 1].path.append(step)
      }
    }
    return violation
  }
}

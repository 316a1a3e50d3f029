import EddyHistory

extension TransactionExplainer {
  /// Why one transaction precedes another.
  struct Edge {
    enum Reason {
      case process
      case realtime
      /// The target read a version that the source wrote, or a longer list with its element.
      case wr(Int, read: Int)
      /// The target wrote the version `next` after one that the source wrote. For registers it may be that only a model
      /// implies their order.
      case ww(Int, next: Int, AssumedOrder? = nil)
      /// The source read a version that is older than `next`, which the target wrote.
      case rw(Int, next: Int, AssumedOrder? = nil)
    }

    var source: Int
    var target: Int
    var reason: Reason

    var relation: DependencyGraph.Relations {
      switch reason {
      case .process: .process
      case .realtime: .realtime
      case .wr: .wr
      case .ww: .ww
      case .rw: .rw
      }
    }

    /// The versions that a `ww` or `rw` edge puts in order, and the order that a model implies if nothing else shows it.
    var overwrite: (older: Int, newer: Int, assumed: AssumedOrder?)? {
      switch reason {
      case .ww(let older, let newer, let order), .rw(let older, let newer, let order): (older, newer, order)
      case .process, .realtime, .wr: nil
      }
    }
  }
}

// MARK: - Reasons

extension TransactionExplainer {
  /// The edges of a path in the graph that ends at a transaction. A step without a relation has none.
  ///
  /// - Parameter key: The key that the edges are about if they can be.
  /// - Complexity: O(steps), and O(assumed orders) if an edge rests on one.
  func edges(_ steps: [DependencyCycle.Step], to end: Int, preferring key: Int? = nil) -> [Edge?] {
    let targets = steps.dropFirst().map(\.transaction) + [end]
    var assumed: [Int?: [AssumedOrder]]?
    return zip(steps, targets).map { step, target in
      guard !step.relation.isEmpty else { return nil }
      let (source, relation) = (step.transaction, step.relation)
      if let edge = key.flatMap({ edge(relation, source, target, key: $0) }) ?? edge(relation, source, target)
      {
        return edge
      }
      assumed = assumed ?? assumedOrders(writtenBy: Set(targets))
      return assumedEdge(relation, source, target, assumed?[target] ?? [])
    }
  }

  /// The edge of a relation that the reads and writes of two transactions show; nil if they show none.
  ///
  /// An edge of a process or of time is taken for granted.
  private func edge(_ relation: DependencyGraph.Relations, _ a: Int, _ b: Int, key: Int? = nil) -> Edge? {
    if relation == .process || relation == .realtime {
      return Edge(source: a, target: b, reason: relation == .process ? .process : .realtime)
    }
    let reasons = index.accesses(of: a).compactMap { access -> Edge.Reason? in
      let version = access.version
      guard key ?? index.key(of: version) == index.key(of: version),
        orders?.isConsistent(index.key(of: version)) != false, access.isWrite == (relation != .rw)
      else { return nil }
      if relation == .wr {
        return access.isExternal ? read(showing: version, by: b).map { .wr(version, read: $0) } : nil
      }
      guard let next = overwrite(of: version, by: b) else { return nil }
      if access.isWrite { return .ww(version, next: next) }
      return access.isExternal && !index.versions[version].isIntermediate ? .rw(version, next: next) : nil
    }
    let edges = reasons.map { Edge(source: a, target: b, reason: $0) }
    // An append that no read shows may be lost. An edge without one holds in any case.
    return edges.first { $0.overwrite.flatMap { orders?.place(of: $0.newer) } != nil } ?? edges.first
  }

  /// The version that a transaction read of others, if it is this one or a longer list.
  private func read(showing version: Int, by transaction: Int) -> Int? {
    let reads = index.accesses(of: transaction).filter { !$0.isWrite && $0.isExternal }.map(\.version)
    return reads.first { $0 == version } ?? reads.first { holds($0, version) }
  }

  /// The first version that a transaction wrote after another one, as far as the history shows; nil if there is none.
  private func overwrite(of version: Int, by transaction: Int) -> Int? {
    let accesses = index.accesses(of: transaction)
    let isOverwriting = { (access: TransactionHistory.Access) in
      access.isWrite && index.key(of: access.version) == index.key(of: version)
    }
    let isInitial = index.versions[version].isInitial
    if let orders {
      guard let place = isInitial ? -1 : orders.place(of: version) else { return nil }
      // The next one in the longest list, or else one that no list shows.
      let later = accesses.filter { isOverwriting($0) && orders.place(of: $0.version) ?? .max > place }
      return later.map(\.version).min { orders.place(of: $0) ?? .max < orders.place(of: $1) ?? .max }
    }
    guard versions.successors(of: version).contains(Int32(transaction)) else { return nil }
    // The write that follows its read.
    let read = isInitial ? nil : accesses.firstIndex { $0.version == version }
    return accesses[(read ?? accesses.startIndex)...].first(where: isOverwriting)?.version
  }

  /// By the writer of the newer version: the orders that only a model implies, those of weaker models first.
  private func assumedOrders(writtenBy writers: Set<Int>) -> [Int?: [AssumedOrder]] {
    let orders = versions.assumed.filter { index.committedWriter(of: $0.newer).map(writers.contains) == true }
    return Dictionary(grouping: orders) { index.committedWriter(of: $0.newer) }
  }

  private func assumedEdge(
    _ relation: DependencyGraph.Relations, _ a: Int, _ b: Int, _ orders: [AssumedOrder]
  ) -> Edge {
    let order = orders.first { order in
      if order.basis == .rereads { return relation == .rw && order.witnesses.first == a }
      return relation == .ww
        ? index.committedWriter(of: order.older) == a : index.readers(of: order.older).contains(Int32(a))
    }
    guard let order else { preconditionFailure("every dependency has a reason") }
    let (older, newer) = (order.older, order.newer)
    return Edge(
      source: a, target: b,
      reason: relation == .ww ? .ww(older, next: newer, order) : .rw(older, next: newer, order))
  }
}

// MARK: - Chains

extension TransactionExplainer {
  /// The edges of a cycle, with each chain of appends to one key, of a process or of time as one edge.
  ///
  /// The cycle keeps its kind, and the relation of its first edge.
  func edges(of cycle: DependencyCycle) -> [Edge] {
    let keepsApart = cycle.kind == .gNonadjacentItem
    var edges = edges(cycle.steps, to: cycle.steps[0].transaction).compactMap(\.self)
    while true {
      edges = joined(edges, keepsApart: keepsApart, before: edges[0].relation).compactMap(\.self)
      guard let last = edges.last, last.relation != .rw, let first = join(last, edges[0]) else {
        return edges
      }
      edges.removeLast()
      edges[0] = first
    }
  }

  /// A path with each chain as one edge.
  ///
  /// - Parameters:
  ///   - keepsApart: Whether anti-dependencies must not become adjacent.
  ///   - following: The relation of the edge after the path.
  func joined(_ edges: [Edge?], keepsApart: Bool, before following: DependencyGraph.Relations) -> [Edge?] {
    var path: [Edge?] = []
    for (place, var edge) in edges.enumerated() {
      let next = place + 1 < edges.count ? edges[place + 1]?.relation : following
      while case let previous?? = path.last, let last = edge,
        !(keepsApart && previous.relation == .rw && next == .rw), let both = join(previous, last)
      {
        path.removeLast()
        edge = both
      }
      path.append(edge)
    }
    return path
  }

  /// One edge in place of two in a row; nil if the transaction between them is needed.
  ///
  /// A list shows the order of all its elements. The order of a register's versions rests on each of their writers.
  private func join(_ first: Edge, _ second: Edge) -> Edge? {
    guard first.source != second.target else { return nil }
    switch (first.relation, second.relation, index.type) {
    case (.process, .process, _), (.realtime, .realtime, _), (.ww, .ww, .list), (.rw, .ww, .list):
      return edge(first.relation, first.source, second.target)
    case (.ww, .wr, .list): return edge(.wr, first.source, second.target)
    default: return nil
    }
  }
}

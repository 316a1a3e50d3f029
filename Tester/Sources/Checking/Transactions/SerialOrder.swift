/// Looks for an order in which the transactions of a history over registers read what they read, one after the other.
///
/// Such an order proves every model that the dependency graph was made for. To find one, or to know that there is
/// none, may take exponential time. This search takes each transaction as early as possible, in the order of the
/// history, and never goes back. So it finds the order of a store that is serializable by its clients' clock, and may
/// miss others.
struct SerialOrder {
  private let index: TransactionHistory
  private let graph: DependencyGraph
  /// By vertex: the number of edges that lead to it from vertices that were not taken yet.
  private var blockers: [Int]
  /// By key: the version that it has; nil for the initial one.
  private var state: [Int?]
  /// By version: the number of transactions that have yet to read it.
  private var pending: [Int]
  /// By key: the transactions that wait for another version of it, or for the readers of its version.
  private var waiting: [[Int]]
  private var isReady: [Bool]
  /// No transaction before this one is ready.
  private var next = 0
  /// The maximum number of attempts per transaction, on average.
  private static let attempts = 32

  /// The first transaction that the search cannot place; nil if the search finds an order.
  ///
  /// - Complexity: O(edges + accesses) for an order close to that of the history.
  static func firstUnplaced(_ index: TransactionHistory, _ graph: DependencyGraph) -> Int? {
    var search = SerialOrder(index, graph)
    return search.run()
  }

  private init(_ index: TransactionHistory, _ graph: DependencyGraph) {
    (self.index, self.graph) = (index, graph)
    blockers = Array(repeating: 0, count: graph.vertexCount)
    for vertex in 0..<graph.vertexCount {
      for edge in graph.edges(from: vertex) { blockers[edge.target] += 1 }
    }
    state = Array(repeating: nil, count: index.keyCount)
    waiting = Array(repeating: [], count: index.keyCount)
    pending = index.versions.indices.map { index.readers(of: $0).count }
    isReady = Array(repeating: false, count: index.transactions.count)
  }

  private mutating func run() -> Int? {
    for vertex in blockers.indices where blockers[vertex] == 0 { release(vertex) }
    var isTaken = isReady.map { _ in false }
    var attempts = Self.attempts * isReady.count
    while next < isReady.count, attempts > 0 {
      guard isReady[next] else {
        next += 1
        continue
      }
      let transaction = next
      attempts -= 1
      isReady[transaction] = false
      if let key = obstacle(for: transaction) {
        waiting[key].append(transaction)
      } else {
        take(transaction)
        isTaken[transaction] = true
      }
    }
    return isTaken.indices.first { !isTaken[$0] && index.hasTakenEffect($0) }
  }

  /// Makes a vertex without blockers ready, and passes over junctions.
  private mutating func release(_ vertex: Int) {
    var open = [vertex]
    while let vertex = open.popLast() {
      guard graph.isJunction(vertex) else {
        if index.hasTakenEffect(vertex) { makeReady(vertex) }
        continue
      }
      open += unblock(after: vertex)
    }
  }

  private mutating func makeReady(_ transaction: Int) {
    isReady[transaction] = true
    next = min(next, transaction)
  }

  /// The vertices that nothing blocks any more after one was taken.
  private mutating func unblock(after vertex: Int) -> [Int] {
    graph.edges(from: vertex).compactMap { edge in
      blockers[edge.target] -= 1
      return blockers[edge.target] == 0 ? edge.target : nil
    }
  }

  /// A key whose version is not the one that a transaction read, or that others have yet to read before the
  /// transaction may write it; nil if there is none.
  private func obstacle(for transaction: Int) -> Int? {
    let accesses = index.accesses(of: transaction)
    for access in accesses where access.isExternal {
      let key = index.key(of: access.version)
      guard access.isWrite else {
        let version = index.versions[access.version].isInitial ? nil : access.version
        if state[key] != version { return key }
        continue
      }
      let own = accesses.contains { !$0.isWrite && $0.isExternal && index.key(of: $0.version) == key } ? 1 : 0
      if readersLeft(of: key) > own { return key }
    }
    return nil
  }

  private func readersLeft(of key: Int) -> Int {
    if let version = state[key] { return pending[version] }
    return index.initialVersion(of: key).map { pending[$0] } ?? 0
  }

  private mutating func take(_ transaction: Int) {
    for access in index.accesses(of: transaction) where access.isExternal {
      let key = index.key(of: access.version)
      if access.isWrite { state[key] = access.version } else { pending[access.version] -= 1 }
      for other in waiting[key] { makeReady(other) }
      waiting[key] = []
    }
    for vertex in unblock(after: transaction) { release(vertex) }
  }
}

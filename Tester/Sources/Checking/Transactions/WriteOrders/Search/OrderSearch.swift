import EddyHistory

/// Decides whether transactions over registers are serializable, or snapshot-isolated. Both problems are NP-complete.
///
/// It begins with the likeliest order that ``ForcedOrders`` permits, and runs that on a store. The first wrong read gives a
/// clause for a ``ClauseSolver``: the writer in between precedes the one that was read, or follows the reader. The run then
/// goes back to the first transaction that has moved.
struct OrderSearch {
  enum Outcome {
    /// The IDs of the transactions in a legal order, each once for its snapshot and once for its commit.
    case legal([Int])
    case impossible(Contradiction)
    /// The budget is spent.
    case undecided
  }

  private typealias Access = RegisterTransactions.Access
  private typealias Cell = (writer: Int, version: Int?)

  private let transactions: RegisterTransactions
  private let graph: PrecedenceGraph
  private var forced: ForcedOrders
  private var solver: ClauseSolver
  /// By vertex: its position in the first order. Of two ways to repair a read, the search prefers the one nearer to that.
  private let firstPositions: [Int32]
  private var store: [Cell]
  private var undoLog: [(position: Int, key: Int, old: Cell)] = []
  private var ownWork: Int = 0

  private var work: Int { ownWork + forced.work + solver.work }

  /// - Parameter budget: The number of steps that may still be taken. A step takes a few nanoseconds.
  static func decide(
    _ transactions: RegisterTransactions, by rule: IsolationRule, budget: inout Int
  )
    -> Outcome
  {
    var graph = PrecedenceGraph(transactions, rule)
    // With real time and unique values, the first order is usually so close that inferring edges costs more than it saves.
    let isUnique: Bool = transactions.accesses.allSatisfy { transactions.writers[$0.version].count <= 1 }
    if graph.hasInstants, isUnique {
      let chains: [[Int]] = exchange(&graph.chains, with: [])
      var steps: Int = min(budget, 200 * transactions.accesses.count)
      budget -= steps
      let outcome: Outcome = decide(transactions, in: graph, budget: &steps)
      budget += steps
      guard case .undecided = outcome else { return outcome }
      graph.chains = chains
    }
    return decide(transactions, in: graph, budget: &budget)
  }

  private static func decide(
    _ transactions: RegisterTransactions, in graph: PrecedenceGraph, budget: inout Int
  ) -> Outcome {
    budget -= 16 * transactions.accesses.count
    var forced = ForcedOrders(transactions, graph)
    do {
      let order: [Int32] = try forced.infer(budget: budget)
      var search = OrderSearch(forced, order)
      defer { budget -= search.work }
      return search.run(budget: budget)
    } catch {
      budget -= forced.work
      return .impossible(error)
    }
  }

  private init(_ forced: ForcedOrders, _ order: [Int32]) {
    (self.forced, transactions, graph) = (forced, forced.transactions, forced.graph)
    solver = ClauseSolver(IncrementalOrder(graph, in: order))
    firstPositions = solver.order.positions
    store = transactions.initialVersions.map { (ForcedOrders.nobody, $0) }
  }

  private mutating func run(budget: Int) -> Outcome {
    var position: Int = 0
    while position < graph.vertexCount {
      solver.order.firstMoved = position
      guard let isPossible = execute(at: position) else {
        position += 1
        continue
      }
      guard isPossible else {
        return .impossible(
          Contradiction(
            suspects: solver.suspects.compactMap(graph.transaction)
              + [culprit(at: position)].compactMap(\.self), order: transactionOrder))
      }
      guard work < budget else { return .undecided }
      position = solver.order.firstMoved
      while let entry = undoLog.last, entry.position >= position {
        store[entry.key] = undoLog.removeLast().old
      }
    }
    return .legal(
      transactionOrder.flatMap { repeatElement(transactions.all[$0].id, count: graph.hasSnapshots ? 1 : 2) })
  }

  private var transactionOrder: [Int] { solver.order.vertices.compactMap { graph.transaction(at: Int($0)) } }

  private func culprit(at position: Int) -> Int? {
    graph.transaction(at: Int(solver.order.vertices[position]))
  }

  /// Returns nil if the vertex at a position is legal there. Otherwise repairs the order, and returns whether that is possible.
  private mutating func execute(at position: Int) -> Bool? {
    let vertex = Int(solver.order.vertices[position])
    ownWork += 2
    guard let number = graph.transaction(at: vertex) else { return nil }
    let (reads, writes): (Range<Int>, Range<Int>) = (
      transactions.all[number].reads, transactions.all[number].writes
    )
    ownWork += reads.count + writes.count
    for index in reads where vertex == graph.snapshot(number) {
      let read: Access = transactions.accesses[index]
      guard store[read.key].version != read.version else { continue }
      guard transactions.all[number].isAcknowledged else { return nil }
      return repair(read: index, after: store[read.key].writer)
    }
    guard vertex == graph.commit(number) else { return nil }
    for index in writes where graph.hasSnapshots {
      let other: Int = store[transactions.accesses[index].key].writer
      if precedes(graph.snapshot(number), commitOf: other) { return separate(other, number) }
    }
    for index in writes {
      let write: Access = transactions.accesses[index]
      undoLog.append((position, write.key, store[write.key]))
      store[write.key] = (number, write.version)
    }
    return nil
  }

  private func position(ofCommit writer: Int) -> Int {
    writer == ForcedOrders.nobody ? -1 : solver.order.position(graph.commit(writer))
  }

  private func precedes(_ vertex: Int, commitOf writer: Int) -> Bool {
    solver.order.position(vertex) < position(ofCommit: writer)
  }

  private func firstDistance(from earlier: Int, to later: Int) -> Int32 {
    firstPositions[later] - firstPositions[earlier]
  }

  /// - Parameter intruder: The transaction whose write the read would see.
  private mutating func repair(read first: Int, after intruder: Int) -> Bool {
    // False literals, any of which would excuse the read.
    var (index, otherwise): (Int, [Literal]) = (first, [])
    while true {
      let writer: Int
      if let source = forced.sources[index] {
        writer = Int(source)
      } else {
        let writers: [Int] = likeliestSources(of: index, after: intruder)
        let choices: [Literal] = writers.map { solver.literal(read: index, saw: $0) }
        guard let chosen = choices.firstIndex(where: { solver.value(of: $0) == true }) else {
          return solver.satisfy(choices + otherwise)
        }
        writer = writers[chosen]
        otherwise.append(choices[chosen].negated)
      }
      let snapshot: Int = graph.snapshot(transactions.accesses[index].transaction)
      if precedes(snapshot, commitOf: writer) {
        return solver.satisfy([solver.literal(graph.commit(writer), before: snapshot)] + otherwise)
      }
      guard position(ofCommit: intruder) < position(ofCommit: writer) else {
        return move(intruder, fromBetween: writer, and: snapshot, unless: otherwise)
      }
      // The writer is a compare-and-set that has not found its value.
      index = transactions.all[writer].reads.lowerBound
      ownWork += 64
    }
  }

  private mutating func likeliestSources(of index: Int, after intruder: Int) -> [Int] {
    let snapshot: Int = solver.order.position(graph.snapshot(transactions.accesses[index].transaction))
    let sources: [(writer: Int, distance: Int)] = forced.possibleSources(of: transactions.accesses[index]).map
    {
      let commit: Int = position(ofCommit: $0)
      return ($0, commit > snapshot ? commit - snapshot : position(ofCommit: intruder) - commit)
    }
    return sources.sorted { $0.distance < $1.distance }.map(\.writer)
  }

  private mutating func move(
    _ intruder: Int, fromBetween source: Int, and snapshot: Int, unless otherwise: [Literal]
  ) -> Bool {
    let commit: Int = graph.commit(intruder)
    var ways: [Literal] = [solver.literal(snapshot, before: commit)]
    if source != ForcedOrders.nobody {
      let isNearSource: Bool =
        firstDistance(from: graph.snapshot(source), to: commit) < firstDistance(from: commit, to: snapshot)
      ways.insert(solver.literal(commit, before: graph.snapshot(source)), at: isNearSource ? 0 : 1)
    }
    return solver.satisfy(ways + otherwise)
  }

  /// Two writers of a key overlap.
  private mutating func separate(_ one: Int, _ other: Int) -> Bool {
    let ways: [Literal] = [
      solver.literal(graph.commit(one), before: graph.snapshot(other)),
      solver.literal(graph.commit(other), before: graph.snapshot(one)),
    ]
    return solver.satisfy(
      firstDistance(from: graph.commit(one), to: graph.commit(other)) > 0 ? ways : ways.reversed())
  }
}

/// Snapshot isolation or serializability, with an order of clients or of time.
struct IsolationRule: Hashable {
  let hasSnapshots: Bool
  let order: CycleOrder
}

/// The events of some transactions, and which must precede which others.
///
/// For serializability a transaction is one vertex. For snapshot isolation it has one for its snapshot and a later one for
/// its commit. Further vertices stand for instants, so that real time needs only a linear number of edges.
struct PrecedenceGraph {
  /// Lists of transactions in which each precedes the next. A transaction is in at most one.
  var chains: [[Int]] = []
  var predecessors: [[Int32]]
  let transactionCount: Int
  private let shift: Int

  var vertexCount: Int { predecessors.count }
  var hasSnapshots: Bool { shift == 1 }
  var hasInstants: Bool { vertexCount > transactionCount << shift }

  init(_ transactions: RegisterTransactions, _ rule: IsolationRule) {
    (transactionCount, shift) = (transactions.all.count, rule.hasSnapshots ? 1 : 0)
    predecessors = Array(repeating: [], count: transactionCount << shift)
    for transaction in 0..<transactionCount where hasSnapshots {
      link(snapshot(transaction), to: commit(transaction))
    }
    if rule.order >= .process { linkClients(transactions.all) }
    if rule.order == .realtime, transactions.all.contains(where: { $0.invocation >= 0 }) {
      linkInstants(transactions.all)
    }
  }

  func snapshot(_ transaction: Int) -> Int { transaction &<< shift }
  func commit(_ transaction: Int) -> Int { transaction &<< shift | shift }

  /// Nil for an instant.
  func transaction(at vertex: Int) -> Int? { vertex &>> shift < transactionCount ? vertex &>> shift : nil }

  mutating func link(_ source: Int, to target: Int) { predecessors[target].append(Int32(source)) }

  private mutating func linkClients(_ all: [RegisterTransactions.Transaction]) {
    var chainOfClient: [Int: Int] = [:]
    for (number, transaction) in all.enumerated() {
      if let previous = chainOfClient[transaction.client].flatMap({ chains[$0].last }) {
        link(commit(previous), to: snapshot(number))
      }
      guard transaction.isAcknowledged else { continue }
      let chain: Int = chainOfClient[transaction.client] ?? chains.count
      if chain == chains.count { chains.append([]) }
      chainOfClient[transaction.client] = chain
      chains[chain].append(number)
    }
  }

  /// Also replaces the chains, because a client that times out is replaced by a new one. Time needs only as many chains as
  /// there are concurrent transactions.
  private mutating func linkInstants(_ all: [RegisterTransactions.Transaction]) {
    chains = []
    var chainOf: [Int?] = Array(repeating: nil, count: all.count)
    var (idle, completed, instant): ([Int], Int, Int?) = ([], 0, nil)
    let invoked: [Int] = all.indices.filter { all[$0].invocation >= 0 }
    for number in invoked.sorted(by: { all[$0].invocation < all[$1].invocation }) {
      var ended: [Int32] = []
      while all[completed].completion < all[number].invocation {
        if all[completed].isAcknowledged { ended.append(Int32(commit(completed))) }
        if let chain = chainOf[completed] { idle.append(chain) }
        completed += 1
      }
      if !ended.isEmpty {
        if let instant { ended.append(Int32(instant)) }
        instant = vertexCount
        predecessors.append(ended)
      }
      if let instant { link(instant, to: snapshot(number)) }
      guard all[number].isAcknowledged else { continue }
      let chain: Int = idle.popLast() ?? chains.count
      if chain == chains.count { chains.append([]) }
      chains[chain].append(number)
      chainOf[number] = chain
    }
  }

  /// The vertices in the order of their numbers, except that predecessors are moved ahead. Throws if there is a cycle.
  func sorted() throws(Contradiction) -> [Int32] {
    let (unvisited, done): (Int32, Int32) = (-1, .max)
    // The number of predecessors that have been visited.
    var progress: [Int32] = Array(repeating: unvisited, count: vertexCount)
    var (order, path): ([Int32], [Int]) = ([], [])
    order.reserveCapacity(vertexCount)
    for root in 0..<vertexCount where progress[root] == unvisited {
      path.append(root)
      progress[root] = 0
      while let vertex = path.last {
        guard progress[vertex] < predecessors[vertex].count else {
          progress[vertex] = done
          order.append(Int32(path.removeLast()))
          continue
        }
        let earlier = Int(predecessors[vertex][Int(progress[vertex])])
        progress[vertex] += 1
        if progress[earlier] == unvisited {
          progress[earlier] = 0
          path.append(earlier)
        } else if progress[earlier] != done {
          throw Contradiction(suspects: path.drop { $0 != earlier }.compactMap(transaction))
        }
      }
    }
    return order
  }
}

/// Some transactions have no legal order.
struct Contradiction: Error {
  /// Those in which the search has met it, the latest last.
  var suspects: [Int]
  /// All transactions in the last order that the search has had; empty if it has had none.
  var order: [Int] = []
}

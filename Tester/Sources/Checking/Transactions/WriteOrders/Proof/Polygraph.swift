import EddyHistory

/// The dependencies among some transactions over registers, with the orders of writes that no read shows.
///
/// If two transactions wrote a key, one of them wrote first. Then that transaction, and everyone who read its value,
/// precedes the other transaction (Papadimitriou, "The serializability of concurrent database updates", 1979).
///
/// For serializability a transaction is one vertex. For snapshot isolation it has a vertex for its snapshot and a later
/// vertex for its commit. An anti-dependency leads from a snapshot to a commit, and every other dependency from a commit
/// to a snapshot. In both cases, the history is legal if the writes have an order without a cycle.
struct Polygraph {
  enum Reason {
    /// From a transaction's snapshot to its commit.
    case within
    case read(version: Int)
    /// The source read the initial state of a key that the target wrote.
    case initial(version: Int, overwrittenBy: Int)
    case process, realtime
    /// The source wrote the older version of an order, or read it.
    case overwrite(Order)
    case missed(Order)
  }

  /// Two versions of a key, as indices of ``Polygraph/writes``.
  struct Order: Hashable {
    let older, newer: Int

    var reversed: Order { Order(older: newer, newer: older) }
  }

  struct Edge {
    let source, target: Int
    let reason: Reason
  }

  struct Write {
    let version: Int
    /// Indices of ``Polygraph/transactions``.
    let writer: Int
    var readers: [Int] = []
  }

  let transactions: [Int]
  let hasSnapshots: Bool
  private(set) var writes: [Write] = []
  /// The dependencies that hold in every order of the writes.
  private(set) var edges: [Edge] = []
  /// Each pair of writes to a key whose order matters.
  private(set) var choices: [Order] = []

  var vertexCount: Int { hasSnapshots ? 2 * transactions.count : transactions.count }

  /// - Parameter transactions: Transactions that took effect, ascending. Leaving out others only removes constraints.
  init(
    _ transactions: [Int], of index: TransactionHistory, _ history: History, order: CycleOrder,
    hasSnapshots: Bool
  ) {
    self.transactions = transactions
    self.hasSnapshots = hasSnapshots
    var writesOfKey: [Int: [Int]] = [:]
    var writeOfVersion: [Int: Int] = [:]
    for (member, id) in transactions.enumerated() {
      if hasSnapshots {
        edges.append(Edge(source: snapshot(member), target: commit(member), reason: .within))
      }
      for access in index.accesses(of: id) where access.isWrite && access.isExternal {
        guard index.versions[access.version].writer == id else { continue }
        let key = index.key(of: access.version)
        writeOfVersion[access.version] = writes.count
        choices += writesOfKey[key, default: []].map { Order(older: $0, newer: writes.count) }
        writesOfKey[key, default: []].append(writes.count)
        writes.append(Write(version: access.version, writer: member))
      }
    }
    for (member, id) in transactions.enumerated() {
      for access in index.accesses(of: id) where !access.isWrite && access.isExternal {
        let version = index.versions[access.version]
        if let write = writeOfVersion[access.version] {
          writes[write].readers.append(member)
          link(writes[write].writer, member, .read(version: access.version))
        } else if version.isInitial, !version.isAmbiguous {
          for write in writesOfKey[version.key, default: []].map({ writes[$0] }) where write.writer != member
          {
            let reason = Reason.initial(version: access.version, overwrittenBy: write.version)
            edges.append(Edge(source: snapshot(member), target: commit(write.writer), reason: reason))
          }
        }
      }
    }
    if order == .process { linkProcesses(index, history) }
    if order == .realtime { linkRealtime(index) }
    // In a serial order, writes that nobody read can be wherever the other dependencies put them.
    if !hasSnapshots {
      choices.removeAll { [writes] in writes[$0.older].readers.isEmpty && writes[$0.newer].readers.isEmpty }
    }
  }

  private func snapshot(_ member: Int) -> Int { hasSnapshots ? 2 * member : member }
  private func commit(_ member: Int) -> Int { hasSnapshots ? 2 * member + 1 : member }

  func transaction(at vertex: Int) -> Int { transactions[hasSnapshots ? vertex / 2 : vertex] }

  /// The first dependency that follows from an order of two writes and satisfies a condition; nil if there is none.
  func firstEdge(of order: Order, where isSought: (Edge) -> Bool) -> Edge? {
    let (first, second) = (writes[order.older].writer, writes[order.newer].writer)
    for reader in writes[order.older].readers where reader != second {
      let edge = Edge(source: snapshot(reader), target: commit(second), reason: .missed(order))
      if isSought(edge) { return edge }
    }
    let edge = Edge(source: commit(first), target: snapshot(second), reason: .overwrite(order))
    return isSought(edge) ? edge : nil
  }

  private mutating func link(_ first: Int, _ second: Int, _ reason: Reason) {
    edges.append(Edge(source: commit(first), target: snapshot(second), reason: reason))
  }

  private mutating func linkProcesses(_ index: TransactionHistory, _ history: History) {
    var latest: [Operation.Process: Int] = [:]
    for (member, id) in transactions.enumerated() {
      let process = history.process(of: Int(index.transactions[id].operation))
      if let previous = latest[process] { link(previous, member, .process) }
      if index.transactions[id].status == .committed { latest[process] = member }
    }
  }

  /// Links each transaction to the transactions that completed before it began, except where another lies in between.
  private mutating func linkRealtime(_ index: TransactionHistory) {
    let all = transactions.map { index.transactions[$0] }
    for (member, later) in all.enumerated() {
      var latestInvocation: Int32 = -1
      for earlier in (0..<all.partitioningIndex { $0.operation >= later.invocation }).reversed()
      where all[earlier].status == .committed {
        guard all[earlier].operation > latestInvocation else { break }
        link(earlier, member, .realtime)
        latestInvocation = max(latestInvocation, all[earlier].invocation)
      }
    }
  }
}

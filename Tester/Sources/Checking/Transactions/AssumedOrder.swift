import EddyHistory

// Orders of a register's versions that a model implies, where the reads and writes leave them open.

extension TransactionHistory {
  /// The orders that follow if a transaction that sees a write of another one reads nothing older than the other's
  /// writes.
  ///
  /// For read-atomic this decides exactly: a history satisfies it if these orders, the read dependencies and the
  /// writes that follow reads have no cycle (Biswas and Enea, "On the complexity of checking transactional
  /// consistency", 2019).
  func ordersOfVisibility(includesEarlierReads: Bool) -> [AssumedOrder] {
    var orders: [AssumedOrder] = []
    forEachPartialView { view in
      guard view.isLater || includesEarlierReads, committedWriter(of: view.read) != nil else { return }
      orders.append(
        AssumedOrder(
          older: view.written, newer: view.read, basis: view.isLater ? .laterReads : .allReads,
          witnesses: (view.reader, view.writer)))
    }
    return orders
  }

  /// Whether the write of the supposedly newer version completed before that of the older one began.
  func contradictsTime(_ order: AssumedOrder) -> Bool {
    guard order.basis != .rereads, let older = committedWriter(of: order.older),
      let newer = committedWriter(of: order.newer), transactions[newer].status == .committed
    else { return false }
    return transactions[newer].operation < transactions[older].invocation
  }

  /// Two versions of a key that one transaction read, of others each.
  ///
  /// Nobody need know which is older: the transaction saw the writer of one and missed that of the other.
  func ordersOfRereads() -> [AssumedOrder] {
    var orders: [AssumedOrder] = []
    var lastReads: TransactionNotes<Int> = TransactionNotes()
    for (id, transaction) in transactions.enumerated() where transaction.status == .committed {
      for read in accesses(of: id) where !read.isWrite && read.isExternal {
        guard let earlier: Int = exchange(&lastReads[key(of: read.version), in: id], with: read.version),
          let writer = committedWriter(of: earlier), let other = committedWriter(of: read.version),
          writer != other
        else { continue }
        orders.append(
          AssumedOrder(older: earlier, newer: read.version, basis: .rereads, witnesses: (id, id)))
      }
    }
    return orders
  }

  /// Versions are accessed in their order by the transactions of a process, or by those that follow each other in
  /// time. This is what Elle assumes with `sequential-keys?` and `linearizable-keys?`.
  ///
  /// - Complexity: O(n log n) in the accesses of a key, if few of them are concurrent.
  func ordersOfTime(_ order: CycleOrder, _ history: History) -> [AssumedOrder] {
    var orders = OrdersOfTime(index: self)
    switch order {
    case .data: break
    case .process: orders.followProcesses(history)
    case .realtime: orders.followTime()
    }
    return orders.all
  }
}

/// Collects the orders of versions that follow from the order of transactions.
private struct OrdersOfTime {
  /// A transaction's access to a key: the first and the last version that other transactions can see or have written.
  private struct KeyAccess {
    var key: Int
    var transaction: Int
    /// The version read, or else the one written.
    var first: Int
    /// The version written, or else the one read.
    var last: Int
  }

  private struct Session: Hashable {
    var process: Operation.Process
    var key: Int
  }

  private let index: TransactionHistory
  private var accesses: [KeyAccess] = []
  private var pairs: Set<SIMD2<Int32>> = []
  private(set) var all: [AssumedOrder] = []

  init(index: TransactionHistory) {
    self.index = index
    var (firstReads, writes): (TransactionNotes<Int>, TransactionNotes<Int>) = (.init(), .init())
    for id in index.transactions.indices where index.hasTakenEffect(id) {
      let own = index.accesses(of: id).lazy.filter(\.isExternal)
      for access in own {
        let key: Int = index.key(of: access.version)
        if access.isWrite { writes[key, in: id] = access.version }
        if !access.isWrite, firstReads[key, in: id] == nil { firstReads[key, in: id] = access.version }
      }
      for access in own {
        let key: Int = index.key(of: access.version)
        // One for each key, at its first read if there is one.
        guard firstReads[key, in: id] ?? access.version == access.version else { continue }
        accesses.append(
          KeyAccess(
            key: key, transaction: id, first: access.version, last: writes[key, in: id] ?? access.version))
      }
    }
  }

  /// The transactions are in the order of their completions, so those of a process are in its order.
  mutating func followProcesses(_ history: History) {
    var latest: [Session: KeyAccess] = [:]
    for access in accesses {
      let transaction = index.transactions[access.transaction]
      let session = Session(process: history.process(of: Int(transaction.operation)), key: access.key)
      if let previous = latest[session] { note(previous, access, .process) }
      latest[session] = transaction.status == .committed ? access : nil
    }
  }

  mutating func followTime() {
    let groups = Groups(count: index.keyCount, accesses.enumerated().map { ($1.key, $0) })
    for key in 0..<index.keyCount {
      let sorted = groups[key].map { accesses[Int($0)] }.sorted { invocation($0) < invocation($1) }
      // From each access on: the earliest completion. Accesses after it follow by way of the one that completed.
      var earliest = Array(repeating: Int32.max, count: sorted.count + 1)
      for place in sorted.indices.reversed() {
        earliest[place] = min(earliest[place + 1], completion(sorted[place]))
      }
      for access in sorted where completion(access) < .max {
        let next = sorted.partitioningIndex { invocation($0) > completion(access) }
        for later in sorted[next...].prefix(while: { invocation($0) < earliest[next] }) {
          note(access, later, .realtime)
        }
      }
    }
  }

  private func invocation(_ access: KeyAccess) -> Int32 { index.transactions[access.transaction].invocation }

  /// The index of the completion; `max` if nobody knows when the transaction took effect.
  private func completion(_ access: KeyAccess) -> Int32 {
    let transaction = index.transactions[access.transaction]
    return transaction.status == .committed ? transaction.operation : .max
  }

  private mutating func note(_ first: KeyAccess, _ second: KeyAccess, _ basis: OrderBasis) {
    let (older, newer) = (first.last, second.first)
    // The initial version precedes all others in any case.
    guard older != newer, index.committedWriter(of: older) != nil, index.committedWriter(of: newer) != nil,
      !index.versions[older].isIntermediate, !index.versions[newer].isIntermediate,
      pairs.insert(SIMD2(Int32(older), Int32(newer))).inserted
    else { return }
    all.append(
      AssumedOrder(
        older: older, newer: newer, basis: basis, witnesses: (first.transaction, second.transaction)))
  }
}

/// The reason why one version of a key counts as older than another.
///
/// Reads of lists show the order of their versions. Of registers it is known only where a transaction reads a
/// version and then writes the next. For all others, a model that promises more is taken at its word: if the order
/// that it implies leads to a cycle, then the history violates the model.
struct OrderBasis: OptionSet, Hashable {
  let rawValue: UInt8

  /// The reads and writes themselves.
  static let data = OrderBasis(rawValue: 1)
  /// Once a transaction has seen a write of another one, it reads nothing older than the other's writes.
  static let laterReads = OrderBasis(rawValue: 1 << 1)
  /// The same for all reads of the transaction.
  static let allReads = OrderBasis(rawValue: 1 << 2)
  /// A process accesses the versions of a key in their order.
  static let process = OrderBasis(rawValue: 1 << 3)
  /// Transactions that follow each other in time access the versions of a key in their order.
  static let realtime = OrderBasis(rawValue: 1 << 4)
  /// One transaction read both. Whichever is older, it precedes the writer of the other.
  static let rereads = OrderBasis(rawValue: 1 << 5)
}

/// Two versions of a register whose order a model implies.
struct AssumedOrder {
  var older: Int
  var newer: Int
  var basis: OrderBasis
  /// The transactions that imply it: the one that saw both, or the two that accessed the versions one after the
  /// other.
  var witnesses: (first: Int, second: Int)

  /// The transaction that saw the writer of the older version and read the newer one; nil for other bases.
  var reader: Int? { basis == .laterReads || basis == .allReads ? witnesses.first : nil }
}

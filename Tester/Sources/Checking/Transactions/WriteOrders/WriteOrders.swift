import EddyHistory

/// Decides whether the writes to registers have an order that snapshot isolation or serializability allows.
///
/// The search for cycles knows the order of two writes only if one transaction, or the order of time, shows it. This check
/// finds the anomalies that need more, and the orders that prove that there are none.
struct WriteOrders {
  enum Verdict {
    case satisfied
    /// These transactions alone violate the rule.
    case violated(by: RegisterTransactions)
    case undecided
  }

  private let index: TransactionHistory
  private let history: History
  let transactions: RegisterTransactions

  private var budget: Int { transactions.budget }

  /// Nil if a transaction contradicts itself, which only some models forbid.
  init?(_ index: TransactionHistory, _ history: History) {
    guard let transactions = RegisterTransactions(index, history) else { return nil }
    (self.index, self.history, self.transactions) = (index, history, transactions)
  }

  /// Stricter orders are tried first. Most stores keep them, and they leave far less to search.
  func check(_ rule: IsolationRule) -> Verdict {
    let hasTimes: Bool = transactions.all.contains { $0.invocation >= 0 }
    for order in [CycleOrder.realtime, .process, .data]
    where order == rule.order || order > rule.order && (order != .realtime || hasTimes) {
      let stricter = IsolationRule(hasSnapshots: rule.hasSnapshots, order: order)
      var steps: Int = order == rule.order ? budget : budget / 2
      switch OrderSearch.decide(transactions, by: stricter, budget: &steps) {
      case .legal(let witness):
        if index.isExplained(by: witness, under: rule, history) { return .satisfied }
      case .impossible(let contradiction) where order == rule.order:
        return .violated(
          by: ViolationCore(of: transactions, contradiction, by: rule, budget: budget).transactions)
      case .impossible(let contradiction) where order == .process:
        // The order of clients may have led to a violation that does not need it.
        let core = ViolationCore(of: transactions, contradiction, by: stricter, budget: steps).transactions
        guard case .impossible(let own) = OrderSearch.decide(core, by: rule, budget: &steps) else { continue }
        return .violated(by: ViolationCore(of: core, own, by: rule, budget: budget).transactions)
      case .impossible, .undecided: continue
      }
    }
    return .undecided
  }
}

extension IsolationRule {
  /// The weakest anomaly that the rule forbids.
  var anomaly: TransactionAnomaly { .cycle(hasSnapshots ? .gNonadjacentItem : .g2Item, order) }

  /// The weakest rule that implies a model.
  init(implying model: ConsistencyModel) {
    self.init(hasSnapshots: model.isImplied(by: .strongSnapshotIsolation), order: model.order)
  }
}

extension RegisterTransactions {
  /// Keys and versions keep their numbers. Nil if a read contradicts an earlier access of its transaction.
  fileprivate init?(_ index: TransactionHistory, _ history: History) {
    self.init()
    var isRead: [Bool] = Array(repeating: false, count: index.versions.count)
    for id in index.transactions.indices {
      for access in index.accesses(of: id) where !access.isWrite { isRead[access.version] = true }
    }
    var clients: [Operation.Process: Int] = [:]
    // By key: its last access.
    var latest: [(transaction: Int, version: Int)] = Array(repeating: (-1, 0), count: index.keyCount)
    var (reads, writes): ([Step], [Step]) = ([], [])
    for (id, transaction) in index.transactions.enumerated() where transaction.status != .aborted {
      reads.removeAll(keepingCapacity: true)
      writes.removeAll(keepingCapacity: true)
      for access in index.accesses(of: id) {
        let key: Int = index.key(of: access.version)
        if access.isWrite {
          if access.isExternal { writes.append((key, access.version)) }
        } else if latest[key].transaction != id {
          reads.append((key, access.version))
        } else if latest[key].version != access.version {
          return nil
        }
        latest[key] = (id, access.version)
      }
      let isAcknowledged: Bool = transaction.status == .committed
      guard isAcknowledged || writes.contains(where: { isRead[$0.version] }) else { continue }
      let process: Operation.Process = history.process(of: Int(transaction.operation))
      let client: Int = clients[process] ?? clients.count
      clients[process] = client
      append(
        Transaction(
          id: id, client: client, invocation: Int(transaction.invocation),
          completion: Int(transaction.operation),
          isAcknowledged: isAcknowledged), reads: reads, writes: writes)
    }
    complete(
      initialVersions: (0..<index.keyCount).map(index.initialVersion), versionCount: index.versions.count)
  }
}

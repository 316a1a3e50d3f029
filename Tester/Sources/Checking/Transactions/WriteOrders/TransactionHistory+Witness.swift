import EddyHistory

// Checks the order that a search has found. It shares no code with the search, so that a mistake there cannot make a
// history valid.

extension TransactionHistory {
  /// Whether a store of registers gives the history's replies if it runs transactions in an order.
  ///
  /// - Parameter order: Each transaction that commits, first where it takes its snapshot, and then where it commits.
  func isExplained(by order: [Int], under rule: IsolationRule, _ history: History) -> Bool {
    var spans: [(start: Int, end: Int)] = Array(repeating: (-1, -1), count: transactions.count)
    var store: [(value: Int?, time: Int)] = Array(repeating: (nil, -1), count: keyCount)
    // By key: the last write of a transaction that is taking its snapshot.
    var drafts: [(value: Int?, transaction: Int)] = Array(repeating: (nil, -1), count: keyCount)
    for (time, id) in order.enumerated() {
      guard spans[id].end < 0, transactions[id].status != .aborted else { return false }
      guard spans[id].start >= 0 else {
        spans[id].start = time
        for access in accesses(of: id) {
          let (key, value): (Int, Int?) = (key(of: access.version), versions[access.version].value)
          if access.isWrite { drafts[key] = (value, id) }
          guard value == (drafts[key].transaction == id ? drafts[key].value : store[key].value) else {
            return false
          }
        }
        continue
      }
      spans[id].end = time
      guard rule.hasSnapshots || spans[id].start == time - 1 else { return false }
      for access in accesses(of: id) where access.isWrite {
        let key: Int = key(of: access.version)
        // The first committer wins.
        guard store[key].time < spans[id].start || store[key].time == time else { return false }
        store[key] = (versions[access.version].value, time)
      }
    }
    let isComplete: Bool = zip(transactions, spans).allSatisfy {
      $1.end >= 0 || $1.start < 0 && $0.status != .committed
    }
    return isComplete && (rule.order < .process || followsClients(spans, history))
      && (rule.order < .realtime || followsTime(order, spans))
  }

  private func followsClients(_ spans: [(start: Int, end: Int)], _ history: History) -> Bool {
    var ends: [Operation.Process: Int] = [:]
    for (transaction, span) in zip(transactions, spans) where span.start >= 0 {
      let client: Operation.Process = history.process(of: Int(transaction.operation))
      guard ends[client] ?? -1 < span.start else { return false }
      if transaction.status == .committed { ends[client] = span.end }
    }
    return true
  }

  /// No transaction may commit after the snapshot of one that was invoked after its acknowledgment.
  private func followsTime(_ order: [Int], _ spans: [(start: Int, end: Int)]) -> Bool {
    var latestInvocation: Int32 = -1
    for (time, id) in order.enumerated() {
      let transaction: Transaction = transactions[id]
      if time == spans[id].start {
        latestInvocation = max(latestInvocation, transaction.invocation)
      } else if transaction.status == .committed, transaction.operation < latestInvocation {
        return false
      }
    }
    return true
  }
}

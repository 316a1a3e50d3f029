import EddyHistory
import EddyTiming
import EddyVerdicts
import EddyWire

/// Makes anomalies with explanations from the findings on transactions.
struct TransactionExplainer {
  let history: History
  let index: TransactionHistory
  let versions: VersionOrder
  /// The longest lists; nil for registers.
  let orders: ListOrders?

  init(_ history: History, _ index: TransactionHistory, _ versions: VersionOrder, _ orders: ListOrders?) {
    self.history = history
    self.index = index
    self.versions = versions
    self.orders = orders
  }
}

// MARK: - Names

extension TransactionExplainer {
  func operation(_ transaction: Int) -> Operation { history[entry(of: transaction)] }

  /// The index of a transaction's completion in the history, or of its invocation if it has none.
  func entry(of transaction: Int) -> Int { Int(index.transactions[transaction].operation) }

  /// The verb for a write, in the past tense.
  var wrote: String { index.type == .list ? "appended" : "wrote" }

  /// The noun for a write.
  var write: String { index.type == .list ? "append" : "write" }

  func keyName(_ key: Int) -> String { "key \(index.reader.keys.values[key].excerpt)" }

  func key(_ version: Int) -> String { keyName(index.key(of: version)) }

  func value(_ version: Int) -> String {
    index.versions[version].value.map { index.reader.values.values[$0].excerpt } ?? "null"
  }

  /// A list of elements. A long one shows its end and the elements that matter.
  func list(_ elements: [Int], showing shown: [Int]) -> String {
    let values = index.reader.values.values
    let shown = shown.map { values[$0] }
    return elements.map { values[$0] }.abridged(showing: shown.contains)
  }
}

// MARK: - Replies

extension TransactionExplainer {
  /// The completions whose micro-operations are not those requested.
  func explain(altered: [Int]) -> [Anomaly] {
    Anomaly.group(
      "altered", .fabricated, altered,
      "\(altered.count.grouped) replies contain a different transaction from the one requested.",
      explain: explainAltered
    ).map(\.beyondMaelstrom)
  }

  private func explainAltered(_ completion: Int) -> Anomaly.Example {
    let completed = history[completion]
    let requested = history.invocation(of: completed)
    return Anomaly.Example(
      "The reply to \(requested?.phrase ?? "a transaction") \(completed.whereAndWhen) was "
        + "\(completed.phrase), which is a different transaction.",
      operations: [completion])
  }

  /// The completions with something other than a list in the place of one, and those of malformed replies.
  func explain(malformed: [Int]) -> [Anomaly] {
    let rejected = history.entries { $0.isClient && $0.hasError }.filter(\.isReplyMalformed).map(\.index)
    return Anomaly.group(
      "malformed-reply", .malformed, (malformed + rejected).sorted(),
      "\((malformed.count + rejected.count).grouped) replies are not valid list-append transactions.",
      explain: explainMalformed)
  }

  private func explainMalformed(_ completion: Int) -> Anomaly.Example {
    let completed = history[completion]
    let requested = history.invocation(of: completed)?.phrase ?? "a transaction"
    let defect =
      completed.kind == .ok
      ? "was \(completed.phrase), in which a read returned something other than a list or null."
      : "was not a valid transaction: \((completed.error?.text ?? "").shortened(to: 200))"
    return Anomaly.Example(
      "The reply to \(requested) \(completed.whereAndWhen) \(defect)", operations: [completion])
  }

  /// Why nothing can be concluded from the versions, in a sentence; nil if something can.
  var reasonForDoubt: String? {
    if let entry = index.unreadable.first {
      let operation = history[entry]
      let count = index.unreadable.count
      let others = count > 1 ? "\((count - 1).counted("other operation")) cannot be parsed either. " : ""
      let function = index.type == .list ? "append" : "w"
      return "cannot parse \(operation.shortValue) \(operation.whereAndWhen) as a transaction. \(others)"
        + "A transaction is an array of [\"r\", key, value] and [\"\(function)\", key, value]."
    }
    return index.type == .list ? index.rewritten.first.map(reason(repeating:)) : nil
  }

  func reason(repeating version: Int) -> String {
    "several transactions \(write) \(value(version)) to \(key(version)), "
      + "so the checker cannot tell which \(write) a read saw. "
      + "Change the workload to write each value to a key only once."
  }
}

import EddyHistory
import EddyVerdicts

extension TransactionExplainer {
  /// The anomaly of transactions that have no order under a rule.
  ///
  /// - Parameter all: The transactions that they are a part of.
  func explain(_ core: RegisterTransactions, of all: RegisterTransactions, violating rule: IsolationRule) -> (
    kind: TransactionAnomaly, anomalies: [Anomaly]
  ) {
    let rules: [IsolationRule] = [
      IsolationRule(hasSnapshots: true, order: .data), IsolationRule(hasSnapshots: true, order: rule.order),
      IsolationRule(hasSnapshots: rule.hasSnapshots, order: .data), rule,
    ].uniqued()
    if let conflict = WriteOrderConflict(among: core.all.map(\.id), rules: rules, index, history) {
      return (conflict.anomaly, explain(conflict))
    }
    let weakest: IsolationRule? = rules.first { (other: IsolationRule) -> Bool in
      var budget: Int = 50_000_000
      guard case .impossible = OrderSearch.decide(core, by: other, budget: &budget) else { return false }
      return true
    }
    let kind: TransactionAnomaly = (weakest ?? rule).anomaly
    let example: Anomaly.Example = list(core, of: all, violating: weakest ?? rule)
    return (
      kind,
      [Anomaly(kind.name, kind.category, count: 1, example.explanation, examples: [example]).beyondMaelstrom]
    )
  }

  /// Names the transactions with their reads and writes, where there is no short list of deductions.
  private func list(_ core: RegisterTransactions, of all: RegisterTransactions, violating rule: IsolationRule)
    -> Anomaly.Example
  {
    let proof = TransactionProof(self)
    let members: Set<Int> = Set(core.all.map(\.id))
    let transactions: [RegisterTransactions.Transaction] = all.all.filter { members.contains($0.id) }
    let reads: [RegisterTransactions.Access] = transactions.flatMap { all.accesses[$0.reads] }.filter {
      all.writers[$0.version].allSatisfy { members.contains(all.all[Int($0)].id) }
    }
    let keys: Set<Int> = Set(reads.map(\.key))
    let shown: ArraySlice<RegisterTransactions.Transaction> = transactions.prefix(24)
    for (place, transaction) in shown.enumerated() {
      let own: [String] =
        reads.filter { all.all[$0.transaction].id == transaction.id }.map {
          "read \(value($0.version)) from \(key($0.version))"
        }
        + all.accesses[transaction.writes].filter { rule.hasSnapshots || keys.contains($0.key) }.map {
          "wrote \(value($0.version)) to \(key($0.version))"
        }
      var step: String = "\(proof.mention(transaction.id)) \(own.enumerated(limit: 12))."
      let earlier: [RegisterTransactions.Transaction] = shown[..<place].filter(\.isAcknowledged)
      if rule.order == .realtime, let last = earlier.last(where: { $0.completion < transaction.invocation }) {
        step += " \(proof.completed(last.id, before: transaction.id))."
      } else if rule.order != .data, let last = earlier.last(where: { $0.client == transaction.client }) {
        step += " \(proof.executed(last.id, before: transaction.id))."
      }
      proof.steps.append(step)
    }
    if case let hidden = transactions.count - shown.count, hidden > 0 {
      proof.steps.append("The violation involves \(hidden.counted("more transaction")).")
    }
    proof.steps.append("No other transaction that may have committed left a value that these reads returned.")
    let claim: String =
      "No order of \(transactions.count == 1 ? "the" : "these \(transactions.count.grouped)") transactions explains their reads."
    return proof.example(claim, wrong: reads.last.map { all.all[$0.transaction].id } ?? transactions[0].id)
  }

  private func explain(_ conflict: WriteOrderConflict) -> [Anomaly] {
    let writer = WriteOrderProof(graph: conflict.graph, proof: TransactionProof(self))
    let shown = conflict.cases.prefix(8)
    for (number, found) in shown.enumerated() {
      writer.add(found, heading: conflict.cases.count == 1 ? nil : "Case \(number + 1)")
    }
    if case let hidden = conflict.cases.count - shown.count, hidden > 0 {
      writer.proof.steps.append("The checker ruled out \(hidden.counted("more case")) in the same way.")
    }
    let wrong = conflict.cases[0].cycle.map { conflict.graph.transaction(at: $0.source) }.max() ?? 0
    let example = writer.proof.example(
      "No read shows the order of some writes directly, but every order of those writes leads to a dependency cycle.",
      wrong: wrong)
    let kind = conflict.anomaly
    return [
      Anomaly(kind.name, kind.category, count: 1, example.explanation, examples: [example]).beyondMaelstrom
    ]
  }
}

/// Writes the steps of a proof that a ``PolygraphSearch`` has found.
private struct WriteOrderProof {
  let graph: Polygraph
  let proof: TransactionProof

  func add(_ found: PolygraphSearch.Case, heading: String?) {
    if let heading {
      let supposed = found.deductions.filter { $0.cycle == nil }.map { words($0.order) }
      proof.steps.append("\(heading): suppose that \(supposed.enumerated(limit: .max)).")
    }
    for deduction in found.deductions {
      guard let cycle = deduction.cycle else { continue }
      let claim = words(deduction.order)
      var reasons = sentences(cycle.dropFirst())
      if case .missed(let reversed) = cycle[0].reason {
        let reader = graph.transaction(at: cycle[0].source)
        reasons.append(
          "\(proof.saw(reader, graph.writes[reversed.older].version)), so that value had not been overwritten yet."
        )
      }
      proof.steps.append("\(claim). Reason: \(reasons.joined(separator: " "))")
    }
    proof.steps.append("That leads to a cycle. " + sentences(found.cycle[...]).joined(separator: " "))
  }

  /// "T1 wrote 1 to key x before T2 wrote 2 to key x".
  private func words(_ order: Polygraph.Order) -> String {
    "\(proof.wrote(graph.writes[order.older].version)) before \(proof.wrote(graph.writes[order.newer].version))"
  }

  private func sentences(_ path: ArraySlice<Polygraph.Edge>) -> [String] {
    // A chain in the order of time needs only its ends.
    var joined: [Polygraph.Edge] = []
    for edge in path {
      switch (joined.last?.reason, edge.reason) {
      case (_, .within): continue
      case (.realtime, .realtime), (.process, .process):
        joined.append(.init(source: joined.removeLast().source, target: edge.target, reason: edge.reason))
      default: joined.append(edge)
      }
    }
    return joined.map { edge in
      let (source, target) = (graph.transaction(at: edge.source), graph.transaction(at: edge.target))
      return "\(proof.name(source)) precedes \(proof.name(target)): \(reason(edge.reason, source, target))."
    }
  }

  private func reason(_ reason: Polygraph.Reason, _ source: Int, _ target: Int) -> String {
    switch reason {
    case .within: ""
    case .read(let version): proof.saw(target, version)
    case .initial(let version, let next):
      "\(proof.read(source, version)), the initial state before \(proof.wrote(next))"
    case .process: proof.executed(source, before: target)
    case .realtime: proof.completed(source, before: target)
    case .overwrite(let order): words(order)
    case .missed(let order):
      "\(proof.read(source, graph.writes[order.older].version)), which \(proof.mention(target)) then overwrote"
    }
  }
}

import EddyHistory
import EddyVerdicts

extension TransactionExplainer {
  /// The anomaly of two writes that cannot have any order, with what speaks against each.
  func explain(_ conflict: UnreadWrites.Conflict) -> [Anomaly] {
    let verb = index.type == .list ? "appended to" : "wrote"
    return Anomaly.group(
      conflict.anomaly.name, [conflict],
      "Two transactions \(verb) \(keyName(conflict.key)), and neither can have been the first."
    ) { explain($0, verb) }.map { $0.remarking(Self.notInMaelstrom) }
  }

  private func explain(_ conflict: UnreadWrites.Conflict, _ verb: String) -> Anomaly.Example {
    let (first, second) = conflict.writers
    var transactions = [first, second]
    for step in conflict.reasons.againstFirst + conflict.reasons.againstSecond
    where !transactions.contains(step.transaction) {
      transactions.append(step.transaction)
    }
    let name = { (transaction: Int) in "T\((transactions.firstIndex(of: transaction) ?? 0) + 1)" }
    let chain = { (steps: [DependencyCycle.Step], end: Int) in
      let reasons = steps.indices.map { place in
        let next = place + 1 < steps.count ? steps[place + 1].transaction : end
        let (a, b) = (name(steps[place].transaction), name(next))
        return "\(a) < \(b), because "
          + reason(steps[place].relation, steps[place].transaction, next, a, b)
      }
      return reasons.joined(separator: "; ")
    }
    let legend = transactions.map { "\(name($0)) is \(self.name($0))" }.joined(separator: "; ")
    return Anomaly.Example(
      "No read shows whether T1 or T2 \(verb) \(keyName(conflict.key)) first, and neither can have done so. Not T1: "
        + "\(chain(conflict.reasons.againstFirst, first)). Not T2: \(chain(conflict.reasons.againstSecond, second)). "
        + "Here \(legend).",
      operations: transactions.map(entry))
  }

  private func reason(
    _ relation: DependencyGraph.Relations, _ first: Int, _ second: Int, _ a: String, _ b: String
  ) -> String {
    relation.isEmpty
      ? "of their writes of another key, which no read shows, the other order is impossible, too"
      : reason(dependency(relation, first, second), a, b)
  }
}

import EddyHistory
import EddyVerdicts

extension TransactionExplainer {
  /// The anomaly of two appends that cannot have any order, with what speaks against each.
  func explain(_ conflict: UnreadWrites.Conflict) -> [Anomaly] {
    let order = conflict.cases[0][conflict.cases[0].count - 2].order
    let proof = TransactionProof(self)
    for writer in [order.first, order.second] { proof.name(writer) }
    for (number, decisions) in conflict.cases.enumerated() {
      let supposed = decisions.filter { $0.steps == nil }.map { words($0.order, proof) }
      if !supposed.isEmpty {
        proof.steps.append("Case \(number + 1): suppose that \(supposed.enumerated(limit: .max)).")
      }
      for (place, decision) in decisions.enumerated() {
        guard let steps = decision.steps else { continue }
        let but = place == decisions.count - 1 ? "But " : ""
        proof.steps.append("\(but)\(words(decision.order, proof)). \(reasons(decision.order, steps, proof))")
      }
    }
    let claim =
      conflict.cases.count == 1
      ? "No read shows whether T1 or T2 appended to \(keyName(order.key)) first, "
        + "but both orders are impossible. "
        + "The second transaction should have seen the first or aborted."
      : "No read shows the order of some appends, but every possible order leads to a contradiction."
    let example = proof.example(claim, wrong: max(order.first, order.second))
    let anomaly = Anomaly(
      conflict.anomaly.name, conflict.anomaly.category, count: 1, example.explanation, examples: [example])
    return [anomaly.beyondMaelstrom]
  }

  /// "T1 precedes T2 in their appends of 3 and 4 to key 1".
  private func words(_ order: UnreadWrites.Order, _ proof: TransactionProof) -> String {
    let elements = [order.first, order.second].compactMap { writer in
      index.accesses(of: writer).first {
        $0.isWrite && index.key(of: $0.version) == order.key && firstReader(of: $0.version) == nil
      }.map { value($0.version) }
    }
    return "\(proof.mention(order.first)) precedes \(proof.mention(order.second)) in their appends of "
      + "\(elements.joined(separator: " and ")) to \(keyName(order.key))"
  }

  /// The edges that lead from the first writer to the second.
  private func reasons(
    _ order: UnreadWrites.Order, _ steps: [DependencyCycle.Step], _ proof: TransactionProof
  ) -> String {
    let path = joined(edges(steps, to: order.second, preferring: order.key), keepsApart: true, before: .ww)
    var decided = steps.indices.filter { steps[$0].relation.isEmpty }[...]
    let sentences = path.map { edge in
      guard let edge else {
        let place = decided.removeFirst()
        let next = place + 1 < steps.count ? steps[place + 1].transaction : order.second
        return "\(proof.name(steps[place].transaction)) precedes \(proof.name(next)), as shown above."
      }
      let heading = path.count == 1 ? "" : "\(proof.name(edge.source)) precedes \(proof.name(edge.target)): "
      return heading + proof.reason(edge).text
    }
    return "Reason: " + sentences.joined(separator: " ")
  }
}

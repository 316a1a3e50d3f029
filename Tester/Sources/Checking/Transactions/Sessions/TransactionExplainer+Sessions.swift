import EddyHistory
import EddyVerdicts

extension TransactionExplainer {
  func explain(_ violations: [SessionCheck.Violation], of guarantee: SessionGuarantee, _ check: SessionCheck)
    -> [Anomaly]
  {
    let kind: TransactionAnomaly = .session(guarantee)
    let summary: String = "In \(violations.count.grouped) cases, a transaction missed \(guarantee.subject)."
    return Anomaly.group(kind.name, kind.category, violations, summary) { explain($0, of: guarantee, check) }
      .map(\.beyondMaelstrom)
  }

  private func explain(
    _ violation: SessionCheck.Violation, of guarantee: SessionGuarantee, _ check: SessionCheck
  )
    -> Anomaly.Example
  {
    let proof = TransactionProof(self)
    func sentences(_ steps: [SessionCheck.Step], to end: Int, preferring key: Int) -> String {
      edges(steps, to: end, preferring: key).compactMap { $0.map { proof.reason($0).text } }.map {
        $0.prefix(1).uppercased() + $0.dropFirst()
      }.joined(
        separator: " ")
    }
    for (place, (view, path)) in violation.enumerated() {
      let key: Int = index.key(of: view.read)
      let write: String = proof.wrote(view.written)
      let reasons: String = sentences(
        check.reasons(for: view, under: guarantee), to: view.reader, preferring: key)
      proof.steps.append(
        "\(write). \(reasons) So \(proof.name(view.reader)) must see \(proof.name(view.writer)).")
      guard let source = index.committedWriter(of: view.read) else {
        proof.steps.append("But \(proof.read(view.reader, view.read)), the initial state.")
        continue
      }
      proof.steps.append(
        "\(proof.saw(view.reader, view.read)). So \(proof.name(view.writer)) precedes \(proof.name(source)).")
      let next: Int = violation[(place + 1) % violation.count].view.writer
      guard !path.isEmpty else { continue }
      let why: String = sentences(path, to: next, preferring: key)
      let but: String = place == violation.count - 1 ? "But " : ""
      proof.steps.append("\(but)\(proof.name(source)) precedes \(proof.name(next)): \(why)")
    }
    let reader: Int = violation[0].view.reader
    let claim: String =
      violation.count == 1
      ? "\(proof.name(reader)) missed \(guarantee.subject)."
      : "In every order of the writes, a transaction missed \(guarantee.subject)."
    return proof.example(claim, wrong: reader)
  }
}

extension SessionGuarantee {
  fileprivate var subject: String {
    switch self {
    case .ownWrites: "an earlier write of its own client"
    case .earlierReads: "a write that its client had already read"
    case .atomicReads: "a write of its own client, or of a transaction that it read from"
    case .causes: "a write that causally precedes it"
    }
  }
}

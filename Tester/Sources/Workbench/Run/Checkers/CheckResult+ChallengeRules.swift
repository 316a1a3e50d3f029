package import EddyCheckers
package import EddyHistory
import EddyWire

extension CheckResult {
  /// The result of a workload's checker, with what `--challenge-rules` requires in addition.
  package func includingChallengeRules(_ history: History, _ options: TestOptions) -> CheckResult {
    guard options.hasChallengeRules, validity != .invalid else { return self }
    var unchecked: [UncheckedRule] = []
    var found: [Anomaly] =
      ProgressRule(options).needsMajority
      ? RequestRules.unservedByCluster(in: history, unchecked: &unchecked)
      : RequestRules.unservedByNodes(in: history, unchecked: &unchecked)
    if let request = EndlessRequest(history) { found.append(request.anomaly(in: history)) }
    switch options.workload {
    case KafkaWorkload.name: found += KafkaListings.missingCommits(in: history, unchecked: &unchecked)
    case LinKVWorkload.name:
      found += RequestRules.wrongErrorsForMissingKeys(in: history)
      found += MajorityRule.anomalies(in: history, nodes: options.nodes, unchecked: &unchecked)
    case TxnRWRegisterWorkload.name:
      found += ReplicationRule.anomalies(in: history, nodeCount: options.nodes.count, unchecked: &unchecked)
    default: break
    }
    guard !found.isEmpty else { return noting(unchecked) }
    let remark = "This check belongs to --challenge-rules, which is stricter than Maelstrom."
    return CheckResult(.invalid, details: details, anomalies: found.map { $0.remarking(remark) })
  }

  private func noting(_ unchecked: [UncheckedRule]) -> CheckResult {
    guard validity == .valid, !unchecked.isEmpty else { return self }
    if let rule = unchecked.first(where: { $0.isRequired }) {
      return CheckResult.unknown("the \(rule.text)", cause: rule.name, details: details)
    }
    var names: Set<String> = []
    var notes: [Diagnostic] = []
    for rule in unchecked where names.insert(rule.name).inserted {
      notes.append(Diagnostic.note(.uncheckedRule, "The \(rule.text)", about: rule.name))
    }
    var result = self
    result.details["unchecked-rules"] = JSONValue(strings: notes.map(\.text))
    if let note { notes.insert(note, at: 0) }
    result.note = notes.combined
    return result
  }
}

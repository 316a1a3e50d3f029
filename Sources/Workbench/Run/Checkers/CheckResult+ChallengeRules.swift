package import EddyCheckers
package import EddyHistory

extension CheckResult {
  /// The result of a workload's checker, with what `--challenge-rules` requires in addition.
  package func includingChallengeRules(_ history: History, _ options: TestOptions) -> CheckResult {
    guard options.hasChallengeRules, validity != .invalid else { return self }
    var found =
      ProgressRule(options).needsMajority
      ? RequestRules.unservedByCluster(in: history) : RequestRules.unservedByNodes(in: history)
    switch options.workload {
    case KafkaWorkload.name: found += KafkaListings.missingCommits(in: history)
    case LinKVWorkload.name:
      found += RequestRules.wrongErrorsForMissingKeys(in: history)
      found += MajorityRule.anomalies(in: history, nodes: options.nodes)
    case TxnRWRegisterWorkload.name:
      found += ReplicationRule.anomalies(in: history, nodeCount: options.nodes.count)
    default: break
    }
    guard !found.isEmpty else { return self }
    let remark = "This check belongs to --challenge-rules, which is stricter than Maelstrom."
    return CheckResult(.invalid, details: details, anomalies: found.map { $0.remarking(remark) })
  }
}

package import EddyHistory
import EddyTiming
package import EddyVerdicts
import EddyWire

/// Checks a run's Raft states: the invariants in every run, and the requirements of `--raft`.
package struct RaftChecker {
  private let trace: RaftTrace
  private let history: History
  private let options: RaftLabOptions
  private let disks: DiskRecord

  /// The times of the trace and the disks must be on the history's clock.
  package init(_ trace: RaftTrace, _ history: History, _ options: RaftLabOptions, disks: DiskRecord) {
    self.trace = trace
    self.history = history
    self.options = options
    self.disks = disks
  }

  /// The results with the verdict on Raft. They are unchanged if no node logs its state and no flag asks for a check.
  ///
  /// - Parameter hasClients: Whether the run was meant to have client operations.
  package func adding(to results: Results, hasClients: Bool) -> Results {
    var results = results
    if let call = trace.usage.serviceCall {
      let finding = RaftFinding(
        "service-used", call, "This test forbids Maelstrom's services (--no-services).",
        question: "The nodes must store and replicate the data themselves.")
      results.raft = CheckResult(.invalid, anomalies: [finding.anomaly(in: trace)])
      return results
    }
    guard !options.isOff, options.isLab || !trace.changes.isEmpty || trace.gap != nil else { return results }
    let coverage = RaftCoverage(trace, options)
    var findings = brokenRule(coverage).map { [$0] } ?? []
    guard !trace.hasServices || options.isLab || coverage.hasVotes else {
      for finding in findings {
        let gap: String =
          "if the services are one Raft group, they broke a rule (\(finding.name)): \(finding.facts[0]) "
          + "To make this a failure, log vote= too. If they are not, pass --raft off to 'eddy simulate'."
        results.evidence.add(
          Evidence.Item(.input, "Raft state lines", count: 0, need: .everyRun, gap: gap, cause: finding.name))
      }
      return results
    }
    var details: JSONObject = ["states": JSONValue(trace.changes.count { $0.state != nil })]
    for item in coverage.gaps { results.evidence.add(item) }
    if options.isLab {
      if history.invocationCount == 0, !hasClients { results.acceptEmptyHistory() }
      // The lab has its own rules for progress under load.
      results.liveness = LivenessChecker().checkRecovery(history)
      let (limits, situations) = (LimitRules(trace, history, options), RaftSituations(trace))
      for (key, value) in limits.statistics { details[key] = value }
      details["situations"] = .object(
        JSONObject(RaftSituations.all.map { ($0.situation.rawValue, JSONValue(situations[$0.situation])) }))
      if coverage.gaps.isEmpty {
        if findings.isEmpty { findings = missedRequirements(limits, results.workload) }
        if findings.isEmpty, trace.isOrdered, options.requires(.replication) {
          let reads = ReadCauses(trace: trace, history: history)
          let names = results.workload.anomalies.map(\.name)
          results = results.mapAnomalies { names.contains($0.name) ? reads.explaining($0) : $0 }
        }
        for item in limits.gaps + situations.evidence(for: options) { results.evidence.add(item) }
      }
    }
    results.raft = CheckResult(
      findings.isEmpty ? .valid : .invalid, details: details, anomalies: findings.map { anomaly(of: $0) })
    results.raft?.note =
      coverage.remark
      ?? (hasClients || !options.isLab
        ? nil : Diagnostic.note(.noClients, "The run had no clients, so only Raft states were checked."))
    return results
  }

  /// A sentence that says that a deposed leader answered an operation of an anomaly; nil if none did.
  package func deposedLeader(in example: Anomaly.Example) -> String? {
    trace.isOrdered && trace.gap == nil && !trace.changes.isEmpty
      ? clients.deposedLeader(in: example)?.facts.first : nil
  }

  private var clients: ClientRules { ClientRules(trace: trace, history: history) }

  private func anomaly(of finding: RaftFinding) -> Anomaly {
    var finding = LateLines(trace: trace).explaining(finding)
    if finding.dependsOnTimes || !finding.lines.isEmpty, let note = trace.noteOnIgnoredLines {
      finding.facts.append(note)
    }
    return finding.anomaly(in: trace)
  }

  private func brokenRule(_ coverage: RaftCoverage) -> RaftFinding? {
    var finding = InvariantChecker.firstViolation(in: trace, faults: history.faults)
    if finding == nil, coverage.hasAllCommits {
      do { try clients.checkAcknowledgements(disks: disks) } catch { finding = error }
    }
    if !coverage.hasVotes, !options.isLab {
      finding?.facts.append(
        "If the nodes are not a single Raft group, pass --raft off to 'eddy test' or 'eddy simulate'.")
    }
    return finding
  }

  private func missedRequirements(_ limits: LimitRules, _ workload: CheckResult) -> [RaftFinding] {
    if options.requires(.replication) {
      let examples = workload.anomalies.flatMap(\.examples)
      if trace.isOrdered, let finding = examples.lazy.compactMap(clients.deposedLeader).first {
        return [finding]
      }
      do { try FailedCASRule.check(history) } catch { return [error] }
    }
    // A wrong answer matters more than a late one.
    guard workload.validity != .invalid else { return [] }
    let progress = ProgressRules.findings(trace, history, options)
    guard progress.allSatisfy(\.isMissedLimit) else { return progress }
    do {
      try limits.check()
      return progress
    } catch {
      return error.isMissedLimit ? progress + [error] : [error] + progress
    }
  }
}

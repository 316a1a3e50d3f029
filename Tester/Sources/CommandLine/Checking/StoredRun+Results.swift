import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyReport
import EddyRun
import EddyStore

extension StoredRun {
  /// Checks the history and the assertions again, and explains the anomalies.
  func results(_ options: TestOptions, _ checker: any Checker) -> Results {
    let history = recording.history
    let nodes = isOfLines ? [] : recording.nodes
    var results =
      options.isSelfDriven
      ? Results(
        selfDriven: history, record: recording.testRecord, nodes: nodes, evidence: recording.evidence,
        network: network,
        availability: options.availability, checker: checker)
      : resultsOfClients(options, checker.check(history).includingChallengeRules(history, options))
        .including(recording.testRecord, nodes: nodes, evidence: recording.evidence, history)
    // Runs of other tools, and histories without their run, do not say how many clients there were.
    if recording.evidence != nil, !isImported { results = results.requiringLastReply(options) }
    results = results.includingRaft(recording.raft, history, options, disks: recording.disks)
    results.statesCoverage = true
    results.reproducibility = reproducibility
    // A run that has a verdict has come to its end, but its history may have been cut since.
    let isWhole = verdict != nil && (isMaelstroms || history.last(where: \.isClient)?.isFinal == true)
    if let interruption {
      results = results.ofInterruptedRun(because: interruption)
    } else if let truncation {
      results = results.ofTruncatedRun(because: truncation)
    } else if results.validity == .invalid, !isWhole,
      !WorkloadRegistry.functions(of: options.workload).isEmpty,
      history.endsEarly
    {
      results = results.ofCutHistory
    }
    return recalling(in: results.explained(by: recording).citingSources(in: history))
  }

  private func resultsOfClients(_ options: TestOptions, _ result: CheckResult) -> Results {
    let history = recording.history
    var stats = WorkloadRegistry.statsChecker(options)
    stats.demandsSuccess = !isImported
    // Another tool may have faults that Eddy does not understand. Without any, nothing excuses a test whose reads all fail.
    if result.validity == .unknown,
      history.entries(where: { !$0.isClient }).allSatisfy({
        LineAmbiguity(rawValue: $0.function) == .mixedClients
      })
    {
      stats.requiredFunctions = ["read", "get", "poll"]
    }
    return Results(
      history: history, network: network, availability: options.availability, workload: FixedResult(result),
      stats: stats)
  }
}

public import EddyCheckers
public import EddyHistory
public import EddyNetwork
package import EddyRaftLab
import EddyWire

// Assembles the results of a run from its history, its network and its Raft states.

extension Results {
  /// Judges a run by its history and by the counts of its network, if they are known.
  public init(
    history: History, network: NetworkStatistics?, availability: Availability? = nil, workload: some Checker,
    stats: StatsChecker = StatsChecker()
  ) {
    let net = network.map { NetworkChecker($0).check(history) } ?? CheckResult(.valid)
    self.init(history: history, net: net, availability: availability, workload: workload, stats: stats)
  }

  /// Judges a run that is over, with the workload's own checker.
  public init(of run: TestRun, checker: some Checker) {
    let trace: RaftTrace = run.raftTrace
    let disks: DiskRecord = trace.changes.isEmpty ? DiskRecord() : run.disks.since(run.origin)
    self = run.driver.results(of: run, checker: checker).includingRaft(
      trace, run.history, run.options, disks: disks)
    if let failure = run.failure, brokenRaftRule != nil {
      self = ofInterruptedRun(because: "\(failure)")
    }
    // The built-in nodes log their Raft log only on request.
    if !run.hasPrograms, !run.policy.requiresRaftStates,
      !WorkloadRegistry.functions(of: run.options.workload).isEmpty
    {
      raft?.remark = nil
    }
  }

  /// `SilenceChecker` requires two requests without a reply, but a single client may have had no time for the second.
  package func requiringLastReply(_ options: TestOptions) -> Results {
    guard options.concurrency == 1, let silence, silence.validity == .valid else { return self }
    var results: Results = self
    let gap: String? = silence.details["explanation"]?.text
    results.evidence.add(
      Evidence.Item(.service, "last reply", count: 0, need: .everyRun, gap: gap, cause: "silent"))
    return results
  }

  /// The broken invariant of Raft. Unlike the requirements of `--raft`, it counts even if the run was aborted later.
  package var brokenRaftRule: Anomaly? { raft?.anomalies.first { RaftRule(rawValue: $0.name) != nil } }

  /// The finding on Raft from which the other anomalies follow. A missed limit causes no other anomaly.
  package var raftCause: Anomaly? { raft?.anomalies.first { RaftLimit(rawValue: $0.name) == nil } }

  /// The results with the verdict on the Raft states that the nodes logged.
  package func includingRaft(
    _ trace: RaftTrace, _ history: History, _ options: TestOptions, disks: DiskRecord
  ) -> Results {
    RaftChecker(trace, history, options.raft, disks: disks).adding(to: self, hasClients: options.rate > 0)
  }

  /// Checks a self-driven test, whose programs wrote the history and the record.
  ///
  /// - Parameters:
  ///   - record: Its times count from the history's zero.
  ///   - nodes: The names of the services; empty for a file of lines, which has no times.
  package init(
    selfDriven history: History, record: TestRecord, nodes: [String], evidence: Evidence? = nil,
    network: NetworkStatistics?,
    availability: Availability? = nil, checker: any Checker
  ) {
    let net = network.map { NetworkChecker($0).check(history) } ?? CheckResult(.valid)
    self.init(
      selfDriven: history, record: record, nodes: nodes, evidence: evidence, net: net,
      availability: availability,
      checker: checker)
  }
}

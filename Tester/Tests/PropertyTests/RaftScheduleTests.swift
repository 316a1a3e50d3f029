import EddyCheckers
import EddyHistory
import EddyNode
import EddyRaftLab
import EddyRun
import EddySimulatedRuns
import EddyWorkloads
import TesterSupport
import Testing

/// The built-in nodes are a correct Raft, so they must pass every schedule.
@Suite(.threaded) struct RaftScheduleTests {
  private func plan(_ schedule: RaftSchedule, electionTimeout: Int) throws -> SimulationPlan {
    var texts: [String: String] = [:]
    var name = ""
    for word in schedule.arguments(electionTimeout: electionTimeout) {
      if word.hasPrefix("-") { name = word == "-w" ? "workload" : String(word.dropFirst(2)) }
      texts[name] = word.hasPrefix("-") ? "yes" : word
    }
    var plan = try SimulationPlan(texts)
    if plan.kills { plan.giveDisks() }
    return plan
  }

  func expectToPass(_ schedule: RaftSchedule) throws {
    for (seed, timeout) in [(UInt64(1), 300), (2, 2000)] {
      var plan = try plan(schedule, electionTimeout: timeout)
      plan.options.seed = seed
      expectEqual(plan.options.conflict, nil)
      let outcome = try require(
        plan.run { _ in schedule.workload == "lin-kv" ? LinKV() as any Handler : TxnListAppend() })
      #expect(
        outcome.results.validity == .valid || outcome.results.isIncomplete,
        "\(plan.command)\n\(outcome.results.consoleText)")
    }
  }

  @Test func theFailoverScheduleIsPassed() throws {
    try expectToPass(require(RaftStep.all[0].schedules.first { $0.name == "failover" }))
  }

  @Test func eachNodeHasOneFinalReader() throws {
    let plan = try SimulationPlan([
      "workload": "txn-list-append", "node-count": "3", "concurrency": "30", "time-limit": "2", "rate": "10",
      "key-count": "2", "final-reads": "yes", "raft": "replication",
    ])
    let outcome = try require(plan.run { _ in TxnListAppend() })
    let reads = outcome.run.history.filter { $0.isFinal && $0.kind == .invoke }
    let nodes: [String] = reads.compactMap { $0.node }
    expectEqual(nodes.sorted(), ["n0", "n1", "n2"])
  }

  @Test func aRetriedAppendTakesEffectOnce() throws {
    // n1 forwards its requests, but does not learn that they are committed.
    let plan = try SimulationPlan([
      "workload": "txn-list-append", "node-count": "3", "concurrency": "12", "time-limit": "8", "rate": "60",
      "latency": "20",
      "final-reads": "yes", "client-retries": "yes", "snapshot-entries": "5", "raft": "snapshots,retry",
      "fault": "hold n1 1..3; hold n1 4..6",
    ])
    let outcome = try require(plan.run { _ in TxnListAppend() })
    let history = outcome.run.history
    expectEqual(outcome.results.validity, .valid, "\(outcome.results.consoleText)")
    expectAny(
      history
    ) { $0.kind == .ok && $0.node == "n2" && history.invocation(of: $0)?.node == "n1" }
  }
}

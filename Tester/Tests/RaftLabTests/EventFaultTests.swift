import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyRaftLab
import EddyRun
import EddySimulatedRuns
import EddyTiming
import EddyWorkloads
import TesterSupport
import Testing

/// Faults that follow Raft events, on the built-in nodes.
@Suite(.threaded) struct EventFaultTests {
  private func run(_ fault: String, _ flags: [String: String] = [:]) throws -> SimulationOutcome {
    let standard = [
      "workload": "lin-kv", "node-count": "3", "time-limit": "6", "rate": "10", "latency": "5",
      "receivers": "independent",
      "disk": "yes", "raft": "replication", "fault": fault,
    ]
    return try require(SimulationPlan(standard.merging(flags) { $1 }).run { _ in LinKV() })
  }

  /// The first state of each leader.
  private func elections(_ outcome: SimulationOutcome) -> [RaftTrace.Change] {
    var terms: Set<Int> = []
    return outcome.run.raftTrace.changes.filter {
      $0.state.map { $0.role == .leader && terms.insert($0.term).inserted } ?? false
    }
  }

  @Test(arguments: [
    "on leader#2..4 after 0.3..1 50%: partition it,follower|others for 0.8..1.5",
    "on vote: kill it for 0.001",
    "on candidate#1: hold it until candidate", "hold n1 until leader 2..5", "late 10% 0.1..1.5",
    "late 10% 0.5 2..5",
    "on commit: late 50% 0..1 for 2",
  ])
  func aFaultPrintsAsItIsWritten(text: String) throws {
    try expectEqual(ScriptedFault(parsing: text).description, text)
  }

  @Test(arguments: [
    ("on leader kill it", "colon"), ("on : kill it", "not an event"),
    ("on leader#0: kill it", "number of an event"),
    ("on leader after: kill it", "seconds"), ("on leader: kill it 1..2", "for 1..2"),
    ("on leader: kill it for 2..1", "smaller"),
    ("on leader 0%: kill it", "percentage"), ("on leader:", "must specify"), ("late 10%", "delay"),
    ("hold n1 until", "not an event"),
  ])
  func aWrongFaultIsRejected(text: String, reason: String) {
    let error = #expect(throws: ScriptedFault.Refusal.self) { try ScriptedFault(parsing: text) }
    expectContains(error?.description, reason)
  }

  @Test func aFaultHitsTheNodeOfItsEvent() throws {
    let outcome = try run("on leader#1..2 after 0.25: kill it for 1")
    let (faults, elections) = (outcome.run.history.faults, elections(outcome).prefix(2))
    expectEqual(faults.map(\.record.victims), elections.map { ["n\($0.node)"] })
    expectEqual(faults.count, 2)
    expectEqual(faults.map(\.start), elections.map { $0.time + .milliseconds(250) })
    expectEqual(faults.map(\.end), faults.map { $0.start + .seconds(1) })
    expectEqual(outcome.run.history.count { $0.function == "trigger" }, 2)
    expectEqual(outcome.results.validity, .valid)
  }

  @Test func eachPartitionEndsThePreviousPartition() throws {
    let faults = try run("on leader: partition it|others").run.history.faults
    expectGreater(faults.count, 2)
    expectEqual(faults.dropLast().map(\.end), faults.dropFirst().map(\.start))
  }

  @Test func faultsCanBeLeftOut() throws {
    let rule = "on commit: pause follower for 1"
    try expectEqual(run(rule, ["faults": "2"]).run.faultNumbers, [0, 1])
    #expect(try run(rule, ["without-faults": "1"]).run.faultNumbers.starts(with: [0, 2]))
    let outcome = try run(rule)
    var rerunFaults: Int?
    let trials = FaultTrials(of: outcome) { plan in
      let rerun = plan.run { _ in LinKV() }
      rerunFaults = rerun?.run.history.faults.count
      return rerun
    }
    _ = trials.rerun(RunVariant(faults: []), next: [])
    expectEqual(rerunFaults, 0)
  }

  @Test func aRuleThatNeverFiresMakesTheVerdictUnknown() throws {
    try expectContains(run("on snapshot: kill it for 1").results.reason, "no snapshot event occurred")
  }

  private func messages(_ outcome: SimulationOutcome) -> [MessageRecord] {
    outcome.run.network.journal.records(since: outcome.run.origin).filter {
      $0.source.hasPrefix("n") && $0.destination.hasPrefix("n") && !$0.received.isEmpty
    }
  }

  @Test func theDelaysOfLateMessagesAddUp() throws {
    let delays = messages(try run("late 50% 0.01; late 50% 0.02")).map {
      ($0.received[0] - $0.sent).milliseconds
    }
    expectEqual(Set(delays), [5, 15, 25, 35])
  }

  @Test func heldMessagesArriveAtTheEndOrAtTheirEvent() throws {
    func arrivals(_ fault: String) throws -> Set<Double> {
      Set(
        messages(try run(fault)).filter { $0.destination == "n1" && (2..<2.2).contains($0.sent.inSeconds) }
          .map(\.received[0].inSeconds))
    }
    try expectEqual(arrivals("hold n1 2..4"), [4])
    let released = try arrivals("hold n1 until candidate 2..4")
    expectEqual(released.first.map { (2.1..<3).contains($0) }, true)
    try expectEqual(arrivals("hold n1 until snapshot 2..4").first.map { $0 >= 6 }, true)
  }
}

import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyNode
import EddyRun
import EddyTiming
import StorageTesting
import TesterSupport
import Testing

@testable import EddySimulatedRuns

/// Whole runs of a set whose nodes have disks and are killed.
@Suite(.threaded) struct DiskRunTests {
  func run(
    _ rule: DurableSet.Rule, _ disks: DiskConditions?, seed: UInt64
  ) throws -> SimulationOutcome {
    var options = TestOptions(
      workload: "g-set", nodes: ["n0"], concurrency: 3, timeLimit: .seconds(20), rate: 50,
      latency: Latency(mean: 5), faults: [.kill, .pause], nemesisInterval: .seconds(1), seed: seed)
    options.livenessBound = .seconds(10)
    var conditions = Conditions()
    conditions.disks = disks
    return try require(
      SimulationPlan(options, conditions: conditions).run { _ in DurableSet(rule) })
  }

  @Test(arguments: [DiskFault.allCases])
  func aSetThatSyncsBeforeItAcknowledgesSurvivesEveryKill(faults: [DiskFault]) throws {
    for seed in 1...20 as ClosedRange<UInt64> {
      let outcome = try run(.whenDurable, DiskConditions(faults: faults), seed: seed)
      expectEqual(outcome.symptom, nil, "seed \(seed): \(outcome.results.consoleText)")
    }
  }

  @Test(arguments: [DurableSet.Rule.earlyAcknowledgement, .earlyRead, .snapshotOfThePast])
  func aSetThatIsWrongAboutItsDiskIsCaughtLosing(mistake: DurableSet.Rule) throws {
    let disks = DiskConditions(latency: .milliseconds(20), faults: [.lose, .full])
    let symptoms = try (1...10).map { try run(mistake, disks, seed: $0).symptom }
    expectContains(symptoms, .anomalies([mistake == .earlyRead ? "lost-unacknowledged" : "lost"]))
  }

  @Test func aSetWithoutADiskIsCaughtLosing() throws {
    let symptoms = try (1...5).map { try run(.whenDurable, nil, seed: $0).symptom }
    expectAny(symptoms) { $0?.contains("lost") == true }
  }

  @Test func theSameSeedGivesTheSameHistoryToTheByte() throws {
    let disks = DiskConditions(faults: DiskFault.allCases)
    let digests = try (0..<3).map { _ in try run(.whenDurable, disks, seed: 7).digest }
    expectEqual(Set(digests).count, 1)
  }

  // MARK: Swarms

  func swarm(_ seed: UInt64, isDurable: Bool = true) -> SimulationPlan {
    .swarm(workload: "g-set", faults: [.kill, .pause], isDurable: isDurable, seed: seed)
  }

  @Test func aSwarmGivesDisksToDurableNodesThatAreKilledAndChangesNothingElse() {
    var disks: Set<Bool> = []
    for seed in 1...200 as ClosedRange<UInt64> {
      let plan = swarm(seed)
      if plan.options.faults.contains(.kill) {
        expectNotNil(plan.conditions.disks)
      } else {
        disks.insert(plan.conditions.disks != nil)
      }
      var without = plan
      without.conditions.disks = nil
      expectEqual(without, swarm(seed, isDurable: false))
    }
    expectEqual(disks, [true, false])
  }

  func run(_ plan: SimulationPlan, _ rule: DurableSet.Rule) throws -> SimulationOutcome {
    var plan = plan
    plan.options.nodes = ["n0"]
    plan.options.concurrency = 3
    plan.conditions.slowNodes = 0
    return try require(plan.run { _ in DurableSet(rule) })
  }

  @Test func aSwarmFindsAnEarlyAcknowledgementAndTheShrinkerKeepsTheDiskThatLoses() throws {
    let isLost = { (plan: SimulationPlan) in
      // Without a disk every kill loses.
      plan.conditions.disks != nil
        && (try? run(plan, .earlyAcknowledgement).symptom) == .anomalies(["lost"])
    }
    let plan = try require((1...100 as ClosedRange<UInt64>).lazy.map { swarm($0) }.first(where: isLost))
    var shrinker = Shrinker(attempts: 200, fails: isLost)
    let smallest = shrinker.shrink(plan)
    // Only a disk that loses or tears loses.
    expectEqual(smallest.conditions.disks?.faults.isEmpty, false)
    expectEqual(smallest.options.faults, [.kill])
    expectContains(smallest.command, "--disk --disk")
  }
}

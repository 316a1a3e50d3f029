import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyNode
import EddyRegistry
import EddyRun
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

/// Safety under faults, and liveness once they have healed: every final read of a run demands
/// that what was acknowledged is there.
@Suite(.threaded) struct SwarmTests {
  @Test(arguments: HandlerRegistry.all.map { $0.workload }, [Fault.kill, .powerLoss])
  func `a swarm crashes all nodes at once`(workload: String, fault: Fault) throws {
    let isDurable = try require(try HandlerRegistry.flags(workload, arguments: [])).promise.isDurable
    expectAny(try (1...80).map { try SimulationPlan.drawn(workload, seed: $0) }) { plan in
      (plan.disks != nil) == isDurable
        && plan.options.script.contains { $0.fault == fault && $0.nodes == plan.options.nodes }
    }
  }

  @Test(arguments: ["echo", "broadcast", "g-counter", "kafka", "lin-kv"], [UInt64(1)...2])
  func noSeedOfASwarmViolatesTheWorkload(workload: String, seeds: ClosedRange<UInt64>) throws {
    let makeHandler = try require(try HandlerRegistry.factory(workload, arguments: []))
    for seed in seeds {
      let plan = try SimulationPlan.drawn(workload, seed: seed)
      let outcome = try require(plan.run { _ in makeHandler() })
      expectEqual(outcome.symptom, nil, "seed \(seed): \(outcome.results.consoleText)")
    }
  }

  @Test(arguments: [("kill", "lin-kv"), ("power-loss", "lin-kv"), ("partition", "g-set")])
  func anExcludedFaultIsInNoPlan(name: String, workload: String) throws {
    let fault = try require(Fault(rawValue: name))
    func count(_ flags: [String: String]) throws -> Int {
      try (UInt64(1)...100).count { seed in
        let plan = try SimulationPlan.drawn(workload, flags, seed: seed)
        return fault == .powerLoss ? plan.losesPower : plan.options.has(fault)
      }
    }
    try expectGreater(count([:]), 0)
    try expectEqual(count(["exclude-faults": name]), 0)
  }

  @Test(arguments: ["broadcast", "lin-kv"]) func drawnFaultsStartWithinAGivenTimeLimit(workload: String)
    throws
  {
    for seed in UInt64(1)...100 {
      let options = try SimulationPlan.drawn(workload, ["time-limit": "5"], seed: seed).options
      expectEqual(options.timeLimit, .seconds(5), "seed \(seed)")
      expectEach(options.script, "seed \(seed)") { $0.start < .seconds(5) }
    }
  }

  /// Without a warm-up, such plans can lose their majority before any operation has succeeded.
  @Test(arguments: ["lin-kv", "txn-list-append"])
  func aSwarmCommitsSomethingBeforeItDestroysTheCluster(workload: String) throws {
    let makeHandler = try require(try HandlerRegistry.factory(workload, arguments: []))
    let plans = try (1...120).map { try SimulationPlan.drawn(workload, seed: $0) }.filter {
      $0.kills && $0.disks == nil && $0.options.livenessBound == nil
    }
    expectAtLeast(plans.count, 2)
    for plan in plans.prefix(2) {
      expectNotNil(plan.options.nemesisDelay)
      let outcome = try require(plan.run { _ in makeHandler() })
      expectEqual(outcome.results.validity, .valid, "\(outcome.results.conclusion)")
    }
  }

  /// Without a warm-up, all clients of these seeds wait for killed nodes before any add has succeeded.
  @Test(arguments: [103, 137] as [UInt64])
  func aShortRunWithoutProbesAddsSomethingBeforeItsKills(seed: UInt64) throws {
    let makeHandler = try require(try HandlerRegistry.factory("g-counter", arguments: []))
    let plan = try SimulationPlan.drawn("g-counter", ["no-heal": "yes"], seed: seed)
    let outcome = try require(plan.run { _ in makeHandler() })
    expectEqual(outcome.results.validity, .valid, "\(outcome.results.conclusion)")
  }

  @Test(arguments: [
    ["operations": "50"], ["time-limit": "60"], ["nemesis": "kill", "nemesis-interval": "0.1"],
  ])
  func aSwarmDoesNotPostponeGivenFaultsOrSpendAGivenLoad(flags: [String: String]) throws {
    let large = try SimulationPlan.drawn("broadcast", flags, seed: 232).options
    expectGreater(large.timeLimit - (large.nemesisDelay ?? .zero), .seconds(1))
    guard flags["nemesis"] == nil else { return }
    try expectEqual(SimulationPlan.drawn("txn-list-append", flags, seed: 9).options.nemesisDelay, nil)
  }

  @Test func aSwarmLeavesTimeForFaultsAfterAGivenDelay() throws {
    for seed in UInt64(1)...30 {
      let options = try SimulationPlan.drawn("lin-kv", ["nemesis-delay": "50"], seed: seed).options
      expectGreater(options.timeLimit, .seconds(50))
      expectEach(options.script) { $0.start >= .seconds(50) }
    }
  }

  @Test func aKillDoesNotCutThePowerOfAnExcludedNode() throws {
    for seed in UInt64(1)...50 {
      let flags = ["node-count": "3", "exclude-faults": "n1:power-loss"]
      try expectNotEqual(
        SimulationPlan.drawn("lin-kv", flags, seed: seed).disks?.faults.contains(.lose), true)
    }
  }

  @Test func aLargeClusterHasFewRestartsButRapidOnes() throws {
    let options = try SimulationPlan.drawn("broadcast", seed: 232).options
    expectEqual(options.nodes.count, 70)
    expectContains(options.faults, .kill)
    expectEqual(options.nemesisInterval, .milliseconds(100))
    expectAtMost(options.timeLimit - (options.nemesisDelay ?? .zero), .seconds(1))
  }

  @Test func `some swarms wipe a node while the others are stale or paused`() throws {
    let isDrawn = try (1...100 as ClosedRange<UInt64>).contains { seed in
      let plan = try SimulationPlan.drawn("lin-kv", seed: seed)
      let faults: [Fault] = plan.options.script.map(\.fault)
      return faults == [.kill, .pause, .wipe]
    }
    expectTrue(isDrawn)
  }

  /// A node without a disk that was killed, and then heard no leader, set a timer without end for what it had to tell it.
  /// With messages of up to 0.6 s, seed 8064 answers after more than 10 s.
  @Test(arguments: [1384, 2139, 8064, 8645] as [UInt64]) func aSeedThatHasFailedOncePasses(seed: UInt64)
    throws
  {
    let makeHandler = try require(try HandlerRegistry.factory("lin-kv", arguments: []))
    let outcome = try require(try SimulationPlan.promised("lin-kv", seed: seed).run { _ in makeHandler() })
    expectEqual(outcome.symptom, nil, "\(outcome.results.consoleText)")
  }

  /// Only slow messages give nodes more time to answer.
  @Test func nodesHaveTenSecondsToAnswerUnlessMessagesAreSlow() throws {
    var slow = 0
    for seed in 1...200 as ClosedRange<UInt64> {
      let plan = try SimulationPlan.promised("broadcast", seed: seed)
      let conditions = plan.conditions
      let delay =
        Int(plan.options.latency.mean) + conditions.longestStall
        + (conditions.slowNodes > 0 ? conditions.processingDelay : 0)
      let bound = try require(plan.options.livenessBound)
      #expect(
        delay < 100 ? bound == .seconds(10) : (.seconds(11) ... .seconds(17)).contains(bound),
        "delay \(delay), bound \(bound)")
      slow += delay < 100 ? 0 : 1
    }
    expectContains((20..<180), slow)
  }

  /// Nodes that forget what they promised, in any number. What is left answers, or refuses with the reason.
  @Test(arguments: ["lin-kv"])
  func nodesThatAreKilledWithoutDisksAreNeverWrongAndNeverMute(workload: String) throws {
    let makeHandler = try require(try HandlerRegistry.factory(workload, arguments: []))
    var count = 0
    for seed in 1...400 as ClosedRange<UInt64> where count < 12 {
      var plan = try SimulationPlan.promised(workload, seed: seed)
      guard plan.kills, plan.conditions.disks == nil, plan.options.livenessBound == nil else { continue }
      count += 1
      plan.options.livenessBound = .seconds(10)
      let outcome = try require(plan.run { _ in makeHandler() })
      expectEqual(outcome.failure, nil, "seed \(seed)")
      expectNotEqual(
        outcome.results.workload.validity, .invalid, "seed \(seed): \(outcome.results.consoleText)")
      let end = outcome.run.history.lastIndex { $0.function == "liveness" } ?? 0
      let answers = outcome.run.history[end...].filter {
        $0.isClient && $0.kind != .invoke && $0.error?.name != "net-timeout"
      }
      expectEqual(Set(answers.compactMap(\.node)), Set(plan.options.nodes), "seed \(seed)")
    }
    expectEqual(count, 12)
  }

  /// On any machine and in any build: what this digest is of must not change by accident.
  @Test func storedSeedGivesTheStoredHistory() throws {
    let options = TestOptions(
      workload: "broadcast", nodes: TestOptions.nodeNames(5), timeLimit: .seconds(5), rate: 20,
      latency: Latency(mean: 50, distribution: .exponential), faults: [.partition, .loss],
      nemesisInterval: .seconds(1), seed: 42)
    let makeHandler = try require(try HandlerRegistry.factory("broadcast", arguments: []))
    let outcome = try require(SimulationPlan(options).run { _ in makeHandler() })
    expectEqual(outcome.digest, 11_151_127_171_240_454_338)
  }

  @Test(arguments: HandlerRegistry.all.map { $0.workload }.prefix(3))
  func sameSeedGivesTheSameHistoryToTheByte(workload: String) throws {
    let makeHandler = try require(try HandlerRegistry.factory(workload, arguments: []))
    let plan = try SimulationPlan.drawn(workload, seed: 4711)
    let digests = (0..<2).compactMap { _ in plan.run { _ in makeHandler() }?.digest }
    expectEqual(digests.count, 2)
    expectEqual(Set(digests).count, 1)
  }
}

import EddyHistory
import EddyNetwork
import EddyTiming
import TestThreads
import Testing

@testable import EddyRun

/// What the seeds of a self-driven swarm choose.
@Suite(.threaded) struct FaultMixTests {
  private func plans(_ seeds: ClosedRange<UInt64>, _ scope: SwarmScope) -> [SimulationPlan] {
    seeds.map { (seed: UInt64) -> SimulationPlan in
      var plan = SimulationPlan.selfDrivenDefaults
      plan.options.seed = seed
      plan.drawSelfDriven(within: scope, turn: seed)
      return plan
    }
  }

  private var everything: SwarmScope {
    var scope = SwarmScope(faults: SwarmScope.allFaults)
    scope.allowsLongFaults = true
    scope.allowsLongPause = true
    scope.allowsClockJumps = true
    return scope
  }

  @Test(arguments: [UInt64(1)...10, UInt64(1_007)...1_031])
  func consecutiveSeedsCoverEveryMechanism(seeds: ClosedRange<UInt64>) {
    let drawn = plans(seeds, everything)
    let faults = Set(drawn.flatMap(\.options.faults))
    #expect(faults == Set(SwarmScope.allFaults))
    let words = Set(drawn.flatMap(\.arguments))
    for flag in ["--at-calls", "--switch-at-locks", "--clock-jump-target", "--long-pause", "--time-limit"] {
      #expect(words.contains(flag))
    }
    #expect(drawn.allSatisfy { $0.options.faults.count <= 2 })
  }

  @Test func recreationChangesNoOtherChoice() {
    var scope = everything
    scope.allowsRecreation = true
    scope.allowsScript = true
    var replacedStops = 0
    var scripted = 0
    for seed in UInt64(1)...100 {
      var plain = SimulationPlan.selfDrivenDefaults
      plain.options.nodes = ["a", "b"]
      plain.options.seed = seed
      var plan = plain
      plain.drawSelfDriven(within: everything, turn: seed)
      plan.drawSelfDriven(within: scope, turn: seed)
      if plan.options.faults.contains(.recreate) { replacedStops += 1 }
      scripted += plan.options.script.count
      plan.options.faults = plan.options.faults.map { $0 == .recreate ? Fault.stop : $0 }
      plan.options.script = []
      #expect(plan == plain)
    }
    #expect(replacedStops > 0 && scripted >= 8)
  }

  @Test func aSingleRecreationPrefersABackend() {
    var scope = everything
    scope.allowsRecreation = true
    scope.allowsScript = true
    scope.backends = ["db"]
    var script: [ScriptedFault] = []
    for seed in UInt64(1)...400 {
      var plan = SimulationPlan.selfDrivenDefaults
      plan.options.nodes = ["a", "b", "c", "db"]
      plan.options.seed = seed
      plan.drawSelfDriven(within: scope, turn: seed)
      script += plan.options.script
    }
    let hits: Int = script.filter { "\($0)".hasPrefix("recreate db ") }.count
    #expect(hits * 2 > script.count)
    #expect(hits < script.count)
  }

  /// The plans of a project in which api depends on db, as `eddy simulate --swarm` draws them.
  private func projectPlans(_ flags: [String: String] = [:], isSuite: Bool = false) throws -> [SimulationPlan]
  {
    var target = SwarmTarget()
    var project = SwarmTarget.Project()
    (project.backends, project.writers) = (["db"], ["api", "db"])
    (project.hasCommands, project.isSuite) = (true, isSuite)
    (target.project, target.hasDataDirectories) = (project, true)
    return try (1...27).map { seed in
      let given = flags.merging([
        "workload": TestOptions.selfDriven, "nodes": "api,db,client", "seed": "\(seed)",
      ]) { $1 }
      var asked = try SimulationPlan(given)
      asked.options.spared.byMostPartitions = ["client"]
      asked.options.spared.byWipes = ["api", "db", "client"]
      return try Swarm(.swarm, target: target, given: given).plan(from: asked)
    }
  }

  private func outages(in plans: [SimulationPlan]) -> [ScriptedFault] {
    plans.flatMap(\.options.script).filter { ($0.end ?? .zero) - $0.start >= .seconds(900) }
  }

  @Test func aBackendIsDownInOneSeedAndCutOffInAnother() throws {
    let plans = try projectPlans().filter { !outages(in: [$0]).isEmpty }
    #expect(outages(in: plans).map(\.effect) == [.kill(["db"]), .partition([["db"], ["api", "client"]])])
    for plan in plans {
      let end = try #require(plan.options.script[0].end)
      #expect(end - plan.options.script[0].start <= .seconds(1_200))
      #expect(plan.options.faults.isEmpty && plan.options.timeLimit > end + .seconds(120))
    }
  }

  @Test(arguments: [
    ["time-limit": "20"], ["rate": "5"], ["nemesis": "kill"], ["exclude-faults": "db:kill,partition"],
  ])
  func someFlagsRuleOutALongOutage(flags: [String: String]) throws {
    #expect(outages(in: try projectPlans(flags)).isEmpty)
  }

  @Test func aSuiteGetsNoFaultThatWouldComeAfterIt() throws {
    let plans = try projectPlans(isSuite: true)
    #expect(outages(in: plans).isEmpty && plans.allSatisfy { $0.options.longPause == nil })
    #expect(try projectPlans().contains { $0.options.longPause != nil })
  }

  @Test func wipesHitOneDeclaredServicePerRun() {
    let nodes = ["a", "b", "c"]
    var victims: Set<[Int]> = []
    for seed in UInt64(1)...20 {
      var spared = SparedNodes()
      spared.byWipes = ["a"]
      spared.limitWipes(among: nodes, seed: seed)
      victims.insert(spared.targets(of: .wipe, among: nodes))
    }
    #expect(victims == [[1], [2]])
  }

  @Test func seedsChooseOnlyAmongFaultsThatCanTakeEffect() {
    let possible: [Fault] = [.kill, .stop, .pause, .stall]
    let drawn = plans(1...40, SwarmScope(faults: possible))
    let faults = Set(drawn.flatMap(\.options.faults))
    let quiet = drawn.filter { $0.options.faults.isEmpty }
    #expect(faults == Set(possible))
    #expect(quiet.count <= 3)
    #expect(drawn.allSatisfy { $0.options.timeLimit == .seconds(20) && $0.options.longPause == nil })
  }

  @Test(arguments: [Fault.loss, Fault.duplicate]) func aSingleKindOfFaultMeetsManyConditions(fault: Fault) {
    let drawn = plans(1...40, SwarmScope(faults: [fault]))
    #expect(Set(drawn.map(\.options.latency.mean)).count > 2)
    #expect(drawn.contains { !$0.conditions.switchesAtLocks })
    #expect(drawn.allSatisfy { $0.conditions.clockJump == 0 })
  }

  @Test func seedsVaryTheThreadOrderAndAreStoredWithIt() throws {
    let drawn = plans(1...50, everything)
    #expect(Set(drawn.map(\.conditions.threadOrder)).count == ThreadOrder.allCases.count)
    for plan in drawn { #expect(try SimulationPlan(json: plan.json) == plan) }
  }
}

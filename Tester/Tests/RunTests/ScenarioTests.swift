import EddyHistory
import EddyNetwork
import EddyTiming
import TesterSupport
import Testing

@testable import EddyRun

/// What the seeds of a swarm choose.
@Suite(.threaded) struct ScenarioTests {
  /// The plans of a project in which api depends on db, as `eddy simulate --swarm` draws them.
  private func plans(
    _ seeds: ClosedRange<UInt64> = 1...27, _ flags: [String: String] = [:], isSuite: Bool = false,
    edit: (inout SwarmTarget.Project) -> Void = { _ in }
  )
    throws -> [SimulationPlan]
  {
    var target = SwarmTarget()
    var project = SwarmTarget.Project()
    (project.backends, project.writers) = (["db"], ["api", "db"])
    (project.hasCommands, project.isSuite) = (true, isSuite)
    edit(&project)
    (target.project, target.hasDataDirectories) = (project, true)
    return try seeds.map { seed in
      let given = ["workload": TestOptions.selfDriven, "nodes": "api,db,client", "seed": "\(seed)"].merging(
        flags
      ) { $1 }
      var asked = try SimulationPlan(given)
      asked.options.spared.byMostPartitions = ["client"]
      asked.options.spared.byWipes = Set(asked.options.nodes)
      return try Swarm(.swarm, target: target, asked: asked, given: given).plan()
    }
  }

  private func workloadPlans(_ flags: [String: String], hasProgram: Bool) throws -> [SimulationPlan] {
    var target = SwarmTarget()
    (target.hasDataDirectories, target.nodes.isHardened) = (hasProgram, !hasProgram)
    (target.nodes.isDurable, target.nodes.isSafeWithoutDisk) = (!hasProgram, !hasProgram)
    return try (UInt64(1)...40).map { seed in
      let given = flags.merging(["seed": "\(seed)"]) { $1 }
      var asked = try SimulationPlan(given)
      asked.programFlags = hasProgram ? ["--bin", "node"] : []
      return try Swarm(.swarm, target: target, asked: asked, given: given).plan()
    }
  }

  @Test func theProgramsOfAWorkloadGetFaultsAtCalls() throws {
    let drawn = try workloadPlans(["workload": "g-set"], hasProgram: true)
    for fault in [Fault.kill, .powerLoss, .partition, .stall] {
      expectAny(drawn, "\(fault)") { $0.options.has(fault) && $0.options.startsAtCalls(fault) }
    }
    expectEach(drawn) { !$0.options.has(.stop) && !$0.options.has(.wipe) }
    let given = try workloadPlans(["workload": "g-set", "nemesis": "kill"], hasProgram: true)
    expectEach(given) { $0.options.callFaultChance == 0 }
  }

  @Test func givenDiskFaultsNeedNotTakeEffectInEachSeed() throws {
    let drawn = try workloadPlans(["workload": "g-set", "disk-faults": "tear,fail"], hasProgram: true)
    expectEach(drawn) { $0.options.optionalFaults.contains(.diskFaults) }
  }

  @Test func fortySeedsOfBuiltInNodesHaveEachScript() throws {
    let sets = try workloadPlans(["workload": "g-set"], hasProgram: false)
    expectAny(sets, "a dead sender") { $0.options.valueSize == 1_000_000 }
    expectAny(sets, "narrow links") { $0.options.bandwidth == 200_000 }
    let registers = try workloadPlans(["workload": "lin-kv"], hasProgram: false)
    expectAny(registers, "many reboots") { $0.options.script.count == 200 }
    expectEach(sets + registers) { $0.options.conflict == nil && $0.options.callFaultChance == 0 }
  }

  @Test(arguments: [UInt64(1)...10, UInt64(1_007)...1_033])
  func consecutiveSeedsCoverEveryMechanism(seeds: ClosedRange<UInt64>) throws {
    let drawn = try plans(seeds, ["exclude-faults": "recreate"])
    let faults = Set(drawn.flatMap(\.options.faults))
    expectEqual(faults, Set(Swarm.allFaults + [.dns]))
    let words = Set(drawn.flatMap(\.arguments))
    for flag in ["--at-calls", "--switch-at-locks", "--clock-jump-target", "--long-pause", "--time-limit"] {
      expectContains(words, flag)
    }
    expectEach(drawn) { $0.options.faults.count <= 3 }
  }

  @Test func excludingResetsExcludesEveryEndOfAConnection() throws {
    let faults = try plans(1...54, ["exclude-faults": "reset"]).flatMap(\.options.faults)
    expectEqual(faults.compactMap(\.endOfConnection), [])
  }

  @Test func recreationChangesNoOtherChoice() throws {
    var replacedStops = 0
    var scripted = 0
    for (var plan, plain) in zip(try plans(1...100), try plans(1...100, ["exclude-faults": "recreate"])) {
      if plan.options.faults.contains(.recreate) { replacedStops += 1 }
      scripted += plan.options.script.count { $0.fault == .recreate }
      plan.options.faults = plan.options.faults.map { $0 == .recreate ? Fault.stop : $0 }
      plan.options.script.removeAll { $0.fault == .recreate }
      (plan.options.excludedFaults, plan.options.optionalFaults) = (
        plain.options.excludedFaults, plain.options.optionalFaults
      )
      expectEqual(plan, plain)
    }
    expectGreater(replacedStops, 0)
    expectAtLeast(scripted, 8)
  }

  @Test func aSingleRecreationPrefersABackend() throws {
    let script = try plans(1...400, ["nodes": "a,b,c,db"]).flatMap(\.options.script).filter {
      $0.fault == .recreate
    }
    let hits: Int = script.count { $0.nodes == ["db"] }
    expectGreater(hits * 2, script.count)
    expectLess(hits, script.count)
  }

  private func plansWithLosses(_ seeds: ClosedRange<UInt64>, _ flags: [String: String] = [:]) throws
    -> [SimulationPlan]
  {
    try plans(seeds, flags.merging(["nodes": "a1,a2,b1,b2,b3,b4,b5,db,client"]) { $1 }) {
      $0.lossGroups = [(1, ["a1", "a2"]), (2, ["b1", "b2", "b3", "b4", "b5"])]
    }.filter(\.options.keepsFaults)
  }

  @Test(
    arguments: [
      ([:], 14), (["exclude-faults": "kill"], 7), (["exclude-faults": "b1:partition"], 13),
      (["time-limit": "2"], 14),
      (["partitions": "majority"], 7), (["nemesis": "kill"], 0), (["fault": "kill db 1.."], 0),
    ] as [([String: String], Int)])
  func theFirstSeedsLoseEachMemberInBothWays(flags: [String: String], count: Int) throws {
    let script: [ScriptedFault] = try plansWithLosses(1...12, flags).flatMap(\.options.script)
    expectEqual(Set(script.map { "\($0.fault) \($0.nodes[0])" }).count, count)
  }

  @Test func seedsLoseExactlyWhatIsDeclared() throws {
    try expectEach(plans(1...60)) { !$0.options.keepsFaults }
    let drawn: [TestOptions] = try plansWithLosses(0...119, ["no-heal": "yes"]).map(\.options)
    expectEqual(drawn.count, 120)
    for options in drawn {
      expectEqual(options.script.map { $0.nodes[0].prefix(1) }, ["a", "b", "b"])
      expectEmpty(options.faults)
      expectNil(options.conflict)
    }
    expectEqual(Set(drawn.map { Set($0.script.map { $0.nodes[0] }) }).count, 20)
  }

  private func outages(in plans: [SimulationPlan]) -> [ScriptedFault] {
    plans.flatMap(\.options.script).filter { ($0.end ?? .zero) - $0.start >= .seconds(900) }
  }

  @Test func aBackendIsDownInOneSeedAndCutOffInAnother() throws {
    let plans = try plans().filter { !outages(in: [$0]).isEmpty }
    let effects = outages(in: plans).map { $0.description.split(separator: " ").prefix(2) }
    expectEqual(effects, [["kill", "db"], ["partition", "db|api,client"]])
    for plan in plans {
      let end = try require(plan.options.script[0].end)
      expectAtMost(end - plan.options.script[0].start, .seconds(1_200))
      expectEmpty(plan.options.faults)
      expectGreater(plan.options.timeLimit, end + .seconds(120))
    }
  }

  @Test(arguments: [
    ["time-limit": "20"], ["rate": "5"], ["nemesis": "kill"], ["exclude-faults": "db:kill,partition"],
  ])
  func someFlagsRuleOutALongOutage(flags: [String: String]) throws {
    expectEmpty(outages(in: try plans(1...27, flags)))
  }

  @Test func aSuiteGetsNoFaultThatWouldComeAfterIt() throws {
    let plans = try plans(isSuite: true)
    expectEmpty(outages(in: plans))
    expectEach(plans) { $0.options.longPause == nil }
    try expectAny(self.plans()) { $0.options.longPause != nil }
  }

  @Test func `a service with unknown volumes is recreated only on request`() throws {
    let drawn = try plans(1...108, ["exclude-faults": "api:pause"], edit: { $0.keptContainers = ["db"] })
    let recreating: [SimulationPlan] = drawn.filter { $0.options.faults.contains(.recreate) }
    expectTrue(!recreating.isEmpty)
    for plan in recreating { expectContains(plan.neededArguments, "api:pause,db:recreate") }
    for plan in drawn { expectLacks(plan.command, "recreate db") }
    let asked = try plans(1...27, ["nemesis": "recreate"], edit: { $0.keptContainers = ["db"] })
    for plan in asked { expectEmpty(plan.options.excludedFaults) }
  }

  @Test func `faults begin within a short suite`() throws {
    let timing = SuiteTiming(nanoseconds: [4_000_000, 40_000_000])
    let drawn = try plans(1...100, isSuite: true, edit: { $0.suiteTiming = timing })
    for options in drawn.map(\.options) {
      for kind in options.faults { expectTrue(options.startsAtCalls(kind)) }
      for fault in options.script {
        expectLess(fault.start.milliseconds, 4 * options.latency.mean)
        try expectEqual(ScriptedFault(parsing: "\(fault)"), fault)
      }
    }
    for kind in Swarm.allFaults { expectAny(drawn) { $0.options.has(kind) } }
  }

  @Test func `a long suite keeps its random faults`() throws {
    let timing = SuiteTiming(nanoseconds: [200_000_000_000, 201_000_000_000])
    let fitted = try plans(isSuite: true, edit: { $0.suiteTiming = timing })
    try expectEqual(plans(isSuite: true), fitted)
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
    expectEqual(victims, [[1], [2]])
  }

  @Test func seedsChooseOnlyAmongFaultsThatCanTakeEffect() throws {
    let possible: [Fault] = [.kill, .stop, .pause, .stall]
    let excluded = "partition,power-loss,loss,reset,split,dns,recreate,api:pause"
    let drawn = try plans(1...40, ["exclude-faults": excluded, "time-limit": "20", "clock-jump": "0"])
    let faults = Set(drawn.flatMap(\.options.faults))
    let quiet = drawn.filter { $0.options.faults.isEmpty }
    expectEqual(faults, Set(possible))
    expectAtMost(quiet.count, 3)
    expectEach(drawn) { $0.options.timeLimit == .seconds(20) && $0.options.longPause == nil }
  }

  @Test(arguments: [Fault.loss, Fault.duplicate]) func aSingleKindOfFaultMeetsManyConditions(fault: Fault)
    throws
  {
    let drawn = try plans(1...40, ["nemesis": fault.rawValue])
    expectGreater(Set(drawn.map(\.options.latency.mean)).count, 2)
    expectAny(drawn) { !$0.conditions.switchesAtLocks }
    expectEach(drawn) { $0.conditions.clockJump == 0 }
  }

  @Test func seedsVaryTheThreadOrderAndAreStoredWithIt() throws {
    let drawn = try plans(1...50)
    expectEqual(Set(drawn.map(\.conditions.threadOrder)).count, ThreadOrder.allCases.count)
    for var plan in drawn {
      plan.options.spared = SparedNodes()
      try expectEqual(SimulationPlan(json: plan.json), plan)
    }
  }
}

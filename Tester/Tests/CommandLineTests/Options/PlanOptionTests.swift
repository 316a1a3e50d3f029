import EddyHistory
import EddyNetwork
import EddyNode
import EddyRun
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

/// The one table of options: what it writes it reads.
@Suite(.threaded) struct PlanOptionTests {
  @Test(arguments: [100]) func aFileOfOptionsGivesThePlanBack(plans: Int) throws {
    var generator = PlanGenerator(seed: 1)
    for _ in 0..<plans {
      let plan = generator.plan()
      let text = JSONValue.object(plan.json).description
      guard case .object(let json) = try JSONValue(parsing: text) else {
        Issue.record("\(text) is no object")
        continue
      }
      try expectEqual(SimulationPlan(json: json), plan, "\(text)")
      try expectEqual(TestOptions(json: json), plan.options)
    }
  }

  @Test func aFileOfOptionsGivesTheProgramBack() throws {
    var generator = PlanGenerator(seed: 1)
    var plan = generator.plan()
    plan.programFlags = ["--bin", "./node.py", "--env", "A=b"]
    try expectEqual(SimulationPlan(json: plan.json), plan)
  }

  @Test func withoutOptionsAPlanIsAsTestOptionsSays() throws {
    try expectEqual(
      SimulationPlan([:]),
      SimulationPlan(
        TestOptions(workload: WorkloadRegistry.standard, nodes: ["n1", "n2", "n3", "n4", "n5"])))
  }

  @Test(arguments: ["random-schedule", "thread-priorities", "switch-at-locks"])
  func optionsOfThreadsAreStoredAndReplayed(_ name: String) throws {
    var plan = try SimulationPlan([name: "yes"])
    plan.programFlags = ["--bin", "node"]
    expectContains(plan.neededArguments, "--" + name)
    try expectEqual(SimulationPlan(json: plan.json), plan)
  }

  @Test func aReplayCommandKeepsDrawnFaultsOptional() throws {
    let given = ["workload": "echo", "node-count": "3"]
    var plans: [SimulationPlan] = []
    for seed in UInt64(1)...20 {
      let flags = given.merging(["seed": "\(seed)"]) { $1 }
      plans.append(
        try Swarm(.swarm, target: SwarmTarget(), asked: SimulationPlan(flags), given: flags).plan())
    }
    var plan = try require(plans.first { $0.options.faults.count > 1 })
    let kinds: String = plan.options.faults.map(\.rawValue).joined(separator: ",")
    expectContains(plan.command, "--optional-faults \(kinds) --")
    try expectEqual(SimulationPlan(json: plan.json), plan)
    plan.options.faults = []
    expectLacks(plan.command, "--optional-faults")
  }

  @Test func everyOptionHasANameOfItsOwnAndAHelp() {
    expectEqual(Set(PlanOption.all.map(\.name)).count, PlanOption.all.count)
    for option in PlanOption.all {
      expectGreater(option.help.count, 10)
      expectLacks(option.help, "\(Int.max)")
      expectNotEqual(option.standard?.contains("\(Int.max)"), true)
    }
  }

  @Test func whatAnOptionTakesAsItsDefaultItReads() throws {
    for option in PlanOption.all { if let text = option.standard { try option.check(text) } }
  }

  @Test func otherKeysOfAFileArePassedOver() throws {
    let options = try TestOptions(json: ["workload": "kafka", "bin": "/bin/cat", "origin": 17])
    expectEqual(options.workload, "kafka")
  }

  @Test(arguments: [
    ("rate", "-3", "must not be negative"), ("rate", "fast", "must be a number"),
    ("rate", "inf", "must be a number"), ("rate", "1e12", "must be at most 1000000000"),
    ("latency", "1e7", "must be at most 1000000"),
    ("node-count", "0", "must be positive"), ("node-count", "-1", "must be positive"),
    ("node-count", "2.5", "not a fraction"),
    ("node-count", "0x3", "must be a whole number in decimal digits"),
    ("node-count", "99999999999999999999", "must be at most 100000"),
    ("node-count", "-99999999999999999999", "must be positive"),
    ("node-count", "x", "must be a whole number"),
    ("concurrency", "99999999999999999999", "must be at most 1000000"),
    ("time-limit", "0", "must be positive"),
    ("nemesis", "foo", "must be one of partition, kill, pause, loss, duplicate, power-loss"),
    ("nemesis", ",", "must list at least one of partition"),
    ("nemesis-interval", "0.0001", "must be at least 1 ms"),
    ("topology", "ring", "must be one of line, grid"), ("availability", "2", "from 0 to 1, or total"),
    ("nodes", "a,b,a", "must not list a twice"), ("nodes", "c0", "c0, which is reserved for a client"),
    ("nodes", "lin-kv", "reserved for a Maelstrom service"), ("nodes", "../a", "must contain only letters"),
    ("concurrency", "0n", "must be positive"), ("concurrency", "n", "per node such as 3n"),
    ("concurrency", "9223372036854775807n", "must be at most"),
    ("seed", "-1", "from 0 to 18446744073709551615"),
    ("without", "5-3", "such as 0-17,20"), ("without", "1,,2", "such as 0-17,20"),
    ("clock-drift", "1000000", "must be at most 999999"), ("link-spread", "-1", "must not be negative"),
    ("disk", "no", "must be yes"), ("disk-latency", "-1", "must not be negative"),
    ("disk-faults", "burn", "must be one of lose, tear, slow, full"),
    ("delay", "5", "such as 1042:250 (got \"5\")"), ("delay", "5:x", "must be a number"),
    ("delay", "5:0", "a delay of more than 0 ms"), ("delay", "x:5", "such as 0-17,20"),
    ("drop", "-1", "such as 0-17,20"), ("without-faults", "a", "such as 0-17,20"),
    ("fault", "kill n1 1..2; burn", "\"burn\" in \"burn\" is not a fault"),
    ("fault", "kill n1 1..2;", "must specify a fault, such as"),
    ("key-count", "0", "must be positive"), ("workload", "no", "must be one of broadcast, echo"),
  ])
  func aBadValueIsToldWhatIsWrong(name: String, text: String, reason: String) throws {
    let option = try require(PlanOption.all.first { $0.name == name })
    let error = #expect(throws: OptionError.self) { try option.check(text) }
    expectContains(error?.description, reason)
  }

  @Test func delaysAreGroupedByTheirLength() throws {
    var plan = try SimulationPlan(["delay": "9:20,1042:250,7-8:20,3:0.5,3:1"])
    expectEqual(PlanOption.delay.text(plan), "3:1,7-9:20,1042:250")
    plan.options.messageChanges.delays = [:]
    expectEqual(PlanOption.delay.text(plan), nil)
  }

  @Test func faultsOfAScriptAreAListInTheFile() throws {
    let plan = try SimulationPlan(["fault": "partition n0,n1|n2 2..5; kill n2 at 3, restart at 4"])
    expectEqual(plan.options.script.count, 2)
    expectEqual(plan.json["fault"], ["partition n0,n1|n2 2..5", "kill n2 3..4"])
    expectContains(plan.command, " --fault 'partition n0,n1|n2 2..5; kill n2 3..4' ")
  }

  @Test func skippedOperationsAreRanges() throws {
    var plan = try SimulationPlan([:])
    plan.options.skippedOperations = Set(0...17).union([20, 22, 23])
    expectEqual(PlanOption.without.text(plan), "0-17,20,22-23")
  }
}

import ArgumentParser
import EddyHistory
import EddyRun
import Foundation
import TesterSupport
import Testing

@testable import EddyCommandLine
@testable import EddyEngine

/// Which runs can have losses of power and faults of disks.
@Suite(.threaded) struct PowerLossFlagTests {
  static let program = "-w g-set --bin /bin/cat"
  static let withoutFiles = "simulate -w echo --bin \(Files.executable("eddy-node"))"

  func words(_ text: String) -> [String] { text.split(separator: " ").map(String.init) }

  func plans(_ flags: String, seeds: ClosedRange<UInt64>) throws -> [SimulationPlan] {
    let planner = try Planner(simulating: words(flags))
    return try seeds.map { try planner.plan(seed: $0) }
  }

  @Test(
    .needsPtrace,
    arguments: [
      ("\(withoutFiles) --nemesis wipe", "no more data than kill: there is no data directory"),
      (
        "\(withoutFiles) --bin n1=\(Files.executable("eddy-node")) --nemesis wipe",
        "Store the program's files in $EDDY_DATA_DIR"
      ),
      ("test \(program) --nemesis kill,power-loss -- {dir}", "power-loss is not supported in real time"),
      ("\(withoutFiles) --nemesis power-loss", "power-loss requires a simulated disk"),
      ("simulate -w kafka --nemesis wipe", "built-in kafka nodes store nothing on disk"),
      ("simulate -w lin-kv --nemesis wipe --no-disk", "--no-disk disables disks"),
      ("\(withoutFiles) --disk-faults fail", "Store the program's files in $EDDY_DATA_DIR"),
      (
        "simulate \(program) --nemesis kill --disk-faults strict -- --data={dir}",
        "this run has no power loss. Add --nemesis"
      ),
      ("simulate -w lin-kv --nemesis power-loss --disk-faults strict", "strict applies only to programs"),
      ("simulate -w lin-kv --nemesis gave-up", "must be one of"),
      ("simulate -w lin-kv --disk-faults burn", "must be one of lose, tear, slow, full, fail, strict"),
    ])
  func whatWouldDoNothingIsRefused(command: String, reason: String) throws {
    let (code, text) = try eddy(words(command))
    expectEqual(code, 254, "\(text)")
    expectContains(text, reason)
  }

  @Test(
    .needsPtrace, arguments: [("power-loss", ["{dir}"]), ("power-loss", []), ("kill", ["{dir}"])])
  func onlyAPowerLossRestartsTheMonotonicClocks(fault: String, arguments: [String]) throws {
    let store = TestPath.temporary()
    defer { try? FileManager.default.removeItem(at: store) }
    let node = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Nodes/clocks.py")
    let (code, text) = try eddy(
      words("simulate -w echo --node-count 1 --time-limit 12 --uptime 90 --log-stderr")
        + (arguments.isEmpty ? ["--no-disk"] : [])
        + ["--store", store.path, "--bin", node.path, "--fault", "\(fault) n0 2..9.2", "--"] + arguments)
    expectEqual(code, 0, "\(text)")
    let starts = text.split(separator: "\n").filter { $0.contains("clocks ") }.map {
      $0.split(separator: " ").suffix(4).compactMap { Int($0) }
    }
    let first = try require(starts.first?.first)
    let second = fault == "kill" ? first + 9 : 0
    expectGreater(first, 3600)
    expectEqual(starts, [[first, first, first, 0], [second, second, second, 9]])
  }

  @Test(.needsPtrace) func onlyTheBuiltInNodesGetNarrowLinksAndRetriesFromASwarm() throws {
    for (flags, isBuiltIn) in [("-w g-set", true), (Self.program, false)] {
      let plans = try plans(flags + " --swarm", seeds: 1...60)
      expectEqual(plans.contains { $0.options.bandwidth != nil }, isBuiltIn)
      expectEqual(plans.contains { $0.arguments.contains("--client-retries") }, isBuiltIn)
      expectEqual(
        plans.contains { $0.conditions.slowNodes > 1 && $0.conditions.processingDelay > 300 }, isBuiltIn)
      expectEqual(Set(plans.map(\.conditions.longestUptime)), [0, 90])
    }
    try expectNone(plans("-w g-counter --swarm", seeds: 1...60)) { $0.arguments.contains("--client-retries") }
  }

  @Test func aScriptedLossInRealTimeIsAUsageError() throws {
    let (code, text) = try eddy(["test", "-w", "lin-kv", "--fault", "power-loss n1 1..2"])
    expectEqual(code, 254, "\(text)")
    expectContains(text, "'eddy simulate'")
  }

  @Test(
    .needsPtrace,
    arguments: [
      "-w lin-kv --nemesis power-loss --disk-faults fail,tear",
      "\(program) --nemesis power-loss -- {dir}",
      "\(program) --nemesis kill --disk-faults strict,lose,fail --disk-latency 3 -- --data={dir}/a",
    ])
  func aRunWithDisksIsRepeatedByItsCommandAndByItsFile(flags: String) throws {
    let plan = try plans(flags, seeds: 1...1)[0]
    expectNotNil(plan.disks)
    expectTrue(plan.losesPower)
    try expectEqual(Planner(simulating: plan.arguments).plan(), plan)
    try expectEqual(SimulationPlan(json: plan.json), plan)
  }

  @Test(
    .needsPtrace,
    arguments: [
      "-w lin-kv --no-disk --nemesis power-loss", "-w broadcast --no-disk --nemesis power-loss",
      "-w kafka --nemesis power-loss", "\(program) --nemesis power-loss --no-disk",
    ])
  func aNodeWithoutADiskCanLosePower(flags: String) throws {
    let plan = try plans(flags, seeds: 1...1)[0]
    expectTrue(plan.options.has(.powerLoss))
    expectNil(plan.disks)
    try expectEqual(Planner(simulating: plan.arguments).plan(), plan)
    try expectEqual(SimulationPlan(json: plan.json), plan)
  }

  @Test func aDiskFlagOverridesNoDiskWithAWarning() throws {
    let plan = try plans("-w broadcast --no-disk --disk-latency 5", seeds: 1...1)[0]
    expectContains(PlanOption.warnings(on: [.noDisk], in: plan).first?.text, "--no-disk has no effect")
  }

  /// A swarm must reach these rare scenarios, because each can hide a bug of its own.
  @Test(arguments: [
    ("-w lin-kv", "power-loss n[012] 80.6..80.61"), ("-w kafka", "power-loss.* --no-disk"),
    ("-w broadcast", "kill n0 6.1...* --value-size 1000000"),
    ("-w g-set -- --ack replicated", "wipe n. 29.5..30"),
  ])
  func aSwarmRebootsNodesAndKillsSenders(flags: String, scenario: String) throws {
    let planner = try Planner(simulating: words("--swarm " + flags))
    let pattern = try NSRegularExpression(pattern: scenario)
    let seed = try (1...400 as ClosedRange<UInt64>).first { seed in
      let command = try planner.plan(seed: seed).command
      return pattern.firstMatch(in: command, range: NSRange(command.startIndex..., in: command)) != nil
    }
    expectNotNil(seed)
  }

  @Test(.needsPtrace) func aSwarmDrawsForProgramsOnlyWhatEveryRightServerSurvives() throws {
    let plans = try plans("\(Self.program) --swarm -- {dir}", seeds: 1...40)
    expectContains((8...25), plans.count { $0.losesPower })
    for plan in plans {
      expectEqual(plan.disks != nil, plan.options.has(.powerLoss))
      expectEach(plan.disks?.faultNames ?? []) { $0 == "slow" }
    }
  }

  @Test(
    .needsPtrace,
    arguments: [
      "\(program) --swarm"
    ])
  func aSwarmOfNodesWithoutDisksHasNoLossOfPower(flags: String) throws {
    for plan in try plans(flags, seeds: 1...15) { expectEqual(plan.disks, nil) }
  }

  @Test(.needsPtrace) func aStrictSwarmAlwaysLosesPower() throws {
    for plan in try plans("\(Self.program) --swarm --disk-faults strict -- {dir}", seeds: 1...10) {
      expectTrue(plan.losesPower)
    }
  }
}

import EddyHistory
import EddyNetwork
import EddyNode
import EddyTiming
import Foundation
import TesterSupport
import Testing

/// What `eddy test` is as a process: one thread, no child that outlives it, files that tell all.
@Suite(.threaded) struct ProcessTests {
  /// Starts a long run, and waits until operations are under way.
  private func longRun() throws -> WorkbenchRun {
    let run = try WorkbenchRun(
      "echo", on: "echo", "--node-count", "3", "--rate", "50", "--time-limit", "6000", "--verbose")
    try run.start()
    try run.waitForOperations()
    return run
  }

  private func expectNoneRuns(_ nodes: [Int32], after run: WorkbenchRun) throws {
    expectEqual(nodes.count, 3)
    try run.wait(for: "the nodes' end") { !nodes.contains(where: isRunning) }
  }

  @Test func nodesDieWithAKilledWorkbench() throws {
    let run = try longRun()
    let nodes = run.nodeProcesses(3)
    expectEach(nodes, satisfies: isRunning)
    kill(run.process.processIdentifier, SIGKILL)
    run.end()
    try expectNoneRuns(nodes, after: run)
  }

  @Test(arguments: [SIGKILL, SIGTERM])
  func whatNodesStartedDiesWithTheWorkbench(signal: Int32) throws {
    let run = try WorkbenchRun("echo", on: "helped", "--node-count", "2", "--time-limit", "6000", "--verbose")
    try run.start()
    try run.waitForOperations()
    let helpers = try (0..<2).map { node in
      let log = run.stored("node-logs/n\(node).log")
      let match = try require(log.firstMatch(of: /helper (\d+)/))
      return try require(Int32(match.1))
    }
    expectEach(helpers, satisfies: isRunning)
    kill(run.process.processIdentifier, signal)
    run.end()
    try run.wait(for: "the helpers' end") { !helpers.contains(where: isRunning) }
  }

  @Test(arguments: [(SIGINT, 130), (SIGTERM, 143), (SIGHUP, 129)] as [(Int32, Int32)])
  func aSignalEndsTheRunAndItsNodesAndKeepsWhatThereIs(signal: Int32, exitCode: Int32) throws {
    let run = try longRun()
    let nodes = run.nodeProcesses(3)
    kill(run.process.processIdentifier, signal)
    run.end()
    expectEqual(run.process.terminationReason, .exit)
    expectEqual(run.process.terminationStatus, exitCode)
    try expectNoneRuns(nodes, after: run)
    expectTrue(try !run.history().isEmpty)
    try expectEqual(run.results()["valid?"], "unknown")
    expectContains(run.errors, "interrupted by signal \(signal)")
  }

  @Test func nodesAreGoneWhenARunHasEnded() throws {
    let run = try WorkbenchRun("echo", on: "echo", "--node-count", "3", "--rate", "20", "--time-limit", "1")
    try expectEqual(run.exitCode(), 0)
    let nodes = run.nodeProcesses(3)
    expectEqual(nodes.count, 3)
    #expect(!nodes.contains(where: isRunning))
  }

  @Test func theWorkbenchIsOneThread() throws {
    let run = try longRun()
    let threads = try FileManager.default.contentsOfDirectory(
      atPath: "/proc/\(run.process.processIdentifier)/task")
    expectEqual(threads.count, 1)
    kill(run.process.processIdentifier, SIGKILL)
    run.end()
  }

  @Test func nodesThatAreKilledAndPausedComeBack() throws {
    let run = try WorkbenchRun(
      "unique-ids", on: "unique_ids", "--node-count", "3", "--concurrency", "10n", "--rate", "20",
      "--time-limit", "6", "--nemesis", "pause", "--nemesis-interval", "0.2", "--fault",
      "kill n0 at 1, restart at 1.5", "--liveness", "\(hangLimit)")
    try expectEqual(run.exitCode(), 0)
    let functions = Set(try run.history().map(\.function))
    #expect(functions.isSuperset(of: ["kill", "start", "pause", "resume"]))
    let starts = run.stored("node-logs/n0.log").split(separator: "\n").filter { $0.hasPrefix("pid") }
    expectGreater(starts.count, 1, "a log goes on where the node's last life ended")
  }

  @Test func theSameSeedInvokesTheSameOperations() throws {
    var sequences: [[String]] = []
    for _ in 0..<2 {
      let run = try WorkbenchRun(
        "echo", on: "echo", "--node-count", "2", "--rate", "100", "--time-limit", "1", "--seed", "42")
      try expectEqual(run.exitCode(), 0)
      let invocations = try run.history().filter { $0.kind == .invoke }
      sequences.append(invocations.map { "\($0.function) \($0.value?.description ?? "")" })
    }
    let length = try require(sequences.map(\.count).min())
    expectGreater(length, 20)
    expectEqual(sequences[0].prefix(length), sequences[1].prefix(length))
  }

  @Test func theSeedIsTheFirstThingPrinted() throws {
    let run = try WorkbenchRun("echo", on: "echo", "--time-limit", "0.2")
    _ = try run.exitCode()
    let seed = try require(run.output.firstMatch(of: /^Seed: (\d+)\n/))
    try expectEqual(JSONValue(parsing: run.stored("options.json"))["seed"], .string(String(seed.1)))
  }

  @Test func aCorrectBroadcastNodeIsValidAndEveryMessageIsOnRecord() throws {
    let run = try WorkbenchRun(
      "broadcast", on: "broadcast", "--node-count", "5", "--rate", "50", "--time-limit", "1", "--latency",
      "30")
    try expectEqual(run.exitCode(), 0)
    try expectEqual(run.results()["workload"]?["lost-count"], 0)
    let gossip = try run.messages().filter { $0.type == "gossip" }
    expectTrue(!gossip.isEmpty)
    expectEach(gossip) { $0.received.count == 1 }
    expectEach(gossip) { $0.received[0] - $0.sent >= .milliseconds(30) }
    try expectEqual(run.results()["net"]?["servers"]?["msg-count"], .integer(gossip.count))
  }

  @Test func runsAreRepeatedUntilOneIsNotValid() throws {
    func seeds(_ faults: [String]) throws -> (exitCode: Int32, seeds: [Substring]) {
      let run = try WorkbenchRun(
        "echo", on: "echo", faults: faults, "--nodes", "left,right", "--time-limit", "0.2", "--rate", "100",
        "--test-count", "2", "--seed", "7")
      let exitCode = try run.exitCode()
      expectTrue(!run.stored("node-logs/right.log").isEmpty)
      return (exitCode, run.output.matches(of: /Seed: (\d+)/).map(\.1))
    }
    #expect(try seeds([]) == (0, ["7", "8"]))
    #expect(try seeds(["changes"]) == (1, ["7"]))
  }

  @Test func logFlagsShowWhatNodesWriteAndSend() throws {
    let run = try WorkbenchRun(
      "echo", on: "echo", "--node-count", "1", "--time-limit", "0.2", "--log-stderr", "--log-net-send",
      "--log-net-recv", "--log-ops", "--rate", "50", "--nemesis", "partition", "--nemesis-interval", "0.01")
    try expectEqual(run.exitCode(), 2, "one node has no partition")
    #expect(run.errors.contains(/n0: pid \d+\n/))
    #expect(run.errors.contains(/sent +\{"src":"c0","dest":"n0","body":\{"type":"init"/))
    #expect(run.errors.contains(/received +.*init_ok/))
    #expect(run.errors.contains(/\n0\.\d{3} s  process 0  invoke  echo  "Please echo \d+"\n/))
    #expect(run.errors.contains(/\n\d+\.\d{3} s  nemesis  info  start-partition  \{/))
    expectEqual(run.nodeProcesses(1).count, 1, "the log's file gets it too")
  }
}

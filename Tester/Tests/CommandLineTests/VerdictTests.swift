import EddyNode
import Foundation
import TesterSupport
import Testing

/// Right nodes pass, and planted faults are found, each under its name.
@Suite(.threaded) struct VerdictTests {
  @Test func pythonIsPresent() throws {
    let python = Process()
    python.executableURL = URL(filePath: "/usr/bin/env")
    python.arguments = ["python3", "-c", ""]
    try python.run()
    python.waitUntilExit()
    expectEqual(python.terminationStatus, 0, "the nodes of these tests need python3 on PATH")
  }

  @Test func aRightEchoNodeInPythonIsValid() throws {
    let run = try WorkbenchRun("echo", on: "echo", "--node-count", "2", "--rate", "50", "--time-limit", "1")
    try expectEqual(run.exitCode(), 0)
    try expectEqual(run.results()["valid?"], true)
    expectContains(run.output, "\nValid: all checks passed.\n")
  }

  @Test func aRightGeneratorInPythonIsValid() throws {
    let run = try WorkbenchRun(
      "unique-ids", on: "unique_ids", "--node-count", "3", "--rate", "100", "--time-limit", "1",
      "--nemesis", "partition", "--nemesis-interval", "0.2", "--availability", "total")
    try expectEqual(run.exitCode(), 0)
    try expectEqual(run.results()["availability"]?["ok-fraction"], 1.0)
  }

  @Test func anEchoThatChangesThePayloadIsInvalid() throws {
    let run = try WorkbenchRun(
      "echo", on: "echo", faults: ["changes"], "--node-count", "1", "--rate", "50", "--time-limit", "1")
    try expectEqual(run.exitCode(), 1)
    try expectEqual(run.anomalies(), ["changed"])
    expectContains(run.output, "PLEASE ECHO")
  }

  @Test func aGeneratorThatRepeatsAnIDIsInvalid() throws {
    let run = try WorkbenchRun(
      "unique-ids", on: "unique_ids", faults: ["repeats"], "--node-count", "1", "--rate", "50",
      "--time-limit", "1")
    try expectEqual(run.exitCode(), 1)
    try expectEqual(run.anomalies(), ["duplicated"])
    #expect(run.output.contains(/"n0-\d+-9" was returned/))
  }

  @Test func aBroadcastThatDropsEveryTenthGossipIsInvalid() throws {
    let run = try WorkbenchRun(
      "broadcast", on: "broadcast", faults: ["drops"], "--node-count", "3", "--rate", "50",
      "--time-limit", "2", "--seed", "1")
    try expectEqual(run.exitCode(), 1)
    try expectContains(run.anomalies(), "lost")
  }

  @Test func aReadThatHoldsAValueTwiceIsInvalid() throws {
    let run = try WorkbenchRun(
      "broadcast", on: "broadcast", faults: ["duplicates"], "--node-count", "2", "--rate", "50",
      "--time-limit", "1")
    try expectEqual(run.exitCode(), 1)
    try expectEqual(run.anomalies(), ["duplicated"])
  }

  @Test func nobodyCanTellWhenNothingHappened() throws {
    let run = try WorkbenchRun(
      "broadcast", on: "broadcast", "--node-count", "2", "--rate", "0", "--time-limit", "0.5")
    try expectEqual(run.exitCode(), 2)
    try expectEqual(run.results()["valid?"], "unknown")
  }
}

extension WorkbenchRun {
  /// The names of what the workload's checker found wrong, each once.
  fileprivate func anomalies() throws -> Set<String> {
    guard case .array(let anomalies)? = try results()["workload"]?["anomalies"] else { return [] }
    return Set(
      anomalies.compactMap { if case .string(let name)? = $0["name"] { name } else { nil } })
  }
}

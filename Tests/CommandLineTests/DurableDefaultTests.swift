import DaemonTesting
import Expectations
import Foundation
import Skipping
import TestPaths
import TestThreads
import Testing

/// Nodes keep their data through crashes without a flag.
@Suite(.threaded) final class DurableDefaultTests {
  private let store = TestPath.temporary()

  deinit { try? FileManager.default.removeItem(at: store) }

  private func run(_ command: String, fault: String? = nil) throws -> (code: Int32, text: String) {
    var words = command.split(separator: " ").map(String.init)
    words.insert(contentsOf: ["--store", store.path] + (fault.map { ["--fault", $0] } ?? []), at: 1)
    let outcome = try eddy(words)
    return (outcome.code, outcome.text)
  }

  private static let cluster = "--node-count 3 --rate 20 --time-limit 2"
  private static let program = "--bin \(DaemonProcess.path)"

  @Test(arguments: ["broadcast", "g-set"], ["kill", "power-loss"])
  func `built-in nodes survive a crash of all`(workload: String, fault: String) throws {
    let command = "simulate -w \(workload) \(Self.cluster) --no-reruns"
    let kept = try run(command, fault: "\(fault) n0,n1,n2 1..1.5")
    expectEqual(kept.code, 0, "\(kept.text)")
    let lost = try run(command + " --no-disk", fault: "\(fault) n0,n1,n2 1..1.5")
    expectEqual(lost.code, 1, "\(lost.text)")
    expectContains(lost.text, "--no-disk")
  }

  @Test(.needsPtrace, arguments: ["kill", "power-loss"])
  func `the program needs no argument`(fault: String) throws {
    let command = "simulate -w g-set \(Self.program) \(Self.cluster) --no-reruns"
    let kept = try run(command, fault: "\(fault) n0,n1,n2 1..1.5")
    expectEqual(kept.code, 0, "\(kept.text)")
    let lost = try run(command + " --no-disk", fault: "\(fault) n0,n1,n2 1..1.5")
    expectEqual(lost.code, 1, "\(lost.text)")
    try expectContains(run("replay \(store.path)/latest").text, "Invalid")
  }

  @Test(.needsPtrace, arguments: [("", true), ("-- --simple", false), ("--no-disk", false)])
  func `a swarm crashes a program that writes to its directory`(flags: String, isCrashed: Bool) throws {
    let text = try run("simulate -w broadcast \(Self.program) --swarm --list-faults \(flags)").text
    expectEqual(text.contains("on fsync"), isCrashed, "\(text)")
  }

  @Test(arguments: [("", "/node-data/n0"), ("--no-disk", ""), ("--env EDDY_DATA_DIR=/x", "/x")])
  func `a node in real time is told its run`(flags: String, directory: String) throws {
    try FileManager.default.createDirectory(at: store, withIntermediateDirectories: true)
    let script = store.appending(path: "node.sh")
    let text =
      "#!/bin/sh\necho \"$EDDY_WORKLOAD $EDDY_FSYNC [$EDDY_DATA_DIR]\" >&2\nexec \(DaemonProcess.path)\n"
    _ = FileManager.default.createFile(
      atPath: script.path, contents: Data(text.utf8), attributes: [.posixPermissions: 0o755])
    _ = try run("test -w echo --bin \(script.path) --node-count 1 --time-limit 0.1 \(flags)")
    let log = try String(contentsOf: store.appending(path: "latest/node-logs/n0.log"), encoding: .utf8)
    expectContains(log, "echo 0 [")
    expectContains(log, directory.isEmpty ? "[]" : directory + "]")
  }
}

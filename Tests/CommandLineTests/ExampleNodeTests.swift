import Expectations
import Foundation
import Skipping
import TestPaths
import TestThreads
import Testing

/// The nodes of `Examples/Nodes` are right under all faults, and those of `Examples/BuggyNodes` have one mistake.
///
/// `EDDY_EXAMPLE_SEEDS=1..100` sweeps more seeds.
@Suite(.threaded, .serialized) struct ExampleNodeTests {
  static func simulate(_ flags: String, _ more: [String]) throws -> (code: Int32, text: String) {
    let store = TestPath.temporary()
    defer { try? FileManager.default.removeItem(at: store) }
    return try eddy(
      ["simulate", "--store", store.path] + flags.split(separator: " ").map(String.init) + more)
  }

  /// Runs a program under faults of all kinds, with slow nodes and wrong clocks. All nodes are killed, and at the end all
  /// lose their power if they keep files.
  static func sweep(_ workload: String, _ program: String, seeds: String) throws -> (
    code: Int32, text: String
  ) {
    let isLight = ["broadcast", "g-set"].contains(workload)
    let keepsFiles = isLight || workload == "txn-rw-register"
    let models = workload == "txn-rw-register" ? "--consistency-models read-committed" : ""
    return try simulate(
      """
      -w \(workload) \(models) --node-count 3 --concurrency 4n --rate \(isLight ? 5 : 20) --time-limit 8 --latency 20 \
      --latency-dist exponential --nemesis partition,pause,kill,loss,duplicate --nemesis-interval 2 --slow-nodes 1 \
      --processing-delay 20 --clock-skew 5000 --clock-drift 10000 --clock-jump 60000 \(keepsFiles ? "--disk-faults tear,strict" : "") \
      --seeds \(ProcessInfo.processInfo.environment["EDDY_EXAMPLE_SEEDS"] ?? seeds)
      """,
      [
        "--fault", "kill n0,n1,n2 7..7.2; \(keepsFiles ? "power-loss" : "kill") n0,n1,n2 7.6..7.8", "--bin",
        program, "--", "{dir}",
      ])
  }

  @Test(
    .needsPtrace,
    arguments: [
      ("echo", "echo")
    ])
  func aNodeInPythonIsRightUnderAllFaults(workload: String, node: String) throws {
    let swept = try Self.sweep(workload, Files.example("Nodes/Python/\(node).py"), seeds: "1")
    expectEqual(swept.code, 0, "\(swept.text)")
  }

  static func duplicating(_ flags: String, _ node: String) throws -> (code: Int32, text: String) {
    try simulate(
      "--node-count 3 --concurrency 4n --rate 60 --time-limit 2 --latency 20 --latency-dist exponential \(flags)",
      ["--fault", "duplicate 50% 0..", "--bin", Files.example(node)])
  }

  /// The flags keep the planted mistake from showing.
  @Test(
    .needsPtrace,
    arguments: [
      ("-w broadcast", "BuggyNodes/flood.py")
    ])
  func aWrongNodeHasNoOtherMistake(flags: String, node: String) throws {
    let run = try Self.duplicating("\(flags) --seed 1", node)
    expectEqual(run.code, 0, "\(run.text)")
  }

  @Test func theWrongRegisterExecutesAForwardedWriteOnce() throws {
    let start = #"{"src":"c0","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n0","n1"]}}"#
    let write =
      #"{"src":"n0","body":{"type":"forward","client":"c1","request":{"type":"write","key":0,"value":1,"msg_id":1}}}"#
    let run = try output(
      of: "/bin/sh",
      ["-c", #"printf '%s\n' "$@" | "$0""#, Files.example("BuggyNodes/linkv.py"), start, write, write])
    expectEqual(run.text.ranges(of: "write_ok").count, 1, "\(run.text)")
  }

  /// A tick of its timer falls between the pieces.
  @Test func theNodeInTheShellTakesALineInPieces() throws {
    let pieces = [#"{"src":"c1","dest":"n1","body":{"type":"echo","ec"#, #"ho":"whole","msg_id":1}}"#]
    let run = try output(
      of: "/bin/sh",
      ["-c", #"(printf %s "$1"; sleep 0.7; echo "$2") | "$0""#, Files.example("Nodes/Shell/node.sh")] + pieces
    )
    expectContains(run.text, #""type":"echo_ok","in_reply_to":1,"echo":"whole""#)
  }
}

import Foundation
import TesterSupport
import Testing

/// The nodes of `Examples/Nodes` are right under all faults, and those of `Examples/BuggyNodes` have one mistake.
@Suite(.threaded, .serialized) struct ExampleNodeTests {
  static func simulate(_ flags: String, _ more: [String]) throws -> (code: Int32, text: String) {
    let store = TestPath.temporary()
    defer { try? FileManager.default.removeItem(at: store) }
    return try eddy(
      ["simulate", "--store", store.path] + flags.split(separator: " ").map(String.init) + more)
  }

  @Test(.needsPtrace) func aSingleNodeInPythonIsRightUnderSomeFaults() throws {
    let run = try Self.simulate(
      "-w echo --node-count 1 --rate 20 --time-limit 2 --latency 20 --seed 1",
      [
        "--fault", "pause n0 0.2..0.4; kill n0 1..1.2", "--bin",
        Files.example("Nodes/Python/echo.py"), "--", "{dir}",
      ])
    expectEqual(run.code, 0, "\(run.text)")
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

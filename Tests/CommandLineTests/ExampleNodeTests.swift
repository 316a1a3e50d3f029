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
  private static func simulate(_ flags: String, _ more: [String]) throws -> (code: Int32, text: String) {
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

  private static func duplicating(_ flags: String, _ node: String) throws -> (code: Int32, text: String) {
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

  @Suite(.long) struct Long {
    private let suite = ExampleNodeTests()

    @Test(
      .needsPtrace,
      arguments: [
        ("unique-ids", "unique-ids"), ("broadcast", "threads"), ("broadcast", "coroutines"),
        ("g-set", "g-set"), ("g-counter", "g-counter"), ("pn-counter", "g-counter"), ("kafka", "kafka"),
        ("lin-kv", "lin-kv"), ("txn-rw-register", "txn-rw-register"), ("txn-list-append", "txn-list-append"),
      ])
    func aNodeInPythonIsRightUnderAllFaults(workload: String, node: String) throws {
      try suite.aNodeInPythonIsRightUnderAllFaults(workload: workload, node: node)
    }

    @Test(
      .needsPtrace,
      arguments: [
        ("Ruby/node.rb", "ruby"), ("JavaScript/node.js", "node"), ("Shell/node.sh", "sh"),
        ("build/go-static", "go"),
        ("build/rust", "rustc"), ("build/swift", "swiftc"), ("Java/node.sh", "javac"),
        ("build/c-epoll", "cc"),
      ])
    func theNodeInEachLanguageIsRightUnderAllFaults(node: String, tool: String) throws {
      let program = Files.example("Nodes/\(node)")
      let product = tool == "javac" ? Files.example("Nodes/build/java") : program
      guard isInstalled(tool), FileManager.default.fileExists(atPath: product) else {
        return try skip("\(node) needs \(tool) and make -C Examples/Nodes")
      }
      let store = TestPath.temporary()
      defer { try? FileManager.default.removeItem(at: store) }
      // A real pause interrupts some calls that wait.
      let words = ["test", "-w", "echo", "--node-count", "1", "--rate", "20", "--time-limit", "0.6"]
      let paused = try eddy(
        words + ["--store", store.path, "--bin", program, "--fault", "pause n0 0.2..0.4"])
      expectEqual(paused.code, 0, "\(paused.text)")
      let swept = try ExampleNodeTests.sweep("broadcast", program, seeds: "1")
      expectEqual(swept.code, 0, "\(swept.text)")
    }

    @Test(.needs("cc"), .needsPtrace) func theNodeWithThreadsInCIsRightUnderAllFaults() throws {
      let program = TestPath.temporary()
      defer { try? FileManager.default.removeItem(at: program) }
      let built = try output(
        of: "/usr/bin/env", ["cc", "-pthread", "-o", program.path, Files.example("Nodes/C/threads.c")])
      try requireEqual(built.code, 0, "\(built.text)")
      let swept = try ExampleNodeTests.sweep("broadcast", program.path, seeds: "1")
      expectEqual(swept.code, 0, "\(swept.text)")
    }

    /// The refusal of a second copy overtakes the answer to the first, or a late copy undoes a later write.
    @Test(.needsPtrace, arguments: ["g-counter", "kafka", "lin-kv", "txn-list-append"])
    func aRequestThatArrivesTwiceHasOneEffect(workload: String) throws {
      let run = try ExampleNodeTests.duplicating(
        "-w \(workload) --key-count 1 --receivers independent --rate 100 --seed 1",
        "Nodes/Python/\(workload).py")
      expectEqual(run.code, 0, "\(run.text)")
    }

    /// Calls one after the other would take longer than a client waits, and old requests would keep new ones waiting.
    @Test(.needsPtrace, arguments: ["g-counter", "kafka", "txn-list-append"])
    func manyNodesOnASlowNetworkAnswer(workload: String) throws {
      let run = try ExampleNodeTests.simulate(
        """
        -w \(workload) --node-count 9 --concurrency 3n --rate 50 --time-limit 5 --latency 200 \
        --latency-dist exponential --liveness 12 --nemesis loss --seeds 2
        """, ["--bin", Files.example("Nodes/Python/\(workload).py")])
      expectEqual(run.code, 0, "\(run.text)")
    }

    @Test(
      .needsPtrace,
      arguments: [
        ("-w txn-list-append --consistency-models snapshot-isolation", "BuggyNodes/txn.py"),
        (
          "-w g-counter --node-count 1 --concurrency 1 --rate 2 --latency-dist constant",
          "BuggyNodes/counter.py"
        ),
        (
          "-w g-counter --node-count 1 --concurrency 1 --rate 2 --latency-dist constant",
          "Nodes/Python/counter.py"
        ),
      ])
    func aWrongNodeHasNoOtherMistake(flags: String, node: String) throws {
      try suite.aWrongNodeHasNoOtherMistake(flags: flags, node: node)
    }
  }
}

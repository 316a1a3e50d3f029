import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension ExampleNodeTests {
  /// Runs a program under faults of all kinds, with slow nodes and wrong clocks. All nodes are killed, and at the end all
  /// lose their power if they keep files.
  ///
  /// `EDDY_EXAMPLE_SEEDS=1..100` sweeps more seeds.
  private static func sweep(_ workload: String, _ program: String, seeds: String) throws -> (
    code: Int32, text: String
  ) {
    let isLight = ["broadcast", "g-set"].contains(workload)
    let keepsFiles = isLight || workload == "txn-rw-register"
    let models = workload == "txn-rw-register" ? "--consistency-models read-committed" : ""
    return try simulate(
      """
      -w \(workload) \(models) --node-count 3 --concurrency 4n --rate \(isLight ? 5 : 20) --time-limit 8 --latency 20 \
      --latency-dist exponential --nemesis partition,pause,kill,loss,duplicate --optional-faults loss,duplicate \
      --nemesis-interval 2 --slow-nodes 1 \
      --processing-delay 20 --clock-skew 5000 --clock-drift 10000 --clock-jump 60000 \(keepsFiles ? "--disk-faults tear,strict" : "") \
      --seeds \(ProcessInfo.processInfo.environment["EDDY_EXAMPLE_SEEDS"] ?? seeds)
      """,
      [
        "--fault", "kill n0,n1,n2 7..7.2; \(keepsFiles ? "power-loss" : "kill") n0,n1,n2 7.6..7.8", "--bin",
        program, "--", "{dir}",
      ])
  }

  @Suite(.long) struct Long {
    private let suite = ExampleNodeTests()

    @Test(
      .needsPtrace,
      arguments: [
        ("echo", "echo"), ("unique-ids", "unique-ids"), ("broadcast", "threads"), ("broadcast", "coroutines"),
        ("g-set", "g-set"), ("g-counter", "g-counter"), ("pn-counter", "g-counter"), ("kafka", "kafka"),
        ("lin-kv", "lin-kv"), ("txn-rw-register", "txn-rw-register"), ("txn-list-append", "txn-list-append"),
      ])
    func aNodeInPythonIsRightUnderAllFaults(workload: String, node: String) throws {
      let swept = try ExampleNodeTests.sweep(workload, Files.example("Nodes/Python/\(node).py"), seeds: "1")
      expectEqual(swept.code, 0, "\(swept.text)")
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
        --latency-dist exponential --liveness 12 --nemesis loss --optional-faults loss --seeds 2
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

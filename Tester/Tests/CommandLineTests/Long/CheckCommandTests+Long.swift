import EddyNode
import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension CheckCommandTests {
  @Suite(.long) struct Long {
    private let suite: CheckCommandTests

    init() throws { suite = try CheckCommandTests() }

    @Test(
      arguments: [
        ("kafka-shift", 1), ("g-set-forget", 1), ("unique-ids-rare", 1),
      ] as [(String, Int32)])
    func aHistoryThatMaelstromRecordedIsJudged(name: String, code: Int32) throws {
      try suite.aHistoryThatMaelstromRecordedIsJudged(name: name, code: code)
    }

    /// The account of a stored run names faults and messages, as that of the run itself.
    @Test(.needsNamespaces) func aRunOfOursKeepsItsExplanation() throws {
      let store = suite.directory.appending(path: "explained").path
      let flood = TestPath.root.appending(path: "Examples/BuggyNodes/flood.py").path
      let run = try eddy([
        "simulate", "-w", "broadcast", "--bin", flood, "--node-count", "3", "--rate", "3", "--time-limit",
        "2",
        "--latency", "100", "--fault", "partition n0|n1,n2 0..2", "--seed", "3", "--store", store,
      ])
      let again = try suite.check("\(store)/latest", "--store", store)
      let account = try require(run.text.firstMatch(of: /Explanation of lost:\n((?:  .*\n)*)/)).1
      #expect(account.contains("fault 0"))
      // A check recalls what the reruns have shown.
      let rerun = " a rerun that delivers the lost messages ("
      #expect(account.contains(rerun), "\(account)")
      #expect(again.text.contains(account), "\(again.text)")
    }

    @Test(
      arguments: ["g-set", "g-counter", "pn-counter", "kafka", "lin-kv"],
      [SIGINT, SIGKILL])
    func aRunThatWasInterruptedIsUnknown(workload: String, signal: Int32) throws {
      try suite.aRunThatWasInterruptedIsUnknown(workload: workload, signal: signal)
    }

    @Test(arguments: [("txn-list-append-ok-1", 0 as Int32), ("txn-list-append-psi-strict-serializable", 1)])
    func aHistoryOfListsThatJepsenRecordedIsJudged(run: String, code: Int32) throws {
      let result = try suite.check(suite.recorded(run), "-w", "txn-list-append", "--output", suite.output)
      expectEqual(result.code, code)
      expectContains(result.text, code == 0 ? "Valid" : "G-nonadjacent-item")
    }
  }
}

import EddyHistory
import EddyNode
import EddyReport
import EddyStore
import Foundation
import TesterSupport
import Testing

/// Runs that an earlier version has stored.
@Suite(.threaded) struct EarlierRunTests {
  private static let runs = URL(filePath: #filePath).deletingLastPathComponent().appending(
    path: "EarlierRuns")
  private static let workloads = [
    "broadcast", "echo", "g-counter", "g-set", "kafka", "lin-kv", "pn-counter", "txn-list-append",
    "txn-rw-register", "unique-ids",
  ]

  @Test(arguments: workloads) func aRunOfAnEarlierVersionOpensWhole(workload: String) throws {
    let directory = Self.runs.appending(path: workload)
    func lines(_ file: String) throws -> Int {
      try String(contentsOf: directory.appending(path: file), encoding: .utf8).split(separator: "\n").count
    }
    let run = try StoredRun(directory: directory.path)
    expectEqual(run.workload, workload)
    expectEqual(run.verdict, true)
    expectEqual(run.recording.history.count, try lines("history.jsonl"))
    expectEqual(run.recording.messages.count, try lines("messages.jsonl"))
    expectEqual(run.recording.states.count, ((try? lines("states.jsonl")) ?? 0))
  }
}

import EddyHistory
import EddyNode
import EddyReport
import EddyStore
import Foundation
import TestThreads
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
    #expect(run.workload == workload)
    #expect(run.verdict == true)
    #expect(run.recording.history.operations.count == (try lines("history.jsonl")))
    #expect(run.recording.messages.count == (try lines("messages.jsonl")))
    #expect(run.recording.states.count == ((try? lines("states.jsonl")) ?? 0))
  }
}

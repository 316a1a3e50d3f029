import EddyHistory
import EddyStore
import Expectations
import Skipping
import TestThreads
import Testing

/// The partitions in histories that Maelstrom recorded.
@Suite(.threaded) struct FaultTests {
  @Test func aPartitionHasItsKindAndItsNodes() throws {
    let run = try require(RecordedRun.all.first { $0.name == "g-set-own" })
    let history = try run.history()
    let fault = try require(history.faults.first)
    expectEqual(fault.record.title, "partition (majority)")
    expectEqual(fault.record.scope(among: ["n0", "n1", "n2", "n3", "n4"]), "n0 n4 | n1 n2 n3")
    expectEqual(fault.start, history.operations[0].time)
    expectEqual(fault.end, history.operations[3143].time)
  }
}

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

  /// The runs whose last partition the history does not see the end of: lin-kv has no final operations.
  private static let cutOff = ["lin-kv-ok-part"]

  @Suite(.long) struct Long {
    /// Each has an entry for what was ordered and one for what came of it.
    @Test(arguments: RecordedRun.all) func everyPartitionIsEffectiveAndEnds(run: RecordedRun) throws {
      let history = try run.history()
      let starts = history.operations.count { $0.function == "start-partition" }
      expectEqual(history.faults.count, starts / 2)
      for (index, fault) in history.faults.enumerated() {
        expectTrue(fault.record.isEffective)
        expectNotNil(fault.record.links.kind)
        let isOpen = FaultTests.cutOff.contains(run.name) && index == history.faults.count - 1
        expectEqual(fault.end.map { fault.start < $0 }, isOpen ? nil : true)
      }
    }
  }
}

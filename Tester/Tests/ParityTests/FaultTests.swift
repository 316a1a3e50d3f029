import EddyHistory
import EddyStore
import TesterSupport
import Testing

/// The partitions in histories that Maelstrom recorded.
@Suite(.threaded) struct FaultTests {
  @Test(arguments: [("broadcast-thrown2", "one", "n0 n1 n2 n3 | n4", 1...150)])
  func aPartitionHasItsKindAndItsNodes(name: String, kind: String, sides: String, entries: ClosedRange<Int>)
    throws
  {
    let run = try require(RecordedRun.all.first { $0.name == name })
    let history = try run.history()
    let fault = try require(history.faults.first)
    expectEqual(fault.record.title, "partition (\(kind))")
    expectEqual(fault.record.scope(among: ["n0", "n1", "n2", "n3", "n4"]), sides)
    expectEqual(fault.start, history[entries.lowerBound].time)
    expectEqual(fault.end, history[entries.upperBound].time)
  }
}

import EddyHistory
import EddyStore
import TesterSupport
import Testing

@testable import ParityTests

extension FaultTests {
  /// The runs whose last partition the history does not see the end of: lin-kv has no final operations.
  private static let cutOff = ["lin-kv-ok-part"]

  @Suite(.long) struct Long {
    private let suite = FaultTests()

    /// Each has an entry for what was ordered and one for what came of it.
    @Test(arguments: RecordedRun.all) func everyPartitionIsEffectiveAndEnds(run: RecordedRun) throws {
      let history = try run.history()
      let starts = history.count { $0.function == "start-partition" }
      expectEqual(history.faults.count, starts / 2)
      for (index, fault) in history.faults.enumerated() {
        expectTrue(fault.record.isEffective)
        expectNotNil(fault.record.links.kind)
        let isOpen = FaultTests.cutOff.contains(run.name) && index == history.faults.count - 1
        expectEqual(fault.end.map { fault.start < $0 }, isOpen ? nil : true)
      }
    }

    @Test(arguments: [("g-set-own", "majority", "n0 n4 | n1 n2 n3", 0...3143)])
    func aPartitionHasItsKindAndItsNodes(name: String, kind: String, sides: String, entries: ClosedRange<Int>)
      throws
    {
      try suite.aPartitionHasItsKindAndItsNodes(name: name, kind: kind, sides: sides, entries: entries)
    }
  }
}

import TesterSupport
import Testing

@testable import WorkloadFaultsTests

extension LongEntryTests {
  @Suite(.long) struct Long {
    @Test(arguments: [64, 80, 128, 400], [2, 3, 4, 6, 10, 16])
    func `a live sender on a narrow link finishes alone`(kilobits: Int, count: Int) throws {
      try LongEntryTests().`a live sender on a narrow link finishes alone`(kilobits: kilobits, count: count)
    }

    @Test(arguments: [4, 5, 9], [5.0, 100])
    func `several senders that are cut off at once are replaced as quickly`(nodes: Int, latency: Double)
      throws
    {
      for time in stride(from: 500, through: 4000, by: 270) {
        try LongEntryTests().`several senders that are cut off at once are replaced as quickly`(
          nodes: nodes, latency: latency, time: time)
      }
    }
  }
}

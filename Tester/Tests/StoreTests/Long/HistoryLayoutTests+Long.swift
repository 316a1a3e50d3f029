import EddyRun
import TesterSupport
import Testing

@testable import StoreTests

extension HistoryLayoutTests {
  @Suite(.long) struct Long {
    @Test(arguments: CheckerRegistry.names.filter { $0 != "none" })
    func `every checker has one verdict in every layout`(checker: String) throws {
      let suite = try HistoryLayoutTests()
      for seed in 2...4 { try suite.expectOneVerdict(of: checker, seed: seed) }
      for seed in 2...30 { try suite.expectNoAlarmFromCoarseClock(of: checker, seed: seed) }
    }
  }
}

import TesterSupport
import Testing

@testable import TransactionsTests

extension SequentialCheckerTests {
  @Suite(.long) struct Long {
    private let suite = SequentialCheckerTests()

    @Test(arguments: UInt64(1)...4) func shortHistoriesAreDecidedAsByTryingEveryOrder(seed: UInt64) {
      suite.shortHistoriesAreDecidedAsByTryingEveryOrder(seed: seed, count: 2_000)
    }

    @Test(arguments: [(200, 3), (200, 20), (2_000, 100_000)]) func aSerialHistoryIsValid(
      count: Int, values: Int
    ) {
      for seed in UInt64(1)...10 { suite.aSerialHistoryIsValid(seed: seed, count: count, values: values) }
    }
  }
}

import TesterSupport
import Testing

@testable import TransactionsTests

extension RepeatedValueTests {
  @Suite(.long) struct Long {
    private let suite = RepeatedValueTests()

    @Test(arguments: [(5, 200), (40, 20), (2_000, 1)] as [(Int, UInt64)])
    func aSerialHistoryIsValidUnderEveryModel(count: Int, seeds: UInt64) {
      for seed in 1...seeds { suite.aSerialHistoryIsValidUnderEveryModel(seed: seed, count: count) }
    }

    @Test(arguments: UInt64(1)...4) func shortHistoriesAreDecidedAsByTryingEveryOrder(seed: UInt64) {
      suite.shortHistoriesAreDecidedAsByTryingEveryOrder(seed: seed, count: 200)
    }
  }
}

import TesterSupport
import Testing

@testable import StoreTests

extension LogExcerptTests {
  @Suite(.long) struct Long {
    private let suite = LogExcerptTests()

    @Test(arguments: [5_000, 10_500, 20_000, 40_000, 100_000])
    func theFirstAndTheLastLinesAreThereAndTheOthersCounted(count: Int) throws {
      try suite.theFirstAndTheLastLinesAreThereAndTheOthersCounted(count: count)
    }
  }
}

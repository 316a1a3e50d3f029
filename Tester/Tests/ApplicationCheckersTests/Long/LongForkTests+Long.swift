import Skipping
import Testing

@testable import JudgesTests

extension LongForkTests {
  @Suite(.long) struct Long {
    private let suite = LongForkTests()

    @Test(arguments: [2_000])
    func theVerdictIsThatOfTryingEveryOrderOfTheWrites(rounds: Int) {
      suite.theVerdictIsThatOfTryingEveryOrderOfTheWrites(rounds: rounds)
    }
  }
}

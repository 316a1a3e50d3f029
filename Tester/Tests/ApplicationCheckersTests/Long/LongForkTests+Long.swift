import TesterSupport
import Testing

@testable import ApplicationCheckersTests

extension LongForkTests {
  @Suite(.long) struct Long {
    private let suite = LongForkTests()

    @Test(arguments: [2_000])
    func theVerdictIsThatOfTryingEveryOrderOfTheWrites(rounds: Int) {
      suite.theVerdictIsThatOfTryingEveryOrderOfTheWrites(rounds: rounds)
    }
  }
}

import TesterSupport
import Testing

@testable import CheckersTests

extension SetFullDefinitionTests {
  @Suite(.long) struct Long {
    private let suite = SetFullDefinitionTests()

    @Test(arguments: 16..<60 as Range<UInt64>)
    func agreesWithTheDefinitionOnRandomHistories(seed: UInt64) {
      suite.agreesWithTheDefinitionOnRandomHistories(seed: seed)
    }
  }
}

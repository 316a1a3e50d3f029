import TesterSupport
import Testing

@testable import WorkloadFaultsTests

extension MessageCountTests {
  @Suite(.long) struct Long {
    private let suite = MessageCountTests()

    @Test(arguments: [UInt64(2), 3])
    func challenge5cTakesFewMessages(seed: UInt64) throws {
      try suite.challenge5cTakesFewMessages(seed: seed)
    }

    @Test(arguments: [UInt64(1), 2, 3], [20])
    func challenge6cIsAlwaysAvailableForAFifthOfAMessageAnOperation(seed: UInt64, seconds: Int) throws {
      try suite.challenge6cIsAlwaysAvailableForAFifthOfAMessageAnOperation(seed: seed, seconds: seconds)
    }
  }
}

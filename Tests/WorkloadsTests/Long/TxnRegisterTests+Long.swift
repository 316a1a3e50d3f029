import TestSupport
import Testing

@testable import WorkloadsTests

extension TxnRegisterTests {
  @Suite(.long) struct Long {
    private let suite = TxnRegisterTests()

    @Test(arguments: [UInt64(1), 2, 3], [20])
    func challenge6cIsAlwaysAvailableForAFifthOfAMessageAnOperation(seed: UInt64, seconds: Int) throws {
      try suite.challenge6cIsAlwaysAvailableForAFifthOfAMessageAnOperation(seed: seed, seconds: seconds)
    }
  }
}

import TesterSupport
import Testing

@testable import WorkloadFaultsTests
@testable import WorkloadsTests

extension LongCommandTests {
  @Suite(.long) struct Long {
    private let suite = LongCommandTests()

    @Test(arguments: [1, 6, 7, 8, 9, 10] as [UInt64])
    func valuesUpToTheLineSurviveFaults(seed: UInt64) throws {
      try suite.valuesUpToTheLineSurviveFaults(seed: seed)
    }
  }
}

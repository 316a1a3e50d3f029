import TesterSupport
import Testing

@testable import SimulatedRunsTests

extension VerdictTableTests {
  @Suite(.long) struct Long {
    private let suite = VerdictTableTests()

    @Test(arguments: starts) func eachCellHasItsVerdict(start: String) throws {
      try suite.expectVerdicts(of: suite.rows(of: [start]))
    }
  }
}

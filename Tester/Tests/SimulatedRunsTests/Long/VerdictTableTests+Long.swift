import Skipping
import Testing

@testable import SimulationTests

extension VerdictTableTests {
  @Suite(.long) struct Long {
    private let suite = VerdictTableTests()

    @Test(arguments: starts) func eachCellHasItsVerdict(start: String) throws {
      try suite.expectVerdicts(of: suite.rows(of: [start]))
    }
  }
}

import EddyCheckers
import EddyHistory
import EddyNode
import EddyRun
import EddySimulatedRuns
import EddyTiming
import EddyWorkloads
import TesterSupport
import Testing

@testable import PropertyTests

extension PlantedBugTests {
  @Suite(.long) struct Long {
    private let suite = PlantedBugTests()

    @Test(arguments: bugs.dropFirst())
    func simulationFindsItAndShrinksIt(design: Design) throws {
      try suite.simulationFindsItAndShrinksIt(design: design)
    }

    @Test(arguments: right.dropFirst())
    func aDesignWithoutTheMistakeIsValid(design: Design) throws {
      try suite.aDesignWithoutTheMistakeIsValid(design: design)
    }
  }
}

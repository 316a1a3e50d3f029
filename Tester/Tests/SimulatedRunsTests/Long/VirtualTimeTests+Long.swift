import EddyCheckers
import EddyHistory
import EddyNode
import EddyRun
import EddySimulation
import EddyTiming
import HistoryScripts
import Skipping
import Testing

@testable import SimulationTests

extension VirtualTimeTests {
  @Suite(.long) struct Long {
    private let suite = VirtualTimeTests()

    @Test(arguments: [1e3, 1e8, 7e8])
    func operationsAreInvokedAtTheRateThatIsAskedFor(rate: Double) {
      suite.operationsAreInvokedAtTheRateThatIsAskedFor(rate: rate)
    }
  }
}

import EddyCheckers
import EddyHistory
import EddyNode
import EddyRun
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

@testable import SimulatedRunsTests

extension VirtualTimeTests {
  @Suite(.long) struct Long {
    private let suite = VirtualTimeTests()

    @Test(arguments: [1e3, 1e8, 7e8])
    func operationsAreInvokedAtTheRateThatIsAskedFor(rate: Double) {
      suite.operationsAreInvokedAtTheRateThatIsAskedFor(rate: rate)
    }
  }
}

import EddyHistory
import EddyNetwork
import EddyNode
import EddyRegistry
import EddyRun
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

@testable import PropertyTests

extension StartupTests {
  @Suite(.long) struct Long {
    private let suite = StartupTests()

    @Test(arguments: HandlerRegistry.all.map { $0.workload }.sorted().dropFirst())
    func nothingButInitReachesANodeBeforeItsInitOK(workload: String) throws {
      try suite.nothingButInitReachesANodeBeforeItsInitOK(workload: workload)
    }
  }
}

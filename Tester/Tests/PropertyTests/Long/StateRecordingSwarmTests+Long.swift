import EddyHistory
import EddyNetwork
import EddyNode
import EddyRegistry
import EddyRun
import EddySimulatedRuns
import TesterSupport
import Testing

@testable import PropertyTests

extension StateRecordingSwarmTests {
  @Suite(.long) struct Long {
    private let suite = StateRecordingSwarmTests()

    @Test(arguments: HandlerRegistry.all.map { $0.workload }.dropFirst(3))
    func theDifferencesMakeTheStateAfterEachStep(workload: String) throws {
      try suite.theDifferencesMakeTheStateAfterEachStep(workload: workload)
    }
  }
}

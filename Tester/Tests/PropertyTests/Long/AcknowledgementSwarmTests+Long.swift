import EddyNetwork
import EddyNode
import EddyRegistry
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

@testable import PropertyTests

extension AcknowledgementSwarmTests {
  @Suite(.long) struct Long {
    private let suite = AcknowledgementSwarmTests()

    @Test(arguments: ["broadcast", "g-set"])
    func whatIsAcknowledgedOutlivesEveryNode(workload: String) throws {
      try suite.whatIsAcknowledgedOutlivesEveryNode(workload: workload, seeds: 3...8)
    }
  }
}

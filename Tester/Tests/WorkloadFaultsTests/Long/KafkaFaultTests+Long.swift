import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyNode
import EddyRun
import EddySimulatedRuns
import EddySimulationTesting
import EddyTiming
import EddyWorkloads
import TesterSupport
import Testing

@testable import WorkloadFaultsTests
@testable import WorkloadsTests

extension KafkaFaultTests {
  @Suite(.long) struct Long {
    private let suite = KafkaFaultTests()

    @Test(arguments: 4...60)
    func swarm(seed: UInt64) throws {
      try suite.swarm(seed: seed)
    }

    @Test(arguments: [UInt64(2), 3])
    func everyFaultTogetherForAMinute(seed: UInt64) throws {
      try suite.everyFaultTogetherForAMinute(seed: seed)
    }
  }
}

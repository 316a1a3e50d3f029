import EddyCheckers
import EddyNetwork
import EddyNode
import EddyRun
import EddySimulation
import EddySimulationTesting
import EddyTiming
import EddyWorkloads
import TestSupport
import Testing

@testable import WorkloadsTests

extension KafkaTests {
  @Suite(.long) struct Long {
    private let suite = KafkaTests()

    @Test(arguments: [UInt64(2), 3])
    func challenge5cTakesFewMessages(seed: UInt64) throws {
      try suite.challenge5cTakesFewMessages(seed: seed)
    }
  }
}

import EddyCheckers
import EddyHistory
import EddyNode
import EddyRegistry
import EddyRun
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

@testable import PropertyTests

extension LivenessTests {
  @Suite(.long) struct Long {
    private let suite = LivenessTests()

    @Test(arguments: workloads.filter { $0 != "echo" }, Trigger.allCases)
    func aNodeThatGoesSilentIsFound(workload: String, trigger: Trigger) throws {
      try suite.aNodeThatGoesSilentIsFound(workload: workload, trigger: trigger)
    }
  }
}

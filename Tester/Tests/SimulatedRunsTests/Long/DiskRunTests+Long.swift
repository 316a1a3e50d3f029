import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyNode
import EddyRun
import EddyTiming
import StorageTesting
import TesterSupport
import Testing

@testable import EddySimulatedRuns
@testable import SimulatedRunsTests

extension DiskRunTests {
  @Suite(.long) struct Long {
    private let suite = DiskRunTests()

    @Test(arguments: [[], [.lose], [.tear], [.lose, .tear, .slow]] as [[DiskFault]])
    func aSetThatSyncsBeforeItAcknowledgesSurvivesEveryKill(faults: [DiskFault]) throws {
      try suite.aSetThatSyncsBeforeItAcknowledgesSurvivesEveryKill(faults: faults)
    }

    @Test func noSeedOfASwarmLosesWhatADurableSetHasAcknowledged() throws {
      for seed in 1...40 as ClosedRange<UInt64> {
        let outcome = try suite.run(suite.swarm(seed), .whenDurable)
        expectEqual(outcome.symptom, nil, "seed \(seed): \(outcome.results.consoleText)")
      }
    }
  }
}

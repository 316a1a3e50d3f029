import EddyNetwork
import EddyNode
import EddySimulatedRuns
import EddyTiming
import EddyWorkloads
import TesterSupport
import Testing

@testable import WorkloadFaultsTests
@testable import WorkloadsTests

extension GossipLongLineTests {
  @Suite(.long) struct Long {
    private let suite = GossipLongLineTests()

    @Test(arguments: Keeper.allCases.dropFirst(), Absence.allCases)
    func aNodeThatWasAwayCatchesUp(keeper: Keeper, absence: Absence) throws {
      try suite.aNodeThatWasAwayCatchesUp(keeper: keeper, absence: absence)
    }

    @Test(arguments: [1200], [0, 0.2])
    func aBacklogArrivesInParts(count: Int, loss: Double) throws {
      try suite.aBacklogArrivesInParts(count: count, loss: loss)
    }
  }
}

import EddyHistory
import EddyNetwork
import EddyNode
import EddyRun
import EddySimulatedRuns
import EddyTiming
import EddyWorkloads
import TesterSupport
import Testing

@testable import WorkloadFaultsTests
@testable import WorkloadsTests

extension RaftRecoveryTests {
  @Suite(.long) struct Long {
    private let suite = RaftRecoveryTests()

    @Test(arguments: [2500, 3000], [3, 5]) func aLeaderStaysOnASlowNetwork(
      latency: Int, nodes: Int
    )
      throws
    {
      try suite.aLeaderStaysOnASlowNetwork(latency: latency, nodes: nodes)
    }
  }
}

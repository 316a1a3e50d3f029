import EddyNetwork
import EddyNode
import EddySimulatedRuns
import EddyTiming
import EddyWorkloads
import TesterSupport
import Testing

@testable import WorkloadFaultsTests
@testable import WorkloadsTests

extension LastingFaultTests {
  @Suite(.long) struct Long {
    private let suite = LastingFaultTests()

    @Test(arguments: UInt64(4)...40, [true, false])
    func updatesCrossAnyConnectedGraph(seed: UInt64, isBusy: Bool) throws {
      try suite.updatesCrossAnyConnectedGraph(seed: seed, isBusy: isBusy)
    }

    /// The fewer and higher the nodes of a side, the longer they search for each other.
    @Test(arguments: [[23, 24], [3, 24], [12, 20, 24], Array(1..<25)], [0, 20, 21, 22, 23])
    func anUpdateReachesItsSideOfALargeClusterInTime(side: [Int], updatesBefore: Int) throws {
      let scene = try GossipScene("broadcast", nodes: 25)
      for step in 0..<updatesBefore {
        try scene.update(on: side[step % 2])
        scene.cluster.advance(by: .milliseconds(55))
      }
      scene.cluster.partition([side])
      try scene.update(on: 24)
      scene.wait()
      try expectEqual(scene.lacking(side), [])
    }

    /// The manual promises this for up to 64 nodes.
    @Test(arguments: workloads, [[62, 63], [3, 63], [31, 50, 63], Array(1..<64)])
    func anUpdateReachesItsSideOfTheLargestStarInTime(workload: String, side: [Int]) throws {
      let scene = try GossipScene(workload, nodes: 64)
      scene.cluster.partition([side])
      try scene.update(on: 63)
      scene.wait()
      try expectEqual(scene.lacking(side), [])
    }

    @Test(arguments: [25], [0, 3]) func eachNodeSendsADeadNodeAtMostASmallMessagePerSecond(
      nodes: Int, victim: Int
    ) throws {
      try suite.eachNodeSendsADeadNodeAtMostASmallMessagePerSecond(nodes: nodes, victim: victim)
    }

    @Test(arguments: workloads.dropFirst())
    func theChildrenOfADeadRelayGetUpdates(workload: String) throws {
      try suite.theChildrenOfADeadRelayGetUpdates(workload: workload)
    }
  }
}

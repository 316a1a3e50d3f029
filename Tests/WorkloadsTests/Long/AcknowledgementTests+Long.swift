import EddyNetwork
import EddyNode
import EddySimulation
import EddyTiming
import EddyWorkloads
import TestSupport
import Testing

extension AcknowledgementTests {
  @Suite(.long) struct Long {
    private let suite = AcknowledgementTests()

    /// Whoever is killed right after an acknowledgement: the value is there.
    @Test(arguments: workloads, [UInt64(1), 2, 3, 4, 5])
    func anAcknowledgedValueSurvivesTheDeathOfAnyNode(workload: SetWorkload, seed: UInt64) throws {
      for victim in 0..<4 {
        for publisher in 0..<4 {
          let cluster = suite.cluster(workload, 4, seed: seed)
          cluster.loss = 0.2
          try suite.add("before", at: "n\(publisher)", cluster, workload)
          cluster.advance(by: .milliseconds(Int(seed) * 100))
          try suite.add("acknowledged", at: "n\(publisher)", cluster, workload)
          cluster.kill(victim)
          cluster.loss = 0
          cluster.advance(by: .seconds(3))
          cluster.restart(victim)
          cluster.advance(by: .seconds(8))
          for node in cluster.nodes {
            expectEqual(
              Set(try suite.read(cluster, node, workload)), ["before", "acknowledged"],
              "n\(victim) was killed")
          }
        }
      }
    }
  }
}

import EddyRaft
import EddyTiming
import TestSupport
import Testing

/// Three nodes of which each hears one other only: node 0 hears node 2, node 1 hears node 0, node 2 hears node 1.
///
/// No node hears one that hears it. What a node sends to the one that it does not reach goes by way of the third, so
/// that they work as if all reached each other.
@Suite(.threaded) struct RingTests {
  private func cut(_ cluster: RaftCluster) {
    for node in 0..<3 { cluster.network.blocked.insert([(node + 1) % 3, node]) }
  }

  @Test func aRingElectsALeaderAndCommits() throws {
    let cluster = RaftCluster(count: 3, seed: 1)
    cluster.network.latency = 10_000_000...10_000_000
    cut(cluster)
    cluster.startAll()
    cluster.run(untilMilliseconds: 5_000)
    let leader = try require(cluster.leader)
    for node in 0..<3 { cluster.write(node, at: node) }
    cluster.run(untilMilliseconds: 8_000)
    expectEqual(cluster.pendingCount, 0)
    expectEqual(cluster.completedCount, 3)
    expectEqual(cluster.leader, leader)
    expectEqual(cluster.violation, nil)
  }

  @Test func aLeaderKeepsItsFollowersWhenTheNetworkBecomesARing() throws {
    let cluster = RaftCluster(count: 3, seed: 2)
    cluster.network.latency = 10_000_000...10_000_000
    cluster.startAll()
    cluster.run(untilMilliseconds: 1_000)
    for second in 1..<12 {
      for node in 0..<3 { cluster.at(second * 1_000 + node) { cluster.write(node, at: node) } }
    }
    cluster.at(2_000) { cut(cluster) }
    cluster.run(untilMilliseconds: 16_000)
    expectEqual(cluster.pendingCount, 0)
    expectEqual(cluster.completedCount, 33)
    expectEqual(cluster.violation, nil)
  }
}

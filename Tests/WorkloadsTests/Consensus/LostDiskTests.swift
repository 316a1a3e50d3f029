import EddyNode
import EddyRecords
import EddySimulation
import TestSupport
import Testing

@Suite(.threaded) struct LostDiskTests {
  private func hasRejoined(_ cluster: Simulation) -> Bool {
    cluster.log.contains { $0.text.contains("may vote again") }
  }

  /// Only n0 and n1 have the second number. n1 forgets it, and would form a majority with n2.
  @Test(arguments: Subject.raft) func `a wiped node does not vote, even after another restart`(
    subject: Subject
  ) throws {
    let cluster = try subject.cluster(hasDisks: true)
    try subject.add(0, at: 0, cluster)
    cluster.partition([[0, 1], [2]])
    try subject.add(1, at: 0, cluster)
    cluster.wipe(1)
    cluster.partition([[0], [1, 2]])
    for _ in 0..<2 {
      cluster.restart(1)
      cluster.advance(by: .seconds(5))
      expectEqual(((try? subject.count(at: 2, cluster)) ?? 0), 0)
    }
    cluster.heal()
    cluster.advance(by: .seconds(10))
    try expectEqual(subject.count(at: 2, cluster), 2)
    expectTrue(hasRejoined(cluster))
  }

  @Test(arguments: 0..<3) func `an idle cluster readmits a node`(node: Int) throws {
    let cluster = try Subject.raft[0].cluster(hasDisks: true)
    cluster.wipe(node)
    cluster.restart(node)
    expectTrue(cluster.advance(until: { hasRejoined(cluster) }, limit: .seconds(5)))
  }

  @Test func `a majority is not enough to give a vote back`() throws {
    let subject = Subject.raft[0]
    let cluster = try subject.cluster(nodes: 5, hasDisks: true)
    cluster.kill(4)
    cluster.wipe(1)
    cluster.restart(1)
    try subject.add(0, at: 1, cluster)
    cluster.advance(by: .seconds(20))
    expectTrue(!hasRejoined(cluster))
    cluster.restart(4)
    expectTrue(cluster.advance(until: { hasRejoined(cluster) }, limit: .seconds(10)))
  }

  @Test func `a new machine whose clock is behind serves its clients`() throws {
    let subject = Subject.raft[0]
    let cluster = try subject.cluster(hasDisks: true)
    cluster.advance(by: .seconds(10_000))
    cluster.restart(1)
    try subject.add(0, at: 1, cluster)
    cluster.wipe(1)
    cluster.setClockDrift(-9000, of: 1)
    cluster.restart(1)
    try subject.add(1, at: 1, cluster)
    expectTrue(cluster.advance(until: { hasRejoined(cluster) }, limit: .seconds(5)))
    try expectEqual(subject.count(at: 1, cluster), 2)
  }

  @Test func `the flag tells a node that it has lost its disk`() throws {
    let host = try NodeOnDisk("lin-kv --rejoin", cluster: ["n0", "n1", "n2"])
    host.sync()
    host.send(Subject.raft[0].update(0))
    host.sync()
    expectContains(host.replies.last?["text"]?.description, "after a lost disk: n0")
    try expectEqual(NodeOnDisk("lin-kv --rejoin").replies.map { $0["code"] }, [13])
  }
}

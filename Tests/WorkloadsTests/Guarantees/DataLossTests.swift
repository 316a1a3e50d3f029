import EddyNode
import EddyRecords
import EddySimulation
import EddyTiming
import EddyWorkloads
import TestSupport
import Testing

/// Which stops report a loss of acknowledged data.
@Suite(.threaded) struct DataLossTests {
  /// The workloads that acknowledge an update that only one node has.
  private static let local = Subject.sets + ["txn-rw-register", "broadcast --simple"]
  private static let others =
    Subject.replicatedSets + Subject.counters + Subject.raft + ["kafka", "echo", "unique-ids"]

  private func losesData(stopping node: Int, _ cluster: Simulation) -> Bool {
    let start = cluster.now
    cluster.stop(node)
    expectAtMost(cluster.now - start, .seconds(3))
    return cluster.log.contains { $0.node == node && $0.text.contains("neither stored nor handed over") }
  }

  private func losesUpdateInIsolation(_ subject: Subject, hasDisks: Bool = false) throws -> Bool {
    let cluster = try subject.cluster(hasDisks: hasDisks)
    cluster.partition([[0], [1, 2]])
    let (type, fields) = subject.update(0)
    cluster.post("n0", type, fields)
    cluster.advance(by: .milliseconds(100))
    return losesData(stopping: 0, cluster)
  }

  @Test(arguments: local) func `an isolated node loses its update`(subject: Subject) throws {
    expectTrue(try losesUpdateInIsolation(subject))
  }

  @Test(arguments: others) func `an update that is stored elsewhere or not acknowledged is no loss`(
    subject: Subject
  ) throws {
    expectTrue(try !losesUpdateInIsolation(subject))
  }

  @Test(arguments: Subject.durable) func `a node with a disk loses nothing`(subject: Subject) throws {
    expectTrue(try !losesUpdateInIsolation(subject, hasDisks: true))
  }

  @Test(arguments: local + others, 0..<3) func `what spread before a partition is no loss`(
    subject: Subject, node: Int
  ) throws {
    let cluster = try subject.cluster()
    try subject.add(0, at: 1, cluster)
    cluster.advance(by: .seconds(5))
    cluster.partition([[0], [1], [2]])
    expectTrue(!losesData(stopping: node, cluster))
  }

  @Test(arguments: Subject.replicatedSets) func `a peer that never had an update does not keep it`(
    subject: Subject
  ) throws {
    let cluster = try subject.cluster()
    cluster.partition([[2]])
    try subject.add(0, at: 1, cluster)
    expectEqual((0..<2).map { losesData(stopping: $0, cluster) }, [false, true])
  }

  @Test func `an update that arrives during the stop is no loss`() throws {
    let node = ScriptedNode(Broadcast(.init(isDirect: true)), of: 3)
    ScriptedPeer("n1").say(["has": [1, 7, 1], "entries": [[1, 7, 0, "before"]]], to: node)
    node.stop()
    node.receive("gossip", ["from": 7, "push": true, "entries": [[2, 7, 0, "after"]]], from: "n2")
    expectTrue(!node.reportDataLoss())
  }

  /// The signal and a peer's hand-over can arrive in the same turn of the loop.
  @Test func `an empty node that stops does not offer to keep a peer's data`() throws {
    let node = ScriptedNode(Broadcast())
    node.stop()
    ScriptedPeer("n1").say(
      ["has": [1, 7, 1], "entries": [[1, 7, 0, "last copy"]], "ask": true, "leaving": true], to: node)
    #expect(try #require(node.take("gossip")).contains("leaving"))
    expectTrue(node.node.isReadyToExit)
  }

  @Test(arguments: local) func `one peer is enough`(subject: Subject) throws {
    let cluster = try subject.cluster()
    cluster.kill(2)
    try subject.add(0, at: 0, cluster)
    expectTrue(!losesData(stopping: 0, cluster))
  }

  @Test(arguments: Subject.sets + Subject.replicatedSets) func `the last node to stop loses the data`(
    subject: Subject
  ) throws {
    let cluster = try subject.cluster()
    try subject.add(0, at: 0, cluster)
    expectEqual((0..<3).map { losesData(stopping: $0, cluster) }, [false, false, true])
  }

  @Test(arguments: Subject.durable, [false, true]) func `a single node needs a disk once it has data`(
    subject: Subject, hasDisks: Bool
  ) throws {
    expectTrue(try !losesData(stopping: 0, subject.cluster(nodes: 1, hasDisks: hasDisks)))
    let cluster = try subject.cluster(nodes: 1, hasDisks: hasDisks)
    try subject.add(0, at: 0, cluster)
    expectEqual(losesData(stopping: 0, cluster), !hasDisks)
  }
}

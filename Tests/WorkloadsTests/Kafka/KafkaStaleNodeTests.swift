import EddyNetwork
import EddyNode
import EddySimulation
import EddyTiming
import EddyWorkloads
import TestSupport
import Testing

/// Kafka nodes that miss segments, and a store that does not answer.
@Suite(.threaded) struct KafkaStaleNodeTests {
  /// A cluster in which n2 has missed a record and its committed offset.
  private func clusterWithStaleNode() throws -> Simulation {
    let cluster = Simulation(nodes: 3, seed: 1) { Kafka() }
    cluster.advance(by: .seconds(1))
    cluster.drop(from: 0, to: 2)
    try cluster.request("n0", "send", ["key": "k", "msg": 1])
    try cluster.request("n0", "commit_offsets", ["offsets": ["k": 0]])
    cluster.advance(by: .seconds(3))
    return cluster
  }

  @Test func aStaleNodeCatchesUpBeforeItAnswers() throws {
    try expectEqual(clusterWithStaleNode().request("n2", "poll", ["offsets": ["k": 1]])["type"], "poll_ok")
    try clusterWithStaleNode().request("n2", "commit_offsets", ["offsets": ["k": 0]])
    let listed = try clusterWithStaleNode().request("n2", "list_committed_offsets", ["keys": ["k"]])
    expectEqual(listed["offsets"], ["k": 0])
  }

  @Test func anOffsetIsRejectedOnlyAfterLinKVHasConfirmedTheEnd() throws {
    let node = ScriptedNode(Kafka(), of: 1)
    node.answer(try require(node.take("read")), error: 20)
    node.receive("poll", ["offsets": ["k": 1]])
    expectNil(node.take("error"))
    node.answer(try require(node.take("read")), error: 20)
    try expectEqual(node.take("error")?.integer("code"), 22)
    node.receive("poll", ["offsets": ["k": 1]])
    node.advance(by: .seconds(3))
    try expectEqual(node.take("error")?.integer("code"), 11, "lin-kv does not answer")
  }

  @Test(arguments: [true, false]) func requestsThatWaitForLinKVAreBounded(isStarted: Bool) throws {
    let node = ScriptedNode(Kafka(), of: 1)
    if isStarted { node.answer(try require(node.take("read")), error: 20) }
    for number in 0..<8192 { node.receive("send", ["key": "k", "msg": JSONValue(number)]) }
    expectNil(node.take("error"))
    node.receive("send", ["key": "k", "msg": 0])
    try expectEqual(node.take("error")?.integer("code"), 11)
  }

  @Test func aNodeThatNeverHearsTheOwnerDoesNotWaitLongerAndLonger() throws {
    let cluster = try clusterWithStaleNode()
    for number in 0..<20 {
      try cluster.request("n2", "send", ["key": "k", "msg": JSONValue(number)], timeout: .seconds(2))
    }
  }

  @Test func aDeadNodeGetsOnlyPingsAndSegmentsResumeWhenItIsBack() throws {
    let cluster = Simulation(nodes: 3, seed: 1) { Kafka() }
    func receivers(seconds: Int) throws -> [MessageRecord] {
      let end = cluster.now + .seconds(seconds)
      return try cluster.traffic {
        while cluster.now < end { try cluster.request("n0", "send", ["key": "k", "msg": 1]) }
      }
    }
    cluster.kill(2)
    _ = try receivers(seconds: 10)
    let whileDead = try receivers(seconds: 15)
    expectEach(whileDead.filter { $0.destination == "n2" }) { $0.type == "ping" }
    expectAtMost(whileDead.count { $0.destination == "n2" }, 5)
    expectAtLeast(

      whileDead.count { $0.destination == "n1" && $0.type == "segment" }, whileDead.count { $0.type == "cas" }
    )
    cluster.restart(2)
    try expectAny(receivers(seconds: 5)) { $0.destination == "n2" && $0.type == "segment" }
  }
}

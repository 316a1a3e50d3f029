import EddyNetwork
import EddyNode
import EddySimulation
import EddyTiming
import EddyWorkloads
import TestSupport
import Testing

/// `--ack replicated`: what is acknowledged is in the memory of two nodes at least.
@Suite(.threaded) struct AcknowledgementTests {
  /// A workload that shares values, and how its clients talk to it.
  struct SetWorkload: Sendable, CustomTestStringConvertible {
    var add: String
    var field: String
    var values: String
    var make: @Sendable () -> any Handler
    var testDescription: String { add }
  }

  static let workloads = [
    SetWorkload(add: "broadcast", field: "message", values: "messages") {
      Broadcast(.init(acknowledgement: .replicated))
    },
    SetWorkload(add: "add", field: "element", values: "value") { GSet(acknowledgement: .replicated) },
  ]

  func cluster(_ workload: SetWorkload, _ nodes: Int, seed: UInt64 = 7) -> Simulation {
    Simulation(nodes: nodes, seed: seed, handler: workload.make)
  }

  func add(_ value: JSONValue, at node: String, _ cluster: Simulation, _ workload: SetWorkload) throws {
    try cluster.request(node, workload.add, [workload.field: value])
  }

  func read(_ cluster: Simulation, _ node: String, _ workload: SetWorkload) throws -> [JSONValue] {
    guard case .array(let values)? = try cluster.request(node, "read")[workload.values] else {
      throw RPCError.malformedRequest("\(workload.values) is no array")
    }
    return values
  }

  @Test(arguments: workloads)
  func aValueIsAcknowledgedWhenAnotherNodeSaysThatItHasIt(workload: SetWorkload) throws {
    for node in ["n0", "n2"] {
      let cluster = cluster(workload, 3)
      try add(1, at: node, cluster, workload)
      expectEqual(cluster.now, .zero + .milliseconds(200), "one round trip")
      try expectAtLeast(cluster.nodes.count { try read(cluster, $0, workload) == [1] }, 2)
    }
  }

  /// A message that set out before the value came says nothing of it.
  @Test(arguments: workloads)
  func whatHasOnlyBeenSentIsNotAcknowledged(workload: SetWorkload) throws {
    let node = ScriptedNode(workload.make())
    let request = node.receive(workload.add, [workload.field: 1])
    let incarnation = try require(node.take("gossip")).integer("from")
    let peer = ScriptedPeer("n1", incarnation: 5)
    peer.say(["has": []], to: node)
    peer.say(["has": [1, 5, 9, 0, JSONValue(incarnation - 1), 9]], to: node)
    expectNil(node.take(workload.add + "_ok"))
    peer.say(["has": [0, JSONValue(incarnation), 1]], to: node)
    expectEqual(node.take(workload.add + "_ok")?.inReplyTo, request)
  }

  @Test(arguments: workloads)
  func aNodeOnItsOwnAcknowledgesAtOnce(workload: SetWorkload) throws {
    let cluster = cluster(workload, 1)
    try add(1, at: "n0", cluster, workload)
    expectEqual(cluster.now, .zero)
  }

  @Test(arguments: workloads)
  func whileNobodyIsHeardNothingIsAcknowledged(workload: SetWorkload) throws {
    let cluster = cluster(workload, 3)
    cluster.partition([[1]])
    let error = #expect(throws: RPCError.self) { try add(1, at: "n1", cluster, workload) }
    expectEqual(error?.code, 0)
    try expectEqual(read(cluster, "n1", workload), [])
  }

  /// A client that got no answer asks again: the same node, which waits still, and another, which has
  /// learnt the value meanwhile.
  @Test(arguments: workloads)
  func aValueGivenAgainIsThereOnceAndIsAcknowledgedEachTime(workload: SetWorkload) throws {
    let cluster = cluster(workload, 3)
    let ids = (0..<3).map { _ in cluster.post("n1", workload.add, [workload.field: 1]) }
    cluster.advance(by: .milliseconds(150))
    func acknowledged() -> [Int] {
      cluster.journal.messages.map(\.message).filter { $0.type == workload.add + "_ok" }.compactMap(
        \.inReplyTo)
    }
    expectEqual(acknowledged(), [])
    cluster.advance(by: .seconds(2))
    expectEqual(acknowledged(), ids)
    cluster.advance(by: .seconds(10))
    let sent = cluster.messages(ofType: "gossip").count
    let start = cluster.now
    for node in cluster.nodes { try add(1, at: node, cluster, workload) }
    expectEqual(cluster.now, start, "it is known to be elsewhere")
    for node in cluster.nodes { try expectEqual(read(cluster, node, workload), [1]) }
    cluster.advance(by: .seconds(2))
    expectEqual(cluster.messages(ofType: "gossip").count, sent)
  }

  /// A restarted node numbers its values anew: what was acknowledged of its former life says nothing of
  /// them.
  @Test(arguments: workloads)
  func acknowledgementsOfAFormerLifeDoNotCount(workload: SetWorkload) throws {
    let cluster = cluster(workload, 2)
    for value in 0..<5 { try add(JSONValue(value), at: "n1", cluster, workload) }
    cluster.restart(1)
    cluster.partition([[0], [1]])
    cluster.advance(by: .milliseconds(10))
    #expect(throws: RPCError.self) { try add("second life", at: "n1", cluster, workload) }
  }

  @Test func manyValuesAtATimeCostOneMessageARoundMore() throws {
    func gossipMessages(_ acknowledgement: Acknowledgement) -> Int {
      let cluster = Simulation(nodes: 10, seed: 7) { Broadcast(.init(acknowledgement: acknowledgement)) }
      for value in 0..<500 {
        cluster.post(cluster.nodes[value % 10], "broadcast", ["message": JSONValue(value)])
        cluster.advance(by: .milliseconds(10))
      }
      return cluster.messages(ofType: "gossip").count
    }
    let rounds = 5_000 / 400
    expectAtMost(gossipMessages(.replicated), gossipMessages(.local) + 2 * rounds)
  }
}

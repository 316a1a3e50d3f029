import EddyNetwork
import EddyNode
import EddySimulation
import EddyTiming
import TestSupport
import Testing

@testable import EddyWorkloads

/// Scenes in which values were once lost, played to one node by a test that is all of its peers.
@Suite(.threaded) struct GossipRegressionTests {
  @Test func aValuePublishedWhileTheHubWasSilentIsSentWhenItAnswers() throws {
    let node = ScriptedNode(Broadcast(), place: 1, of: 2)
    let hub = ScriptedPeer("n0")
    node.receive("broadcast", ["message": 3])
    let batch = try require(node.take("gossip"))
    node.advance(by: .seconds(1))
    node.receive("broadcast", ["message": 5])
    while node.take("gossip") != nil {}
    try hub.answer(batch, to: node, having: [1, try batch.value("from"), 1])
    expectTrue(try sends(5, to: hub, node))
  }

  /// The value is too long for the first question.
  @Test func aPeerBehindASilentHubGetsWhatTheHubHasConfirmed() throws {
    let node = ScriptedNode(Broadcast(), place: 2, of: 3)
    let value = longValue(0, length: 3000)
    node.receive("broadcast", ["message": value])
    let batch = try require(node.take("gossip"))
    try ScriptedPeer("n0").answer(batch, to: node, having: [2, try batch.value("from"), 1])
    node.advance(by: .seconds(10))
    node.receive("broadcast", ["message": "second"])
    expectTrue(try sends(value, to: ScriptedPeer("n1"), node))
  }

  @Test func aRestartedPeerIsToldTheTreeAlthoughItEchoesAnEarlierMessage() throws {
    let node = ScriptedNode(Broadcast(.init(topology: .given)))
    node.receive("topology", ["topology": ["n0": ["n1"], "n1": ["n0"]]])
    for incarnation: JSONValue in [7, 8] {
      while node.take("gossip") != nil {}
      node.receive("broadcast", ["message": incarnation])
      node.advance(by: .milliseconds(200))
      try ScriptedPeer("n1", incarnation: incarnation).answer(
        require(node.take("gossip")), to: node, having: [])
    }
    while node.take("gossip") != nil {}
    node.advance(by: .seconds(1))
    #expect(try #require(node.take("gossip")).contains("tree"))
  }

  @Test func aLongMessageAfterALossAndANewTreeIsNotRepeatedForever() throws {
    let factory = try Subject("broadcast --topology given --retransmit 1000").factory()
    let cluster = Simulation(
      nodes: 2, seed: 1, latency: Latency(mean: 1), maximumLineLength: 1000, handler: factory)
    cluster.advance(by: .milliseconds(3200))
    cluster.partition([[0]])
    try cluster.request("n1", "broadcast", ["message": 1])
    for node in cluster.nodes {
      try cluster.request(node, "topology", ["topology": ["n0": ["n1"], "n1": ["n0"]]])
    }
    for number in 0..<5 {
      try cluster.request("n1", "broadcast", ["message": longValue(number, length: 600)])
    }
    cluster.advance(by: .milliseconds(300))
    cluster.heal()
    expectLess(cluster.traffic { cluster.advance(by: .seconds(4)) }.count, 200)
    try expectEqual(cluster.request("n0", "read")["messages"]?.listed.count, 6)
  }

  @Test func aPeerWhoseVectorHasShrunkDoesNotGetALongMessageAgain() throws {
    var log = GossipLog()
    _ = log.append(.null, origin: log.index(of: Origin(node: 0, incarnation: 1)))
    let peer = Peer(index: 1, RetransmitSchedule(options: .init(window: .zero), clusterSize: 2))
    func message(_ stamp: Int, has: VersionVector) -> GossipMessage {
      GossipMessage(incarnation: 7, stamp: .zero + .microseconds(stamp), status: .init(has: has))
    }
    _ = peer.noteStatus(of: message(1, has: log.versions), at: .zero)
    _ = log.append(.null, origin: 0)
    var long = message(1, has: log.versions)
    (long.runs, peer.sent) = (log.slice(beyond: peer.has).runs, log.versions)
    peer.noteSent(long, as: [[1], [2]])
    expectNotNil(peer.longMessage)
    _ = peer.noteStatus(of: message(2, has: VersionVector()), at: .zero)
    expectNil(peer.longMessage)
  }

  @Test func aLongPauseDoesNotDelayTheDetourAroundADeadHub() throws {
    let cluster = Simulation(nodes: 3, seed: 1) { Broadcast() }
    cluster.advance(by: .seconds(10))
    try cluster.request("n1", "broadcast", ["message": 1])
    cluster.pause(1)
    cluster.advance(by: .seconds(1))
    cluster.kill(0)
    cluster.advance(by: .seconds(60))
    cluster.resume(1)
    try cluster.request("n1", "broadcast", ["message": 2])
    cluster.advance(by: .seconds(8))
    try expectEqual(cluster.request("n2", "read")["messages"], [1, 2])
  }

  @Test func aValueThatOnlyAStoppingHubHasConfirmedIsConfirmedByAnotherPeer() throws {
    let cluster = Simulation(nodes: 3, seed: 1, latency: Latency(mean: 5)) {
      Broadcast(.init(acknowledgement: .replicated))
    }
    cluster.advance(by: .seconds(5))
    cluster.drop(from: 0, to: 1)
    let request = cluster.post("n1", "broadcast", ["message": 1])
    cluster.advance(by: .milliseconds(50))
    cluster.heal()
    cluster.stop(0)
    cluster.advance(by: .seconds(4))
    expectEqual(cluster.reply(to: request)?.type, "broadcast_ok")
    try cluster.request("n2", "broadcast", ["message": 1])
  }

  /// n0 publishes 2 while it is given its own entry 1.
  private final class Chain: Handler {
    var entries: [RawJSON] = []
    private var gossip: Gossip?

    func start(on node: Node) {
      var options = Gossip.Options(window: .seconds(1))
      options.isDirect = true
      gossip = Gossip(options) { [unowned self, unowned node] entry in
        entries.append(entry)
        if node.index == 0, entry == RawJSON(1) { gossip?.publish(RawJSON(2), on: node) }
      }
      gossip?.start(on: node)
    }

    func receive(_ message: Message, on node: Node) throws(RPCError) {
      guard message.type == "gossip" else { return gossip!.publish(RawJSON(1), on: node) }
      try gossip?.receive(message, on: node)
    }
  }

  @Test func aDeliveryMayPublish() {
    var handlers: [Chain] = []
    let cluster = Simulation(nodes: 2, seed: 1) {
      handlers.append(Chain())
      return handlers.last!
    }
    cluster.post("n0", "begin")
    cluster.advance(by: .seconds(5))
    expectEqual(handlers[1].entries, [RawJSON(1), RawJSON(2)])
  }

  /// Whether the node sends `peer` a value within a minute in which the peer answers what it is asked,
  /// always that it has nothing, and nobody else says anything.
  private func sends(
    _ value: JSONValue, to peer: ScriptedPeer, _ node: ScriptedNode
  ) throws -> Bool {
    for _ in 0..<600 {
      while let message = node.take("gossip") {
        guard message.destination == peer.name else { continue }
        if message.contains("entries"), case .array(let runs) = try message.value("entries"),
          runs.contains(where: {
            if case .array(let run) = $0 { run.dropFirst(3).contains(value) } else { false }
          })
        {
          return true
        }
        if message.contains("ask") { try peer.answer(message, to: node, having: []) }
      }
      node.advance(by: .milliseconds(100))
    }
    return false
  }
}

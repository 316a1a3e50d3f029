import EddyNetwork
import EddyNode
import EddySimulation
import EddyTiming
import EddyWorkloads
import TestSupport
import Testing

/// What a node makes of messages that are about a former incarnation, its own or a peer's.
@Suite(.threaded) struct IncarnationTests {
  /// The first messages to a peer within some seconds in which nobody answers.
  private func messages(to peer: String, _ node: ScriptedNode, within seconds: Int = 6) -> [Message] {
    node.advance(by: .seconds(seconds))
    var messages: [Message] = []
    while let message = node.take("gossip") { if message.destination == peer { messages.append(message) } }
    return messages
  }

  @Test func processesWithTheSameSeedAndClockGetDifferentNames() {
    let nodes = [Node(Echo(), seed: 1), Node(Echo(), seed: 1)]
    nodes[1].entropy = 0x1234_5678_9ABC
    expectNotEqual(nodes[0].drawName(bits: 31), nodes[1].drawName(bits: 31))
  }

  @Test func anEchoOfAFormerIncarnationIsNoAnswer() throws {
    let node = ScriptedNode(Broadcast(), place: 0, of: 2)
    node.receive("broadcast", ["message": 1])
    ScriptedPeer("n1").say(["echo": [0, 1_000_000_000, 0]], to: node)
    try expectEqual(require(messages(to: "n1", node, within: 2).last).value("unreached"), [1])
  }

  @Test func aLateMessageOfAFormerIncarnationIsNoRestart() throws {
    let node = ScriptedNode(Broadcast(), place: 0, of: 2)
    node.receive("broadcast", ["message": "known"])
    let round = try require(node.take("gossip"))
    try ScriptedPeer("n1", incarnation: 300).answer(
      round, to: node, having: [0, round.value("incarnation"), 1])
    _ = messages(to: "n1", node)
    // Its entries still count, but its vector does not.
    ScriptedPeer("n1", incarnation: 200).say(
      ["has": [1, 200, 1], "entries": [[1, 200, 0, "late"]]], to: node)
    expectEach(messages(to: "n1", node), "the peer has it") { !$0.description.contains("known") }
    node.receive("read")
    try expectEqual(node.take("read_ok")?.value("messages"), ["known", "late"])
  }

  /// Incarnations are random, so the peers may know a greater one.
  @Test func aNodeTakesALaterIncarnationThanItsPeersKnow() throws {
    let node = ScriptedNode(Broadcast(.init(acknowledgement: .replicated)), place: 1, of: 2)
    let hub = ScriptedPeer("n0")
    node.receive("broadcast", ["message": "early"])
    let first = try require(node.take("gossip")).integer("incarnation")
    hub.say(["echo": [JSONValue(first + 1000), 0, 0]], to: node)
    node.receive("broadcast", ["message": "later"])
    let last = try require(messages(to: "n0", node).last)
    try expectGreater(last.integer("incarnation"), first + 1000)
    expectContains(last.description, "early")
    try hub.answer(last, to: node, having: last.value("has"))
    expectNotNil(node.take("broadcast_ok"))
    expectNotNil(node.take("broadcast_ok"))
  }

  /// The sender believes that this node has the entry that supersedes the forgotten ones.
  @Test func forgottenEntriesCountOnlyWithAllThatTheSenderHas() throws {
    let node = ScriptedNode(Broadcast(), place: 1, of: 2)
    ScriptedPeer("n0").say(
      ["has": [0, 7, 5, 0, 3, 1], "forgotten": [[0, 7, 0, 4]], "entries": [[0, 7, 4, "kept"]]], to: node)
    let answer = try require(node.take("gossip"))
    expectContains(answer.description, #""missing":"#)
    try expectEqual(answer.value("has"), [])
  }

  @Test func manyRestartsDoNotLengthenTheMessages() throws {
    let cluster = Simulation(nodes: 3, seed: 1, latency: Latency(mean: 1)) { GSet() }
    for number in 0..<100 {
      cluster.restart(number % 3)
      try cluster.request("n\(number % 3)", "add", ["element": JSONValue(number)])
      cluster.advance(by: .seconds(1))
    }
    // The names of the origins travel until they have been echoed.
    try cluster.request("n1", "add", ["element": "next"])
    cluster.advance(by: .seconds(5))
    let traffic = try cluster.traffic {
      try cluster.request("n1", "add", ["element": "last"])
      cluster.advance(by: .seconds(5))
    }
    expectTrue(!traffic.isEmpty)
    expectEach(traffic) { $0.line.count < 400 }
    for node in cluster.nodes { try expectEqual(cluster.request(node, "read")["value"]?.listed.count, 102) }
  }
}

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
    node.advance(by: .seconds(2))
    expectAny(node.node.takeLog()) { $0.contains("a peer is silent") }
  }

  @Test func aLateMessageOfAFormerIncarnationDoesNotHideWhatThePeerLacks() throws {
    let node = ScriptedNode(Broadcast(), place: 0, of: 2)
    node.receive("broadcast", ["message": "known"])
    let round = try require(node.take("gossip"))
    let restarted = ScriptedPeer("n1", incarnation: 300)
    restarted.say(["has": [1, 300, 1], "forgotten": [[1, 300, 0, 1, 0]]], to: node)
    let vector: JSONValue = [0, try round.value("from"), 1, 1, 200, 1]
    ScriptedPeer("n1", incarnation: 200).say(["has": vector, "entries": [[1, 200, 0, "late"]]], to: node)
    let question = try require(messages(to: "n1", node).last)
    try restarted.answer(question, to: node, having: [1, 300, 1])
    expectContains(try require(node.take("gossip")).description, "known")
    node.receive("read")
    try expectEqual(node.take("read_ok")?.value("messages"), ["known", "late"])
  }

  @Test func aVectorThatBuildsOnAMessageToAFormerIncarnationIsNotRead() throws {
    let node = ScriptedNode(Broadcast(), place: 1, of: 2)
    ScriptedPeer("n0").say(["since": 0, "has": [0, 7, 5], "forgotten": [[0, 7, 0, 5]]], to: node)
    let answer = try require(node.take("gossip"))
    try expectEqual(answer.value("has"), [])
    expectNil(answer.body["echo"])
  }

  /// The sender believes that this node has the entry that supersedes the forgotten ones.
  @Test func forgottenEntriesCountOnlyWithAllThatTheSenderHas() throws {
    let node = ScriptedNode(Broadcast(), place: 1, of: 2)
    ScriptedPeer("n0").say(
      ["has": [0, 7, 5, 0, 3, 1], "forgotten": [[0, 7, 0, 4]], "entries": [[0, 7, 4, "kept"]]], to: node)
    let answer = try require(node.take("gossip"))
    try expectEqual(answer.value("has"), [])
  }

  @Test(arguments: Subject.counters + ["txn-rw-register"])
  func aRestartedNodeHearsOfNoProcessWhoseEntriesAreSuperseded(subject: Subject) throws {
    let cluster = try subject.cluster()
    func longestMessage(ofRestarts count: Int) throws -> Int {
      try cluster.traffic {
        for number in 0..<count {
          cluster.restart(2)
          cluster.advance(by: .milliseconds(100))
          try subject.add(0, value: JSONValue(number), at: 2, cluster)
          cluster.advance(by: .seconds(5))
        }
      }.map(\.line.count).max() ?? 0
    }
    let early = try longestMessage(ofRestarts: 5)
    try expectLess(longestMessage(ofRestarts: 30), early + 100)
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

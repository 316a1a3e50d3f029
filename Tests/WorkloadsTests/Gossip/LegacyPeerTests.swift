import EddyNode
import EddyTiming
import EddyWorkloads
import Expectations
import TestThreads
import Testing

/// A peer of version 0.4.0. `make upgrade-tests` runs the real program.
@Suite(.threaded) struct LegacyPeerTests {
  @Test func `its backlog is pulled, and a part is requested again only when it is lost`() throws {
    let node = ScriptedNode(Broadcast())
    let peer = ScriptedPeer("n1", isLegacy: true)
    var offer: JSONObject = ["has": [1, 7, 3], "backlog": true]
    peer.say(offer, to: node)
    let id = try require(node.take("gossip")?.value("pull")[1])
    func send(_ text: String, as index: JSONValue) {
      node.receive(
        "gossip", ["part": [id, index, 2], "end": 2, "data": .string(Array(text.utf8).base64)], from: "n1")
    }
    send(#""forgotten":[[1,7,0,1]],"entries":[[1,7,1,"a","b"]]"#, as: 1)
    node.advance(by: .seconds(3))
    peer.say(offer, to: node)
    while let message = node.take("gossip") {
      try #require(!message.contains("pull"))
      offer["echo"] = [try message.value("incarnation"), try message.value("at"), 0]
    }
    peer.say(offer, to: node)
    try expectEqual(node.take("gossip")?.value("again"), [0])
    send(#""has":[1,7,3],"#, as: 0)
    node.receive("read")
    try expectEqual(node.take("read_ok")?.value("messages"), ["a", "b"])
  }

  @Test func `it gets a backlog once, in one message with a full vector`() throws {
    let node = ScriptedNode(Broadcast())
    node.receive("broadcast", ["message": 0])
    let round = try require(node.take("gossip"))
    try ScriptedPeer("n1", isLegacy: true).answer(round, to: node, having: round.value("has"))
    for number in 1...10 { node.receive("broadcast", ["message": longValue(number, length: 10_000)]) }
    node.advance(by: .seconds(2))
    var counts: [Int] = []
    while let message = node.take("gossip") {
      #expect(message.contains("has"))
      if message.contains("entries") {
        counts += try message.value("entries").listed.map { $0.listed.count - 3 }
      }
    }
    expectEqual(counts, [10])
  }
}

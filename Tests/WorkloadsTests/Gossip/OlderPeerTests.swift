import EddyNode
import EddyTiming
import EddyWorkloads
import TestSupport
import Testing

/// Peers of versions before 0.7.0.
@Suite(.threaded) struct OlderPeerTests {
  @Test(
    arguments: [
      [
        "incarnation": 7, "at": 1, "has": [1, 7, 1], "cluster": 5, "ask": true,
        "entries": [[1, 7, 0, "old"]],
      ],
      ["incarnation": 7, "at": 1, "counts": [1], "entries": [[1, 7, 0, "old"]]],
      ["part": [1, 0, 2], "data": "e30="],
      ["pull": [7, 1, 0], "again": []], ["route": [1, 0], "fetch": 1],
    ] as [JSONObject])
  func `it is ignored until its upgrade, and the log says how to upgrade`(message: JSONObject) throws {
    let node = ScriptedNode(Broadcast())
    for _ in 0..<2 { node.receive("gossip", message, from: "n1") }
    node.receive("gossip", ["push": true, "entries": [[1, 7, 0, "old"]]], from: "n1")
    let log = node.node.takeLog().filter { $0.hasPrefix("error") }
    try requireEqual(log.count, 1)
    expectContains(log[0], "upgrade all nodes together")
    expectNil(node.take("gossip"))
    ScriptedPeer("n1", incarnation: 8).say(["has": [1, 8, 1], "entries": [[1, 8, 0, "new"]]], to: node)
    node.receive("read")
    try expectEqual(node.take("read_ok")?.value("messages"), ["new"])
  }
}

import EddyNode
import EddyRegistry
import EddySimulation
import EddyTiming
import TestSupport
import Testing

/// A node that is not told its workload.
@Suite(.threaded) struct DetectedWorkloadTests {
  @Test(
    arguments: [("read", [:], 1), ("read", [:], 3), ("txn", ["txn": [["r", 1, .null]]], 3)]
      as [(String, JSONObject, Int)])
  func `a request with different answers gets a temporary error`(type: String, fields: JSONObject, nodes: Int)
  {
    let node = ScriptedNode(DetectedWorkload(), of: nodes)
    node.receive(type, fields)
    node.advance(by: .milliseconds(600))
    expectEqual(node.take("error")?.body["code"], 11)
    expectNil(node.take(type + "_ok"))
  }

  @Test func `a single node answers a transaction that only reads, and still takes either workload`() {
    for function: JSONValue in ["w", "append"] {
      let node = ScriptedNode(DetectedWorkload(), of: 1)
      node.receive("txn", ["txn": [["r", 1, .null]]])
      expectEqual(node.take("txn_ok")?.body["txn"], [["r", 1, .null]])
      node.receive("txn", ["txn": [[function, 1, 7]]])
      node.advance(by: .seconds(1))
      expectEqual(node.take("txn_ok")?.body["txn"], [[function, 1, 7]])
    }
  }

  @Test func `a peer's answer decides a read`() throws {
    let node = ScriptedNode(DetectedWorkload())
    node.receive("read")
    node.answer(try require(node.take("which_workload")), "which_workload_ok", ["workload": "g-set"])
    expectEqual(node.take("read_ok")?.body["value"], [])
  }

  @Test(arguments: Subject.stateful) func `the disk names the workload after a restart`(subject: Subject)
    throws
  {
    let cluster = try subject.cluster(nodes: 1, hasDisks: true) { _ in DetectedWorkload() }
    try subject.add(0, at: 0, cluster)
    cluster.cutPower(0)
    cluster.restart(0)
    _ = try subject.count(at: 0, cluster)
    cluster.advance(by: .seconds(1))
    try expectEqual(subject.count(at: 0, cluster), 1)
  }

  @Test func `a node acknowledges no gossip that names no workload`() {
    let node = ScriptedNode(DetectedWorkload(), place: 1, of: 2)
    ScriptedPeer("n0").say(["ask": true, "entries": [[0, 1, 0, 7]]], to: node)
    expectNil(node.take("gossip"))
    expectEqual(node.take("which_workload")?.destination, "n0")
  }

  @Test func `a node that stops before it knows its workload acknowledges no gossip`() {
    let node = ScriptedNode(DetectedWorkload(), place: 1, of: 2)
    node.stop()
    ScriptedPeer("n0").say(
      ["workload": "broadcast", "ask": true, "has": [0, 7, 1], "entries": [[0, 7, 0, 1]]], to: node)
    expectNil(node.take("gossip"))
  }

  @Test func `a node asks other peers when the first ones are silent`() {
    let node = ScriptedNode(DetectedWorkload(), place: 0, of: 8)
    var asked: Set<String> = []
    for _ in 0..<2 {
      node.receive("read")
      while let question = node.take("which_workload") { asked.insert(question.destination) }
      node.advance(by: .milliseconds(600))
    }
    expectEqual(asked.count, 7)
  }
}

import EddyNode
import EddyRegistry
import EddyTiming
import Expectations
import TestThreads
import Testing

/// A node without a workload argument whose first request is a plain `read`.
@Suite(.threaded) struct DetectedWorkloadTests {
  @Test func `a node that has guessed acknowledges no gossip`() throws {
    let node = ScriptedNode(DetectedWorkload(), place: 1, of: 2)
    node.receive("read")
    node.advance(by: .milliseconds(600))
    _ = try require(node.take("which_workload"))
    while node.take("gossip") != nil {}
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

  @Test(arguments: [true, false]) func `the guess of a peer confirms nothing`(hasGuessed: Bool) {
    let node = ScriptedNode(DetectedWorkload(), place: 1, of: 3)
    if hasGuessed { node.receive("read") }
    node.advance(by: .milliseconds(600))
    ScriptedPeer("n2").say(["workload": "pn-counter"], to: node)
    while node.take("which_workload") != nil {}
    ScriptedPeer("n0").say(["ask": true, "entries": [[0, 1, 0, 7]]], to: node)
    expectEqual(node.take("which_workload")?.destination, "n0")
  }

  @Test func `a node asks other peers when the first ones are silent`() {
    let node = ScriptedNode(DetectedWorkload(), place: 0, of: 8)
    var asked: Set<String> = []
    for _ in 0..<2 {
      ScriptedPeer("n7").say([:], to: node)
      while let question = node.take("which_workload") { asked.insert(question.destination) }
      node.advance(by: .milliseconds(600))
    }
    expectEqual(asked.count, 7)
  }
}

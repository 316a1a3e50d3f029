import EddyNode
import EddyTiming
import EddyWorkloads
import TestThreads
import Testing

/// What a node does whose parent falls silent, and what others do for it.
@Suite(.threaded) struct LostParentTests {

  /// Nodes may take each other for parents in a circle. Rounds that kept a promise and had nothing to
  /// say went round in it, ever more of them.
  @Test func aRoundWithoutNewsIsNotPassedDownTwice() throws {
    let node = ScriptedNode(Broadcast(), place: 1, of: 3)
    let parent = ScriptedPeer("n0", route: [0, 1, 0])
    let child = ScriptedPeer("n2", route: [0, 2, 0])
    child.say(["parent": 1], to: node)
    parent.say(
      ["round": [0, 400_000, 0], "keepalive": true, "entries": [[0, parent.incarnation, 0, "something"]]],
      to: node
    )
    #expect(try firstNews(to: "n2", node) == ["something"])
    for number in 1..<3 {
      parent.say(["round": [JSONValue(number), 400_000, 0], "keepalive": true], to: node)
      #expect(try firstNews(to: "n2", node) == nil)
    }
  }

  /// The entries of the first message to a peer; nil if there is none.
  private func firstNews(to peer: String, _ node: ScriptedNode) throws -> [JSONValue]? {
    while let message = node.take("gossip") {
      guard message.destination == peer else { continue }
      guard message.contains("entries"), case .array(let runs) = try message.value("entries") else {
        return []
      }
      return runs.flatMap { run -> [JSONValue] in
        if case .array(let items) = run { Array(items.dropFirst(3)) } else { [] }
      }
    }
    return nil
  }
}

extension JSONObject {
  fileprivate func merging(_ other: JSONObject) -> JSONObject {
    var merged = self
    for (name, value) in other { merged[name] = value }
    return merged
  }
}

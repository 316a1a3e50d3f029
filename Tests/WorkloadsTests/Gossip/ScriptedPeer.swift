import EddyNode

@testable import EddyWorkloads

/// A peer of a ``ScriptedNode`` in gossip, which says what the test has it say.
final class ScriptedPeer {
  let name: String
  let incarnation: JSONValue
  private var stamp = 0

  init(_ name: String, incarnation: JSONValue = 7) {
    self.name = name
    self.incarnation = incarnation
  }

  func say(_ fields: JSONObject, to node: ScriptedNode) {
    stamp += 1
    var body: JSONObject = ["from": incarnation, "at": JSONValue(stamp), "has": []]
    body["cluster"] = JSONValue(Membership(node.node.cluster).hash)
    for (name, value) in fields { body[name] = value }
    node.receive("gossip", body, from: name)
  }

  /// Echoes a message, and says what it has.
  func answer(_ message: Message, to node: ScriptedNode, having vector: JSONValue) throws {
    say(["echo": [try message.value("from"), try message.value("at"), 0], "has": vector], to: node)
  }
}

import EddyNode
import EddyTiming
import TestSupport
import Testing

@Suite(.threaded) struct NodeStateTests {
  private final class Known: Handler {
    func receive(_ message: Message, on node: Node) throws(RPCError) {}
    func writeState(to state: inout JSONWriter, on node: Node) { state.field("peers", node.peers) }
  }

  private final class Unknown: Handler {
    func receive(_ message: Message, on node: Node) throws(RPCError) {}
  }

  private static func state(of node: Node) -> String {
    var writer = JSONWriter()
    node.writeState(into: &writer)
    return String(decoding: writer.bytes, as: UTF8.self)
  }

  private static let initialize =
    #"{"src":"c0","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n0","n1","n2"]}}"#

  @Test func aHandlerIsAskedOnceItsNodeHasStarted() {
    let node = Node(Known(), seed: 1)
    expectEqual(Self.state(of: node), "{}")
    node.receive(Self.initialize, at: .zero)
    expectEqual(Self.state(of: node), #"{"peers":["n0","n2"]}"#)
  }

  @Test func aHandlerNeedNotOfferAnything() {
    let node = Node(Unknown(), seed: 1)
    node.receive(Self.initialize, at: .zero)
    expectEqual(Self.state(of: node), "{}")
  }

  /// A run would otherwise depend on whether it is recorded.
  @Test func aHandlerThatSendsMeanwhileIsStopped() async {
    await #expect(processExitsWith: .failure) {
      final class Sending: Handler {
        func receive(_ message: Message, on node: Node) throws(RPCError) {}
        func writeState(to state: inout JSONWriter, on node: Node) { node.send(to: "n0", type: "x") { _ in } }
      }
      let node = Node(Sending(), seed: 1)
      node.receive(
        #"{"src":"c0","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n0","n1"]}}"#,
        at: .zero)
      var writer = JSONWriter()
      node.writeState(into: &writer)
    }
  }
}

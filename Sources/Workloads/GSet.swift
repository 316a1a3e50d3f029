public import EddyNode

/// Maelstrom's `g-set`: a set that can only grow, of any JSON values.
///
/// It works like ``Broadcast``, with other message types. Elements spread by ``Gossip``. An add is acknowledged
/// when this node has the element, or another node too (``Acknowledgement``). Reads are answered from bytes
/// that are encoded already.
public final class GSet: Handler, GossipingHandler {
  private let elements: SharedValues
  var gossip: Gossip { elements.gossip }

  /// The default time between two rounds of gossip.
  public static let defaultWindow = Broadcast.Options().window

  /// - Parameters:
  ///   - window: The time between two rounds of gossip.
  ///   - acknowledgement: The condition for the acknowledgement of an add.
  public convenience init(window: Duration = defaultWindow, acknowledgement: Acknowledgement = .local) {
    self.init(gossip: .init(window: window), acknowledgement: acknowledgement)
  }

  package init(gossip: Gossip.Options, acknowledgement: Acknowledgement) {
    elements = SharedValues(gossip, workload: "g-set", acknowledgement: acknowledgement, type: "add_ok")
  }

  public func start(on node: Node) { elements.start(on: node) }

  public func receive(_ message: Message, on node: Node) throws(RPCError) {
    switch message.type {
    case "add":
      try elements.add("element", of: message, on: node)
    case "read":
      try elements.read(message, into: "value", on: node)
    case "gossip":
      try gossip.receive(message, on: node)
    default:
      throw .notSupported(type: message.type)
    }
  }

  public func writeState(to state: inout JSONWriter, on node: Node) {
    state.field("elements") { elements.writeSorted(to: &$0) }
    gossip.writeState(to: &state, on: node)
  }
}

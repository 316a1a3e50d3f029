package import EddyTiming
package import EddyWire

/// A network that routes messages by name, together with Maelstrom's services.
///
/// The owner sends the messages of nodes and clients through ``network`` and takes deliveries until there is
/// none. Requests to services are handled here.
package struct ServiceNetwork {
  /// A message that is due.
  package enum Delivery {
    /// The line of a message, without newline, for the standard input of a node. `id` is the message's number.
    case line([UInt8], id: Int, node: Int)
    /// A message from another node's host to this one's; see ``SocketTransmission``.
    case segment([UInt8], node: Int)
    /// A message for a client.
    case message(Message, client: Int)
  }

  /// The network below the names.
  package var network: Network
  private var services: Services
  private let nodes: [String]
  /// The nodes and services by name. Clients are looked up by the owner.
  package let endpoints: [String: Network.Endpoint]
  /// Whether a node or service may have the name of a client.
  package let hasNamesOfClients: Bool
  /// Whether ``forgetSequentialView(of:)`` has met a node that had used `seq-kv`.
  package private(set) var hasForgottenView = false

  /// - Parameters:
  ///   - nodes: The nodes' names. A node's name hides a service of the same name.
  ///   - seed: The run's seed; the services draw from it.
  package init(_ network: Network, nodes: [String], seed: UInt64) {
    self.network = network
    self.nodes = nodes
    services = Services(seed: seed)
    let named = nodes.enumerated().map { ($1, Network.Endpoint.node($0)) }
    endpoints = Dictionary(named + services.names.map { ($0, .service($0)) }) { node, _ in node }
    hasNamesOfClients = endpoints.keys.contains { $0.hasPrefix("c") }
  }

  /// Makes `seq-kv` treat a restarted node as a new client, which may see older states than the node's last process saw.
  package mutating func forgetSequentialView(of node: Int) {
    if services.forgetSequentialView(of: nodes[node]) { hasForgottenView = true }
  }

  /// Removes and returns the next message that is due by `now`; nil if there is none. O(log n) in the number
  /// of messages in flight.
  package mutating func nextDelivery(at now: Instant) -> Delivery? {
    while let envelope = network.deliver(at: now) {
      switch envelope.destination {
      case .node(let node):
        return envelope.isSegment
          ? .segment(envelope.line, node: node) : .line(envelope.line, id: envelope.id, node: node)
      case .client(let client): return .message(envelope.message, client: client)
      case .service:
        guard case .node(let node) = envelope.source else {
          preconditionFailure("only nodes send to services")
        }
        services.serve(envelope, from: nodes[node], through: &network, at: now)
      }
    }
    return nil
  }
}

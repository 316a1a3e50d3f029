import Eddy

/// Challenges 3a to 3e: broadcast.
final class BroadcastNode: AsyncHandler {
  struct Topology: Codable { var topology: [String: [String]] }
  struct Broadcast: Codable { var message: Int }
  struct ReadOK: Codable { var messages: [Int] }

  /// Receives the suggested neighbors of each node. You may ignore them.
  func topology(_ request: Topology, on node: Node) async throws {
    throw RPCError.notSupported("topology is not implemented")
  }

  /// Stores a value, which must eventually reach all nodes.
  func broadcast(_ request: Broadcast, on node: Node) async throws {
    throw RPCError.notSupported("broadcast is not implemented")
  }

  /// Returns all values that this node has seen.
  func read(on node: Node) async throws -> ReadOK {
    throw RPCError.notSupported("read is not implemented")
  }

  func handle(_ request: Message, on node: Node) async throws {
    switch request.type {
    case "topology":
      try await topology(request.decode(Topology.self), on: node)
      node.reply(to: request, type: "topology_ok")
    case "broadcast":
      try await broadcast(request.decode(Broadcast.self), on: node)
      node.reply(to: request, type: "broadcast_ok")
    case "read":
      let reply = try await read(on: node)
      try node.reply(to: request, type: "read_ok", reply)
    default:
      throw RPCError.notSupported(type: request.type)
    }
  }
}

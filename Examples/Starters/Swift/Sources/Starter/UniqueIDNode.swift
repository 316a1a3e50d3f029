import Eddy

/// Challenge 2: unique IDs.
final class UniqueIDNode: AsyncHandler {
  struct GenerateOK: Codable { var id: String }

  /// Returns an ID that no node has returned before, even during a partition.
  func generate(on node: Node) async throws -> GenerateOK {
    throw RPCError.notSupported("generate is not implemented")
  }

  func handle(_ request: Message, on node: Node) async throws {
    switch request.type {
    case "generate":
      let reply = try await generate(on: node)
      try node.reply(to: request, type: "generate_ok", reply)
    default:
      throw RPCError.notSupported(type: request.type)
    }
  }
}

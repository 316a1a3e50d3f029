import Eddy

/// Challenge 4: a grow-only counter. The nodes can share data through `KeyValueStore.sequential`.
final class CounterNode: AsyncHandler {
  struct Add: Codable { var delta: Int }
  struct ReadOK: Codable { var value: Int }

  /// Adds to the counter.
  func add(_ request: Add, on node: Node) async throws {
    throw RPCError.notSupported("add is not implemented")
  }

  /// Returns the counter, which must eventually include the additions on all nodes.
  func read(on node: Node) async throws -> ReadOK {
    throw RPCError.notSupported("read is not implemented")
  }

  func handle(_ request: Message, on node: Node) async throws {
    switch request.type {
    case "add":
      try await add(request.decode(Add.self), on: node)
      node.reply(to: request, type: "add_ok")
    case "read":
      let reply = try await read(on: node)
      try node.reply(to: request, type: "read_ok", reply)
    default:
      throw RPCError.notSupported(type: request.type)
    }
  }
}

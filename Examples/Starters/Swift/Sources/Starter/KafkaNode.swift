import Eddy

/// Challenges 5a to 5c: one log per key. The nodes can share data through `KeyValueStore.linearizable`.
final class KafkaNode: AsyncHandler {
  struct Send: Codable {
    var key: String
    var msg: Int
  }
  struct SendOK: Codable { var offset: Int }
  struct Poll: Codable { var offsets: [String: Int] }
  struct PollOK: Codable { var msgs: [String: [[Int]]] }
  struct CommitOffsets: Codable { var offsets: [String: Int] }
  struct ListCommittedOffsets: Codable { var keys: [String] }
  struct ListCommittedOffsetsOK: Codable { var offsets: [String: Int] }

  /// Appends a message to a key's log, and returns its offset.
  func send(_ request: Send, on node: Node) async throws -> SendOK {
    throw RPCError.notSupported("send is not implemented")
  }

  /// Returns the `[offset, message]` pairs of each key, from the given offset on.
  func poll(_ request: Poll, on node: Node) async throws -> PollOK {
    throw RPCError.notSupported("poll is not implemented")
  }

  /// Records how far each key's log has been processed.
  func commitOffsets(_ request: CommitOffsets, on node: Node) async throws {
    throw RPCError.notSupported("commit_offsets is not implemented")
  }

  /// Returns the committed offsets of the keys that have one.
  func listCommittedOffsets(_ request: ListCommittedOffsets, on node: Node) async throws
    -> ListCommittedOffsetsOK
  {
    throw RPCError.notSupported("list_committed_offsets is not implemented")
  }

  func handle(_ request: Message, on node: Node) async throws {
    switch request.type {
    case "send":
      let reply = try await send(request.decode(Send.self), on: node)
      try node.reply(to: request, type: "send_ok", reply)
    case "poll":
      let reply = try await poll(request.decode(Poll.self), on: node)
      try node.reply(to: request, type: "poll_ok", reply)
    case "commit_offsets":
      try await commitOffsets(request.decode(CommitOffsets.self), on: node)
      node.reply(to: request, type: "commit_offsets_ok")
    case "list_committed_offsets":
      let reply = try await listCommittedOffsets(request.decode(ListCommittedOffsets.self), on: node)
      try node.reply(to: request, type: "list_committed_offsets_ok", reply)
    default:
      throw RPCError.notSupported(type: request.type)
    }
  }
}

public import EddyNode
public import EddyWire

// Bodies of `Codable` types.

extension Node {
  /// Replies to a request with the members of an `Encodable` value.
  ///
  ///     try node.reply(to: request, type: "list_committed_offsets_ok", ["offsets": offsets])
  ///
  /// `type`, `msg_id` and `in_reply_to` are the node's, whatever the value has under these names.
  public func reply(to request: Message, type: String, _ body: some Encodable) throws(RPCError) {
    let fields = try JSONObject(encoding: body)
    reply(to: request, type: type) { $0.fields(of: fields) }
  }

  /// Sends a message with the members of an `Encodable` value, which asks for no reply.
  public func send(to destination: String, type: String, _ body: some Encodable) throws(RPCError) {
    let fields = try JSONObject(encoding: body)
    send(to: destination, type: type) { $0.fields(of: fields) }
  }

  /// Sends a request with the members of an `Encodable` value, and waits for its reply.
  ///
  ///     let state = try await node.call("n2", type: "state", ["since": 7]).decode(State.self)
  public func call(
    _ destination: String, type: String, timeout: Duration = .seconds(1), _ body: some Encodable
  ) async throws(RPCError) -> Message {
    let fields = try JSONObject(encoding: body)
    return try await call(destination, type: type, timeout: timeout) { $0.fields(of: fields) }
  }

  /// Sends a request with the members of an `Encodable` value, and runs `then` once with the outcome.
  public func call(
    _ destination: String, type: String, timeout: Duration = .seconds(1), _ body: some Encodable,
    then: @escaping (Result<Message, RPCError>, Node) -> Void
  ) throws(RPCError) {
    let fields = try JSONObject(encoding: body)
    call(destination, type: type, timeout: timeout, { $0.fields(of: fields) }, then: then)
  }
}

extension JSONWriter {
  fileprivate mutating func fields(of object: JSONObject) {
    for (key, value) in object where !Self.isProtocolField(key) {
      field(key: key, value)
    }
  }
}

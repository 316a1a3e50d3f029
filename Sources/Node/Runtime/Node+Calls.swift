// Calls to several nodes, and the forwarding of a request.

extension Node {
  /// Sends a request to several nodes at once, and runs `then` once: when enough of them have replied without an error, with
  /// the replies in the order in which they came, or with the last error as soon as too many have failed.
  ///
  /// If `enough` is 0, `then` runs before this returns.
  public func call(
    _ destinations: [String], type: String, enough: Int, timeout: Duration = .seconds(1),
    _ body: (inout JSONWriter) -> Void = { _ in }, then: @escaping (Result<[Message], RPCError>, Node) -> Void
  ) {
    precondition((0...destinations.count).contains(enough), "`enough` is from 0 to the number of nodes")
    var replies: [Message] = []
    var spare = destinations.count - enough
    for destination in destinations {
      call(destination, type: type, timeout: timeout, body) { result, node in
        switch result {
        case .success(let reply):
          replies.append(reply)
          if replies.count == enough { then(.success(replies), node) }
        case .failure(let error):
          spare -= 1
          if spare == -1 { then(.failure(error), node) }
        }
      }
    }
    if enough == 0 { then(.success([]), self) }
  }

  /// Passes a request on to another node or a service, and its answer back to whoever asked.
  ///
  ///     guard isLeader else { return node.forward(request, to: leader) }
  ///
  /// An error is passed back too. If no answer comes within `timeout`, the reply is error 0, which leaves open whether the
  /// request was carried out. A message that asks for no reply is only sent.
  public func forward(_ request: Message, to destination: String, timeout: Duration = .seconds(1)) {
    guard request.id != nil else {
      return send(to: destination, type: request.type) { $0.fields(of: request) }
    }
    call(destination, type: request.type, timeout: timeout) {
      $0.fields(of: request)
    } then: { result, node in
      switch result {
      case .success(let answer): node.reply(to: request, type: answer.type) { $0.fields(of: answer) }
      case .failure(let error): node.reply(to: request, error: error)
      }
    }
  }
}

extension JSONWriter {
  /// Whether a node writes this field by itself.
  package static func isProtocolField(_ key: String) -> Bool {
    key == "type" || key == "msg_id" || key == "in_reply_to"
  }

  /// Copies the other fields of a message's body.
  fileprivate mutating func fields(of message: Message) {
    var reader = message.rawBody.reader
    try? reader.beginObject()
    while let key = try? reader.nextKey(), let value = try? reader.readRaw() {
      if !Self.isProtocolField(key) { field(key: key, value) }
    }
  }
}

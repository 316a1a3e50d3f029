public import EddyNode
public import EddyWire

// The `async` forms of a node's calls. Each makes the call that takes a closure, and waits for its result.
//
// A body that may be left out is an overload, not a default argument: Swift 6.3 crashes on `catch … where` around a function
// with typed errors and a closure as a default argument.

extension Node {
  /// Sends a request and waits for its reply.
  ///
  ///     let reply = try await node.call("n2", type: "read") { $0.field("key", key) }
  ///
  /// Throws the error that replies, one that `isTimeout` when no reply has come within `timeout`, and
  /// `RPCError.cancelled` when the task is cancelled.
  ///
  /// - Parameters:
  ///   - destination: A node or a service.
  ///   - type: The request's `type`.
  ///   - timeout: The time to wait for the reply.
  ///   - body: Writes the body's fields other than `type` and `msg_id`. It must not call the node.
  public func call(
    _ destination: String, type: String, timeout: Duration = .seconds(1), _ body: (inout JSONWriter) -> Void
  ) async throws(RPCError) -> Message {
    try await wait { call(destination, type: type, timeout: timeout, body, then: $0) }
  }

  /// Sends a request without fields and waits for its reply.
  public func call(
    _ destination: String, type: String, timeout: Duration = .seconds(1)
  ) async throws(RPCError) -> Message {
    try await call(destination, type: type, timeout: timeout) { (_: inout JSONWriter) in }
  }

  /// Sends a request to several nodes at once, and waits until enough of them have replied without an error.
  ///
  ///     let votes = try await node.call(node.peers, type: "vote", enough: node.cluster.count / 2)
  ///
  /// Returns the replies in the order in which they came; later ones are ignored. Throws the last error as soon as too many
  /// have failed, and `RPCError.cancelled` when the task is cancelled.
  public func call(
    _ destinations: [String], type: String, enough: Int, timeout: Duration = .seconds(1),
    _ body: (inout JSONWriter) -> Void
  ) async throws(RPCError) -> [Message] {
    try await wait { call(destinations, type: type, enough: enough, timeout: timeout, body, then: $0) }
  }

  /// Sends a request without fields to several nodes at once, and waits until enough of them have replied without an error.
  public func call(
    _ destinations: [String], type: String, enough: Int, timeout: Duration = .seconds(1)
  ) async throws(RPCError) -> [Message] {
    try await call(destinations, type: type, enough: enough, timeout: timeout) { (_: inout JSONWriter) in }
  }
}

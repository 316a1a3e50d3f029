public import EddyNode

/// Maelstrom's `echo`: sends a request's payload back, byte for byte.
///
/// It refuses a payload whose reply would be longer than the longest line.
public final class Echo: Handler {
  /// The bytes by which a reply is longer than its request at most: `_ok`, and `in_reply_to` for `msg_id`.
  private static let growth = 8

  /// The length up to which the reply of a request fits. Checking its accesses would cost more than the comparison.
  @exclusivity(unchecked) private var safeLength = Int.max

  /// A node before its `init`.
  public init() {}

  public func start(on node: Node) { safeLength = node.maximumLineLength - Self.growth }

  public func receive(_ request: Message, on node: Node) throws(RPCError) {
    guard request.type == "echo" else { throw .notSupported(type: request.type) }
    let payload = try request.field("echo")
    if request.lineLength > safeLength { try checkReply(to: request, on: node) }
    node.reply(to: request, type: "echo_ok") { $0.field("echo", payload) }
  }

  @inline(never)
  private func checkReply(to request: Message, on node: Node) throws(RPCError) {
    var reply = JSONWriter()
    reply.beginReply(to: request)
    reply.type("echo_ok")
    reply.writeReference(to: request)
    reply.field("echo", try request.field("echo"))
    reply.endMessage()
    let (length, limit) = (reply.count - 1, node.maximumLineLength)
    if length > limit {
      throw .malformedRequest("the reply takes \(length) bytes, more than the limit of \(limit) for a line")
    }
  }
}

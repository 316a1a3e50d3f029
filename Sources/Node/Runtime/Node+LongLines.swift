package import EddyTiming

extension Node {
  /// Replies to a request. Sends nothing, and throws error 12, if the reply is longer than ``maximumLineLength``.
  @inlinable
  package func replyWithinLine(to request: Message, type: StaticString, _ body: (inout JSONWriter) -> Void)
    throws(RPCError)
  {
    reply(to: request, type: type, body)
    try checkLength(ofReplyTo: request)
  }

  @usableFromInline
  func checkLength(ofReplyTo request: Message) throws(RPCError) {
    if outbox.count > lineLimit, request.id != nil { try withdrawLastLineIfLong() }
  }

  @inline(never)
  private func withdrawLastLineIfLong() throws(RPCError) {
    let start: Int = outbox.withUnsafeBytes {
      $0.dropLast().lastIndex(of: UInt8(ascii: "\n")).map { $0 + 1 } ?? 0
    }
    let length: Int = outbox.count - 1 - start
    guard length > lineLimit else { return }
    outbox.truncate(to: start)
    throw .malformedRequest("the reply takes \(length) bytes, more than the limit of \(lineLimit) for a line")
  }

  /// Logs that the driver has dropped a line of input that is longer than ``maximumLineLength``.
  package func reportLongLine(length: Int, at now: Instant) {
    reportDroppedInput("its \(length) bytes are more than the maximum of \(maximumLineLength)", at: now)
  }
}

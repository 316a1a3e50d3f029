import EddyCheckers
import EddyWire

/// A reply that answers no request of its receiver, because its `in_reply_to` is missing or the number of no request.
///
/// Clients ignore it, as Maelstrom's do, so their request stays unanswered. Most often a node's first version copies
/// the wrong field.
struct StrayReply {
  let node: String
  let client: String
  let type: String
  /// As it is written; nil if there is none.
  let inReplyTo: String?
  /// The `msg_id` of the request that the client has sent last.
  let awaited: Int

  /// Nil if the message answers the client's request, or an earlier one again.
  init?(_ message: Message, awaited: Int) {
    if let number = message.inReplyTo, (1...awaited).contains(number) { return nil }
    node = message.source
    client = message.destination
    type = message.type
    inReplyTo = (try? message.raw("in_reply_to")).flatMap { $0 == .null ? nil : $0.excerpt }
    self.awaited = awaited
  }

  /// A sentence about the mistake.
  var sentence: String {
    let number = inReplyTo.map { "the in_reply_to \($0)" } ?? "no in_reply_to"
    let isString = inReplyTo?.first == "\""
    return """
      \(node) sent \(client) a message "\(type)" with \(number), but the request that \(client) waits for has the \
      msg_id \(awaited). A reply has the msg_id of its request as in_reply_to\(isString ? ", as a number and not as a string" : "").
      """
  }
}

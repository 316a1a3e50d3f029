import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyTiming
import EddyWire

/// The replies to clients that answer nothing, come twice or never come. No checker sees them, as clients ignore them.
struct OddReplies {
  private struct Key: Hashable {
    let client: Int
    let id: Int
  }

  /// The first reply that answered no request; nil if there was none.
  private(set) var stray: StrayReply?
  /// The requests that have timed out, and have had no reply since.
  private var unanswered: [Key: (function: String, node: String, time: Instant)] = [:]
  /// The first reply to a request that had one before, and the number of all.
  private var second: (sentence: String, subject: String, count: Int)?

  var hasUnanswered: Bool { !unanswered.isEmpty }

  mutating func noteTimeout(of id: Int, by client: Int, _ function: String, on node: String, at time: Instant)
  {
    unanswered[Key(client: client, id: id)] = (function, node, time)
  }

  /// - Parameter awaited: The `msg_id` of the request that the client has sent last; nil if it is closed.
  mutating func noteIgnored(_ reply: Message, by client: Int, awaited: Int?, at time: Instant) {
    if let id = reply.inReplyTo, unanswered.removeValue(forKey: Key(client: client, id: id)) != nil { return }
    guard let awaited, awaited > 0 else { return }
    if let id = reply.inReplyTo, (1...awaited).contains(id) {
      second =
        second ?? (
          reply.sentenceOnSecondReply(at: time), "\(reply.source) \(reply.destination) \(reply.type)", 0
        )
      second?.count += 1
    } else {
      stray = stray ?? StrayReply(reply, awaited: awaited)
    }
  }

  /// Sentences on replies that came twice; nil if there were none.
  var repeated: Diagnostic? {
    second.map {
      Diagnostic.note(
        .secondReply,
        $0.sentence + ($0.count > 1 ? " \($0.count.grouped) such replies arrived in total." : ""),
        about: $0.subject, "\($0.count > 1)")
    }
  }

  /// A sentence on the requests that timed out before an instant and never got a reply; nil if there are none.
  func forgotten(before end: Instant?) -> Diagnostic? {
    let all = unanswered.filter { request in end.map { request.value.time < $0 } ?? true }
    guard let first = all.min(by: { ($0.value.time, $0.key.client) < ($1.value.time, $1.key.client) }) else {
      return nil
    }
    let (function, node, time) = first.value
    return Diagnostic.note(
      .unansweredRequests,
      """
      \(all.count.counted("request")) arrived but got no reply, although no fault had been injected. The \
      first was the `\(function)` request on \(node). Client \(ClientTable.name(of: first.key.client)) \
      waited for the reply until \(time.seconds).
      """, about: function, node, "\(first.key.client)")
  }
}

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

  init(_ message: Message, awaited: Int) {
    node = message.source
    client = message.destination
    type = message.type
    inReplyTo = (try? message.raw("in_reply_to")).flatMap { $0 == .null ? nil : $0.excerpt }
    self.awaited = awaited
  }

  var note: Diagnostic {
    .note(.strayReply, sentence, about: node, client, type, inReplyTo?.withoutQuantities ?? "")
  }

  /// A sentence about the mistake.
  var sentence: String {
    let number = inReplyTo.map { "in_reply_to \($0)" } ?? "no in_reply_to"
    let isString = inReplyTo?.first == "\""
    return """
      \(node) sent \(client) a message "\(type)" with \(number), but \(client) is waiting for a reply to \
      msg_id \(awaited). Set in_reply_to to the msg_id of the \
      request\(isString ? ", as a number and not as a string" : "").
      """
  }
}

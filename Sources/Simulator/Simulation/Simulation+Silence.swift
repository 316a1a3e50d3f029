import EddyNetwork
import EddyNode
import EddyRecords
import EddyTiming

extension Simulation {
  /// Why a request has no reply by now, in sentences.
  ///
  /// - Complexity: O(messages).
  func silence(of name: String, on type: String, since start: Instant) -> String {
    let node = nodes.firstIndex(of: name)!
    let head = "\(name) did not answer the `\(type)` sent at \(start.seconds) within \((now - start).short)"
    if host.slots[node].node == nil { return "\(head): it is down." }
    if host.slots[node].isPaused { return "\(head): it is paused." }
    let messages = journal.records(since: .zero).filter { $0.sent >= start }
    let sent = messages.filter { $0.source == name }
    let stray = sent.first { $0.destination == Self.clientName && $0.parsed.inReplyTo == nil }
    let facts = [
      stray.map { "It sent the client `\($0.type)` without an in_reply_to. Reply with `node.reply(to:)`." },
      openCall(among: sent, messages), host.hint(on: node),
      log.last { $0.node == node && $0.time >= start }.map { "Its last log line:".quoting([$0.text]) },
    ].compactMap(\.self)
    let count = sent.count { $0.destination != Self.clientName }
    let activity = "It sent \(count == 0 ? "nothing" : count.counted("other message")) in the meantime."
    return (["\(head), although it arrived."] + (facts.isEmpty ? [activity] : facts)).joined(separator: " ")
  }

  /// A sentence on the first call of a node whose answer has not reached it; nil if there is none.
  private func openCall(among sent: [MessageRecord], _ messages: [MessageRecord]) -> String? {
    var replies: [Int: MessageRecord] = [:]
    for reply in messages where reply.destination == sent.first?.source {
      if let id = reply.parsed.inReplyTo, replies[id]?.received.isEmpty != false { replies[id] = reply }
    }
    for call in sent {
      guard let id = call.parsed.id, replies[id]?.received.isEmpty != false else { continue }
      let fate =
        call.received.isEmpty
        ? call.loss : replies[id].map { "arrived, but the reply \($0.loss)" } ?? "arrived but got no reply"
      return "The node's `\(call.type)` request to \(call.destination) at \(call.sent.seconds) \(fate)."
    }
    return nil
  }
}

extension MessageRecord {
  /// Why it has not arrived.
  fileprivate var loss: String {
    dropped.first.map { "was lost (\($0.reason.words))" } ?? "is still in flight"
  }
}

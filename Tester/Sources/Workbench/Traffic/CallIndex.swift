package import EddyNetwork
import EddyWire

/// Pairs requests with replies: Maelstrom messages by their numbers, and TCP segments by their order on a connection.
///
/// A message is given by its index. Those between two parties are parsed when one of them is first asked about, because a
/// diagram needs few links.
package final class CallIndex {
  private struct Link: Hashable {
    let low, high: String

    init(_ record: MessageRecord) {
      (low, high) = (min(record.source, record.destination), max(record.source, record.destination))
    }
  }

  /// The indices of a message's relatives, or -1. It is small because a run may have millions of messages.
  private struct Entry {
    var request: Int32 = -1
    var lastReply: Int32 = -1
    /// The previous reply to the same request.
    var sibling: Int32 = -1
    var isRequest = false
    var isRead = false
  }

  private let messages: [MessageRecord]
  private lazy var unread = Dictionary(grouping: 0..<Int32(messages.count)) { Link(messages[Int($0)]) }
  private var entries: [Entry] = []

  /// - Parameter messages: In the order of sending.
  package init(_ messages: [MessageRecord]) { self.messages = messages }

  /// The calls of all TCP connections, in the order of their starts. They hold their bytes, so the index keeps none.
  package func tcpCalls() -> [TCPCall] { TCPReader(messages).finish() }

  /// Whether a message has a `msg_id` and no `in_reply_to`.
  package func isRequest(_ message: Int) -> Bool { entry(message).isRequest }

  /// The request that a Maelstrom message answers; nil if it answers none.
  package func request(of message: Int) -> Int? {
    let request = Int(entry(message).request)
    assert(request < message, "a reply follows its request")
    return request < 0 ? nil : request
  }

  /// The replies to a Maelstrom message, in the order of sending. A duplicated request may have several.
  package func replies(to message: Int) -> [Int] {
    let chain = sequence(first: Int(entry(message).lastReply)) { Int(self.entries[$0].sibling) }
    return chain.prefix { $0 >= 0 }.reversed()
  }

  private func entry(_ message: Int) -> Entry {
    if entries.isEmpty { entries = Array(repeating: Entry(), count: messages.count) }
    if !entries[message].isRead { read(Link(messages[message])) }
    return entries[message]
  }

  /// A reply answers the latest request with its number: a node that restarts counts anew.
  private func read(_ link: Link) {
    var latest: [String: [Int: Int]] = [:]
    for index in (unread.removeValue(forKey: link) ?? []).lazy.map({ Int($0) }) {
      let record: MessageRecord = messages[index]
      let message: Message = record.parsed
      entries[index] = Entry(isRequest: message.id != nil && message.inReplyTo == nil, isRead: true)
      if let id = message.inReplyTo, let request = latest[record.destination]?[id] {
        entries[index].request = Int32(request)
        entries[index].sibling = entries[request].lastReply
        entries[request].lastReply = Int32(index)
      }
      guard let id = message.id else { continue }
      // Some nodes copy a request's `msg_id` into their reply. That must not hide an open request of their own.
      if message.inReplyTo != nil, let own = latest[record.source]?[id] {
        if entries[own].isRequest, entries[own].lastReply < 0 { continue }
      }
      latest[record.source, default: [:]][id] = index
    }
  }
}

import EddyNetwork
import EddyWire

/// Pairs requests with their replies, by `msg_id` and `in_reply_to`.
///
/// The messages between two lanes are parsed when one of them is first asked about: a picture needs few pairs of lanes.
package final class ReplyIndex {
  private struct Pair: Hashable {
    let low, high: Int

    init(_ link: (from: Int, to: Int)) { (low, high) = (min(link.from, link.to), max(link.from, link.to)) }
  }

  private struct Call: Hashable {
    var caller, id: Int
  }

  private let messages: [MessageRecord]
  private let links: [(from: Int, to: Int)]
  private lazy var unread = Dictionary(grouping: links.indices) { Pair(links[$0]) }
  private var requestOfReply: [Int: Int] = [:]
  private var repliesOfRequest: [Int: [Int]] = [:]

  /// - Parameter links: By message: the lanes of sender and receiver.
  init(_ messages: [MessageRecord], _ links: [(from: Int, to: Int)]) {
    self.messages = messages
    self.links = links
  }

  /// The index of the request that a message answers; nil if it answers none.
  package func request(of message: Int) -> Int? {
    read(between: links[message])
    return requestOfReply[message]
  }

  /// The indices of the replies to a message. A duplicated request may have several.
  package func replies(to message: Int) -> [Int] {
    read(between: links[message])
    return repliesOfRequest[message] ?? []
  }

  /// A reply answers the latest request with its number: a node that restarts counts anew.
  private func read(between link: (from: Int, to: Int)) {
    var latest: [Call: Int] = [:]
    for index in unread.removeValue(forKey: Pair(link)) ?? [] {
      guard let message = messages[index].parsed else { continue }
      if let id = message.inReplyTo, let request = latest[Call(caller: links[index].to, id: id)] {
        requestOfReply[index] = request
        repliesOfRequest[request, default: []].append(index)
      }
      if let id = message.id { latest[Call(caller: links[index].from, id: id)] = index }
    }
  }
}

extension MessageRecord {
  /// The message; nil if its line breaks the protocol. O(length).
  var parsed: Message? { try? Message(parsing: line) }
}

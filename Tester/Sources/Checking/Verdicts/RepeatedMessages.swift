import EddyHistory
package import EddyWire

/// Counts messages with the same sender, receiver and content.
package struct RepeatedMessages {
  /// The maximum number of messages in the sentence.
  private static let limit: Int = 3

  private struct Content: Hashable {
    var source: String
    var destination: String
    var type: String
    var texts: [String]

    /// Whether it has a second number, at any depth. That may limit the hops of a flood, which then ends by itself.
    var mayCountHops: Bool {
      let words: [Substring] = texts.flatMap { $0.split { !$0.isLetter && !$0.isNumber } }
      return words.count { $0.allSatisfy(\.isNumber) } > 1
    }
  }

  private var counts: [Content: Int] = [:]
  private var total: Int = 0
  /// The copies of the most frequent message that has fields, is no reply, and has no room for a hop counter.
  package private(set) var mostCopies: Int = 0

  package init() {}

  package mutating func add(_ message: Message) {
    let content = Content(
      source: message.source, destination: message.destination, type: message.type, texts: message.fieldValues
    )
    let count: Int = counts[content, default: 0] + 1
    (counts[content], total) = (count, total + 1)
    guard count > mostCopies, message.inReplyTo == nil, !content.texts.isEmpty else { return }
    if !content.mayCountHops { mostCopies = count }
  }

  /// Nil unless nine in ten messages repeat an earlier one.
  package var sentence: String? {
    guard total > 0, 10 * counts.count <= total else { return nil }
    let most = counts.sorted { a, b in
      (-a.value, a.key.source, a.key.destination, a.key.type, a.key.texts.joined(separator: " "))
        < (-b.value, b.key.source, b.key.destination, b.key.type, b.key.texts.joined(separator: " "))
    }.prefix(Self.limit)
    let list = most.map { content, count in
      let texts =
        content.texts.isEmpty ? "" : " with \(content.texts.joined(separator: ", ").shortened(to: 40))"
      return
        "\(content.source) sent `\(content.type)`\(texts) to \(content.destination) \(count.grouped) times"
    }
    return """
      Nodes keep sending each other the same messages: \(list.joined(separator: ", ")). Of \
      \(total.counted("message")) between nodes, only \(counts.count.grouped) \
      \(counts.count == 1 ? "is" : "are") distinct.
      """
  }
}

extension Message {
  /// The values of the body's fields, without those of the protocol.
  package var fieldValues: [String] {
    let names: [String] = fieldNames.filter { !["type", "msg_id", "in_reply_to"].contains($0) }
    return names.compactMap { (try? raw($0))?.description }
  }
}

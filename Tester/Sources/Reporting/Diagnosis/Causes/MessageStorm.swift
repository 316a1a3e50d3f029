import EddyHistory
import EddyNetwork
import EddyTiming
import EddyWire

extension Recording {
  /// A sentence on nodes that send each other the same messages without end; nil if they do not.
  ///
  /// Heartbeats and periodic gossip repeat themselves too. They are told apart by their rate.
  ///
  /// - Complexity: O(length of the messages) if there are very many of them for each operation, else O(messages).
  public var storm: String? {
    // What commands send is no answer to operations.
    guard testRecord.commands.isEmpty else { return nil }
    let nodeNames = Set(nodes)
    let between = messages.filter { nodeNames.contains($0.source) && nodeNames.contains($0.destination) }
    let operations = history.invocationCount
    guard let first = between.first, let last = between.last,
      between.count >= MessageStorm.leastPerOperation * max(1, operations)
    else { return nil }
    let seconds = max(1, (last.sent - first.sent).milliseconds / 1000)
    guard Double(between.count) >= MessageStorm.leastPerSecond * seconds * Double(nodes.count) else {
      return nil
    }
    return MessageStorm(between).sentence
  }
}

extension MessageRecord {
  /// The values of the body's fields, without those of the protocol.
  var fieldValues: [String] {
    let message = Message(accepted: line)
    let names: [String] = message.fieldNames.filter { !["type", "msg_id", "in_reply_to"].contains($0) }
    return names.compactMap { (try? message.raw($0))?.description }
  }
}

/// Counts messages with the same sender, receiver and content.
private struct MessageStorm {
  static let leastPerOperation = 100
  /// For each node.
  static let leastPerSecond = 200.0
  /// The maximum number of messages in the sentence.
  private static let limit = 3

  private struct Content: Hashable {
    var source: String
    var destination: String
    var type: String
    var texts: [String]
  }

  private var counts: [Content: Int] = [:]
  private let total: Int

  init(_ messages: [MessageRecord]) {
    total = messages.count
    for message in messages {
      let content = Content(
        source: message.source, destination: message.destination, type: message.type,
        texts: message.fieldValues)
      counts[content, default: 0] += 1
    }
  }

  /// Nil unless nine in ten messages repeat an earlier one.
  var sentence: String? {
    guard 10 * counts.count <= total else { return nil }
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

import EddyHistory
import EddyNetwork
import EddyTiming
import EddyVerdicts
import EddyWire

extension Recording {
  /// The messages of a storm for each operation, and those of each node in a second.
  private static let leastPerOperation: Int = 100
  private static let leastPerSecond: Double = 200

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
      between.count >= Self.leastPerOperation * max(1, operations)
    else { return nil }
    let seconds = max(1, (last.sent - first.sent).milliseconds / 1000)
    guard Double(between.count) >= Self.leastPerSecond * seconds * Double(nodes.count) else {
      return nil
    }
    var repeated = RepeatedMessages()
    for message in between where !message.isSegment { repeated.add(Message(accepted: message.line)) }
    return repeated.sentence
  }
}

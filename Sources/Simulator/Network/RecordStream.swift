import EddyRecords
import EddyTiming
import EddyWire

/// Makes the record of each message when it completes. Keeps only the messages in flight.
struct RecordStream: Sendable {
  /// The number of last messages whose kinds are kept for ``Journal/last(_:)``.
  static let latestCount = 1000

  /// The last messages sent, without a gap in their numbers; nil for one that is complete. Most messages complete soon, and
  /// an array is faster than a dictionary.
  private var latest: [Journal.Entry?] = []
  /// The number of the first message of ``latest``.
  private var start = 0
  /// Earlier messages that are in flight, by their numbers.
  private var earlier: [Int: Journal.Entry] = [:]
  private var completed: [Journal.Entry] = []
  /// The kinds of the last messages; that of message n is at index n modulo ``latestCount``.
  private var kinds: [MessageTally.Kind] = []

  /// Begins the record of a message, which has the number after that of the message before.
  mutating func open(_ entry: Journal.Entry) {
    var entry = entry
    let kind = entry.kind
    entry.knownKind = kind
    if kinds.count < Self.latestCount {
      kinds.append(kind)
    } else {
      kinds[entry.id % Self.latestCount] = kind
    }
    if latest.isEmpty { start = entry.id }
    latest.append(entry)
    if latest.count == 2 * Self.latestCount { dropEarlier() }
  }

  private mutating func dropEarlier() {
    for case let message? in latest.prefix(Self.latestCount) { earlier[message.id] = message }
    latest.removeFirst(Self.latestCount)
    start += Self.latestCount
  }

  /// The kind of one of the last messages; nil for an earlier one.
  func kind(of id: Int) -> MessageTally.Kind? {
    let end = start + latest.count
    return (max(0, end - kinds.count)..<end).contains(id) ? kinds[id % Self.latestCount] : nil
  }

  /// Adds an event of a copy. The record is complete when no copy is in flight.
  mutating func note(_ stamp: Journal.Stamp, of id: Int) {
    let index = id - start
    if index >= 0 {
      guard latest[index]?.note(stamp) == true else { return }
      completed.append(latest[index].take()!)
    } else if earlier[id]?.note(stamp) == true,
      let message = earlier.removeValue(forKey: id)
    {
      completed.append(message)
    }
  }

  /// Removes and returns the records that have completed since the last call, in that order. Times count from `origin`.
  mutating func takeCompleted(since origin: Instant) -> [MessageRecord] {
    defer { completed.removeAll(keepingCapacity: true) }
    return completed.map { $0.record(since: origin) }
  }

  /// Writes the records that have completed since the last call, in that order, as lines of `messages.jsonl`, and removes
  /// them. Times count from `origin`.
  mutating func writeCompleted(since origin: Instant, into writer: inout JSONWriter) {
    for index in completed.indices {
      completed[index].write(since: origin, into: &writer)
      writer.endLine()
    }
    completed.removeAll(keepingCapacity: true)
  }

  /// The messages that have not been taken, complete or not, in the order of sending.
  var rest: [Journal.Entry] {
    (completed + latest.compactMap { $0 } + earlier.values).sorted { $0.id < $1.id }
  }
}

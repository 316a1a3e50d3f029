/// The durable records, and the messages that wait until later records are durable.
///
/// A vote, and the report that entries are stored, are said only when they are true after a crash too. A
/// leader's appends do not wait: they claim nothing about the leader's own log (thesis, section 10.2.1).
struct Durability {
  /// The number of records given to the host.
  private(set) var written = 0
  /// The number of them that are durable.
  private(set) var durable = 0
  /// Messages in the order in which they were made, each with the number of records that it waits for.
  private var held: [(record: Int, message: RaftMessage, receiver: Int)] = []
  /// The last indices of the log by the record that stores them, in ascending order.
  private var indices: [(record: Int, index: Int)] = []
  /// The last index of the log that is durable.
  private(set) var durableIndex: Int

  /// A log that is stored up to an index.
  init(durableIndex: Int) { self.durableIndex = durableIndex }

  var isSettled: Bool { durable == written }

  /// Notes a record that changes the log after `kept`, and leaves it with `lastIndex`.
  mutating func write(keeping kept: Int, lastIndex: Int) {
    written += 1
    // The former entries after `kept` may be durable; the present ones are not.
    durableIndex = min(durableIndex, kept)
    for place in indices.indices.reversed() {
      guard indices[place].index > kept else { break }
      indices[place].index = kept
    }
    indices.append((written, lastIndex))
  }

  mutating func hold(_ message: RaftMessage, for receiver: Int) { held.append((written, message, receiver)) }

  /// Notes that the first `count` records are durable. Returns the messages that need not wait any more.
  mutating func note(_ count: Int) -> [(RaftMessage, Int)] {
    durable = max(durable, min(count, written))
    let stored = indices.firstIndex { $0.record > durable } ?? indices.count
    if stored > 0 { durableIndex = indices[stored - 1].index }
    indices.removeFirst(stored)
    let released = held.prefix { $0.record <= durable }
    held.removeFirst(released.count)
    return released.map { ($0.message, $0.receiver) }
  }
}

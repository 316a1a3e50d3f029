import EddyNode
import EddyTiming

/// The data that waits to be stored: records that this node was sent, batches that others have forwarded, and
/// committed offsets.
struct KafkaBacklog {
  /// A send that is answered when its record is stored.
  struct Send {
    var request: Message
    var record: KafkaBatch.Record
    var arrival: Instant
  }

  /// This node's own records, in the order of their numbers.
  private(set) var sends: [Send] = []
  /// The batches that other nodes have forwarded, one for each origin, with their arrival times.
  private(set) var forwarded: [(batch: KafkaBatch, arrival: Instant)] = []
  private var commits: [ByteString: Int] = [:]
  /// The keys of these offsets in the order in which they are stored, and some keys whose offsets are stored already.
  private var commitQueue: ArraySlice<ByteString> = []
  /// The commit time of the oldest of these offsets.
  private(set) var oldestCommit: Instant?
  /// The number of consecutive portions that have left something behind.
  private var turn = 0

  var isEmpty: Bool { sends.isEmpty && forwarded.isEmpty && commits.isEmpty }

  mutating func add(_ send: Send) { sends.append(send) }

  /// Adds a batch that another node has forwarded. A batch begins with the first waiting record of its origin, so one that
  /// ends later replaces the previous one.
  mutating func addForwarded(_ batch: KafkaBatch, at now: Instant) {
    if let index = forwarded.firstIndex(where: { $0.batch.origin == batch.origin }) {
      if batch.end > forwarded[index].batch.end { forwarded[index].batch = batch }
    } else {
      forwarded.append((batch, now))
    }
  }

  mutating func commit(_ offsets: [ByteString: Int], since arrival: Instant) {
    for (key, offset) in offsets.sorted(by: { $0.key < $1.key }) {
      let known = commits[key]
      if known == nil { commitQueue.append(key) }
      commits[key] = max(offset, known ?? offset)
      oldestCommit = min(oldestCommit ?? arrival, arrival)
    }
  }

  /// Removes what a segment has stored: the first `count` of this node's own records, and the forwarded
  /// batches and offsets that it covers.
  mutating func removeStored(_ segment: KafkaSegment, own count: Int, logs: KafkaLogs) {
    sends.removeFirst(min(count, sends.count))
    // A batch that was written but did not count begins behind a gap, and will not count next time either.
    forwarded.removeAll { batch, _ in
      let stored = logs.count(from: batch.origin)
      return batch.end <= stored
        || (batch.first > stored
          && segment.batches.contains { $0.origin == batch.origin && $0.end > batch.first })
    }
    removeStored(segment.commits)
  }

  /// O(stored offsets), amortized.
  private mutating func removeStored(_ offsets: [ByteString: Int]) {
    guard !commits.isEmpty else { return }
    // Any order: each key is removed for itself.
    for (key, offset) in offsets where offset >= commits[key] ?? .max { commits[key] = nil }
    // A key that has a later offset already goes to the end, so that it keeps no other key waiting.
    var again: [ByteString] = []
    while let key = commitQueue.first, commits[key] == nil || offsets[key] != nil {
      commitQueue.removeFirst()
      if commits[key] != nil { again.append(key) }
    }
    commitQueue += again
    if commits.isEmpty { oldestCommit = nil }
  }
}

// MARK: - Portions

extension KafkaBacklog {
  /// The part of the backlog that one segment or append holds.
  struct Portion {
    /// This node's own records; perhaps none.
    var own: KafkaBatch
    var forwarded: [KafkaBatch] = []
    var commits: [ByteString: Int] = [:]
    /// The bytes that it takes.
    var length = 0
    /// Whether something has not fitted.
    var isCut = false
  }

  /// The bytes that a batch takes beside its records, a record beside its key and its message, and an offset.
  private static let overhead = (batch: 40, record: 4, offset: 18)

  /// The first of all that waits: as much as fits into `bytes`, and at least one record or offset. O(`bytes`).
  ///
  /// While not all fits, own records, each forwarded batch and the offsets come first in turn.
  ///
  /// - Parameters:
  ///   - origin: The origin of this node's own records.
  ///   - withForwarded: Whether to include the records of other nodes.
  mutating func takePortion(of bytes: Int, origin: Origin, withForwarded: Bool, logs: KafkaLogs) -> Portion {
    var portion = Portion(own: KafkaBatch(origin: origin, first: logs.count(from: origin), records: []))
    var room = Room(bytes)
    let sources = 2 + (withForwarded ? forwarded.count : 0)
    for step in 0..<sources {
      switch (turn + step) % sources {
      case 0: portion.own.records = Self.take(sends.lazy.map(\.record), &room)
      case sources - 1: portion.commits = takeCommits(&room)
      case let source:
        let batch = forwarded[source - 1].batch
        let first = max(batch.first, logs.count(from: batch.origin))
        let records = Self.take(batch.records.dropFirst(first - batch.first), &room)
        if !records.isEmpty {
          portion.forwarded.append(KafkaBatch(origin: batch.origin, first: first, records: records))
        }
      }
    }
    (portion.length, portion.isCut) = (bytes - room.left, room.hasRefused)
    turn = portion.isCut ? turn + 1 : 0
    return portion
  }

  private static func take(_ records: some Sequence<KafkaBatch.Record>, _ room: inout Room) -> [KafkaBatch
    .Record]
  {
    var taken: [KafkaBatch.Record] = []
    for record in records {
      guard room.take(record.length + overhead.record + (taken.isEmpty ? overhead.batch : 0)) else { break }
      taken.append(record)
    }
    return taken
  }

  private func takeCommits(_ room: inout Room) -> [ByteString: Int] {
    var taken: [ByteString: Int] = [:]
    for key in commitQueue {
      guard let offset = commits[key] else { continue }
      guard room.take(key.string.twiceWrittenLength + Self.overhead.offset) else { break }
      taken[key] = offset
    }
    return taken
  }
}

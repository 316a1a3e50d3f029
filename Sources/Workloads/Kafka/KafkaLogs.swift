import EddyNode

/// All logs, as the segments up to some slot define them. They are the same on every node that has applied
/// the same segments.
struct KafkaLogs {
  /// The records of one key, encoded as polls return them, so that a poll is one copy.
  private struct Log {
    /// The highest offset committed; nil if there is none.
    var committed: Int?
    /// `[0,"a"],[1,"b"],…`
    var pairs: [UInt8] = []
    /// The offset in `pairs` at which each pair begins.
    var starts: [Int] = []

    mutating func append(_ message: RawJSON) {
      if !pairs.isEmpty { pairs.append(UInt8(ascii: ",")) }
      starts.append(pairs.count)
      pairs.append(UInt8(ascii: "["))
      pairs.append(contentsOf: String(starts.count - 1).utf8)
      pairs.append(UInt8(ascii: ","))
      pairs.append(contentsOf: message.bytes)
      pairs.append(UInt8(ascii: "]"))
    }
  }

  /// Most keys are numbers, and are sorted as such, before the others.
  private struct Key: Comparable {
    let number: Int
    let text: ByteString
    /// The index of its log.
    let place: Int

    init(_ text: String, place: Int) {
      (number, self.text, self.place) = (Int(text) ?? .max, ByteString(text), place)
    }

    static func < (a: Key, b: Key) -> Bool { (a.number, a.text) < (b.number, b.text) }
  }

  private var logs: [Log] = []
  /// By key: the index of its log.
  private var places: [ByteString: Int] = [:]
  /// The number of records of each origin in the logs. There is one entry for each incarnation that has
  /// appended something, so there are fewer entries than records.
  ///
  /// No entry can be forgotten. A batch of a previous incarnation may still arrive from the queue of a node
  /// that was stopped, after any time, and would count again.
  private var applied: [Origin: Int] = [:]

  /// The number of records of an origin that are in the logs.
  func count(from origin: Origin) -> Int { applied[origin] ?? 0 }

  /// The offset that the next record of a key gets: there is a record at each lower one.
  func end(of key: String) -> Int { places[ByteString(key)].map { logs[$0].starts.count } ?? 0 }

  /// The highest offset committed; nil if there is none.
  func committedOffset(of key: String) -> Int? { places[ByteString(key)].flatMap { logs[$0].committed } }

  /// The offsets that are higher than the committed ones.
  func uncommitted(of offsets: [ByteString: Int]) -> [ByteString: Int] {
    offsets.filter { key, offset in offset > committedOffset(of: key.string) ?? -1 }
  }

  /// Raises a key's committed offset; it never falls.
  mutating func commit(_ offset: Int, of key: String) {
    let place = place(of: key)
    logs[place].committed = max(offset, logs[place].committed ?? 0)
  }

  private mutating func place(of key: String) -> Int {
    if let place = places[ByteString(key)] { return place }
    places[ByteString(key)] = logs.count
    logs.append(Log())
    return logs.count - 1
  }

  /// A key's records from an offset on, as many as fit into the room beside the key: the elements of an array. Nil if there
  /// is none, or none fits. O(log n).
  func records(of key: String, from offset: Int, within room: inout Room) -> ArraySlice<UInt8>? {
    guard let log = places[ByteString(key)].map({ logs[$0] }), offset < log.starts.count else { return nil }
    let (start, overhead) = (log.starts[offset], key.writtenLength + 4)
    let limit = start + room.left - overhead
    // A record ends at the comma before the next one.
    let next =
      log.pairs.count <= limit
      ? log.starts.count : max(offset + 1, log.starts.countLeading { $0 <= limit } - 1)
    let end = next < log.starts.count ? log.starts[next] - 1 : log.pairs.count
    return room.take(overhead + end - start) ? log.pairs[start..<end] : nil
  }

  /// Writes each key's records as pairs of offset and message, and its committed offset. O(length of the logs).
  func writeState(to state: inout JSONWriter) {
    let keys = places.map { Key($0.key.string, place: $0.value) }.sorted()
    state.field("logs") {
      $0.object { members in
        for key in keys {
          members.field(key: key.text.string) { $0.array { $0.encoded(logs[key.place].pairs[...]) } }
        }
      }
    }
    state.field("committed") {
      $0.object { members in
        for key in keys {
          if let offset = logs[key.place].committed { members.field(key: key.text.string, offset) }
        }
      }
    }
  }

  /// Appends what is new in the next segment, and calls `placed` for each new record with its offset.
  ///
  /// A batch may be in several segments, whole or in part: its records count where they come first. A batch that
  /// begins behind a gap of its origin does not count. Nor does a committed offset without a record: whoever
  /// commits an offset has read its record in an earlier segment.
  mutating func apply(
    _ segment: KafkaSegment, placed: (_ origin: Origin, _ number: Int, _ offset: Int) -> Void
  ) {
    for batch in segment.batches {
      let known = count(from: batch.origin)
      guard batch.first <= known, batch.end > known else { continue }
      for (number, record) in zip(batch.first..., batch.records) where number >= known {
        placed(batch.origin, number, end(of: record.key))
        logs[place(of: record.key)].append(record.message)
      }
      applied[batch.origin] = batch.end
    }
    for (key, offset) in segment.commits where (0..<end(of: key.string)).contains(offset) {
      commit(offset, of: key.string)
    }
  }
}

import EddyHistory
import EddyNetwork
import EddyWire

/// Reads a `messages.jsonl`, whose end may be missing: a run may be killed, or its machine lose power.
struct MessageReader {
  /// The records, in the order of sending.
  let records: [MessageRecord]
  /// The number of the line at which the file is cut off; nil if it is whole.
  let cut: Int?

  /// Throws an error that names the line if a record is damaged and others follow it.
  ///
  /// The file is read piece by piece: only the records are in memory.
  init(_ file: StoredFile) throws(StoredRunError) {
    var lines = Lines(path: file.path)
    let isWhole = try file.read { lines.take($0) }
    try lines.finish(isWhole: isWhole)
    cut = lines.cut
    records = lines.takeRecords()
  }
}

/// Makes records of the lines of a file.
private struct Lines {
  let path: String
  private var records: [MessageRecord] = []
  /// The number of the line at which the file is cut off; nil if it is whole.
  private(set) var cut: Int?
  private var storage: MessageStorage?
  /// The beginning of the line that is not complete.
  private var rest: [UInt8] = []
  private var number = 1
  /// The first line that is no record, and what is wrong with it.
  private var damage: (line: Int, reason: String)?
  private var isDamageInside = false

  init(path: String) { self.path = path }

  /// Removes and returns all records, in the order of sending. Few are out of order, so they are sorted in place.
  mutating func takeRecords() -> [MessageRecord] {
    var taken: [MessageRecord] = []
    swap(&taken, &records)
    taken.sort { $0.id < $1.id }
    return taken
  }

  mutating func take(_ bytes: UnsafeRawBufferPointer) {
    let unfinished = bytes.forEachLine { line in
      rest += line
      takeLine()
      number += 1
    }
    rest += unfinished
  }

  mutating func finish(isWhole: Bool) throws(StoredRunError) {
    if !isWhole { cut = number }
    // File systems may fill with zeros what had not been written.
    if rest.last == 0 {
      rest.removeSubrange((rest.lastIndex { $0 != 0 } ?? -1) + 1..<rest.count)
      cut = number
    }
    takeLine()
    guard let damage else { return }
    guard !isDamageInside else { throw StoredRunError("\(path): line \(damage.line): \(damage.reason)") }
    cut = damage.line
  }

  private mutating func takeLine() {
    defer { rest.removeAll(keepingCapacity: true) }
    guard rest.contains(where: { $0 > UInt8(ascii: " ") }) else { return }
    isDamageInside = isDamageInside || damage != nil
    do { records.append(try MessageRecord(parsing: rest[...], reusing: &storage)) } catch {
      damage = damage ?? (number, "\(error)")
    }
  }
}

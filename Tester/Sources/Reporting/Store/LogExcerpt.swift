import EddyEventLoop
import EddyHistory
import EddyProcess

/// The beginning and the end of a node's log, which may be larger than memory.
enum LogExcerpt {
  /// The number of bytes kept of each.
  private static let limit = 256 << 10

  /// The lines of a node's log. If the middle is left out, one line says how many lines are missing. Empty if
  /// there is no log.
  ///
  /// - Complexity: O(length of the file) in time, O(1) in memory.
  static func lines(of node: String, in directory: String) -> [String] {
    guard let file = StoredFile("\(directory)/node-logs/\(node).log") else { return [] }
    var head: [UInt8] = []
    var tail: [UInt8] = []
    var omitted = 0
    // What can be read is shown.
    _ = try? file.read { bytes in
      let room = min(bytes.count, limit - head.count)
      head += bytes[..<room]
      tail += bytes[room...]
      if tail.count > 2 * limit { omitted += dropLines(&tail, leaving: limit) }
    }
    if tail.count > limit { omitted += dropLines(&tail, leaving: limit) }
    guard omitted > 0 else { return lines(head + tail) }
    // The head's last line continues in the omitted part.
    let end = head.lastIndex(of: UInt8(ascii: "\n")) ?? head.startIndex
    return lines(Array(head[..<end])) + ["… \(omitted) lines omitted. See the log file."]
      + lines(tail)
  }

  /// Removes whole lines from the front. Returns their number.
  private static func dropLines(_ bytes: inout [UInt8], leaving count: Int) -> Int {
    let cut = bytes.count - count
    let end = bytes[cut...].firstIndex(of: UInt8(ascii: "\n")).map { $0 + 1 } ?? bytes.count
    let dropped = bytes[..<end].count { $0 == UInt8(ascii: "\n") }
    bytes.removeFirst(end)
    return max(1, dropped)
  }

  private static func lines(_ bytes: [UInt8]) -> [String] {
    bytes.split(separator: UInt8(ascii: "\n")).map { String(decoding: $0, as: UTF8.self).withoutColors }
  }
}

extension FileSystem {
  /// Reads a whole file of text, and converts it to UTF-8.
  ///
  /// Throws EFBIG as soon as the file has more than `limit` bytes, and ``TextDecoder/Problem`` if it is not text.
  package static func contents(of path: String, limit: Int = .max) throws -> [UInt8] {
    Array(try TextDecoder.text(bytes(of: path, limit: limit)).utf8)
  }
}

import EddyNode

/// What the messages of a node may carry, so that their receivers read them.
struct LineBudget {
  /// The bytes that a message needs beside one value and the names of nodes. It includes what a network may add: an `id`,
  /// and a space behind each comma and colon.
  private static let envelope = 320

  /// The length of the longest line.
  let line: Int
  /// The bytes that the names of a sender and a receiver take at most.
  private let names: Int

  /// The budget of a node that has not started: nothing fits.
  init() { (line, names) = (0, 0) }

  /// O(size of the cluster).
  init(line: Int, cluster: [String]) {
    self.line = line
    names = 2 * (cluster.lazy.map(\.writtenLength).max() ?? 0)
  }

  init(_ node: Node) { self.init(line: node.maximumLineLength, cluster: node.cluster) }

  /// The bytes of a line that are left beside the names and `overhead` other bytes.
  func room(beside overhead: Int) -> Int { max(0, line - names - overhead) }

  /// The length of the longest value that a message can carry, alone.
  var longestValue: Int { room(beside: Self.envelope) }

  /// The bytes that a message of several values carries at most: a quarter of a line, so that it also fits if a network or
  /// a service writes it in a longer way.
  ///
  /// - Parameter cap: The bound for long lines. A node that reads a message does nothing else meanwhile.
  func part(atMost cap: Int) -> Int { min(line / 4, longestValue, cap) }

}

/// The space that is left in a message. The first item always fits, so that each message makes progress.
struct Room {
  private(set) var left: Int
  private var isEmpty = true
  /// Whether an item has not fitted.
  private(set) var hasRefused = false

  init(_ bytes: Int) { left = bytes }

  /// Takes the space for an item. Returns false if it does not fit.
  mutating func take(_ length: Int) -> Bool {
    guard isEmpty || length <= left else {
      hasRefused = true
      return false
    }
    (left, isEmpty) = (left - length, false)
    return true
  }
}

extension String {
  /// The bytes that it takes as a JSON string at most, with its quotes and escapes. O(length).
  var writtenLength: Int { 2 + length(ofQuote: 2, ofControl: 6) }

  /// The same when that JSON is written into a string again.
  var twiceWrittenLength: Int { 4 + length(ofQuote: 4, ofControl: 7) }

  /// Its length if each quote or backslash, and each control character, takes this many bytes.
  private func length(ofQuote quote: Int, ofControl control: Int) -> Int {
    var text = self
    return text.withUTF8 { bytes in
      var (length, index) = (0, 0)
      while index < bytes.count {
        let byte = bytes[index]
        length += byte < 0x20 ? control : byte == 0x22 || byte == 0x5C ? quote : 1
        index += 1
      }
      return length
    }
  }
}

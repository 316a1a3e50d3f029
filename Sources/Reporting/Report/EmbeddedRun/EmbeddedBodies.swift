import EddyHistory
import EddyNetwork
import EddyWire

/// The bodies of messages that a page embeds: each text once, those nearest to what matters first.
struct EmbeddedBodies {
  /// The maximum length of all texts together, in bytes.
  static let budget = 500_000
  /// The maximum length of one text, in bytes.
  static let lengthLimit = 400

  /// Each text as its ``difference(_:from:)`` from the one before.
  private(set) var texts: [JSONValue] = []
  /// By index of the message: the index in ``texts``; absent for a message whose body is not embedded.
  private(set) var indexOfMessage: [Int: Int] = [:]

  /// - Parameters:
  ///   - messages: The indices of the messages embedded, in the order of their sends.
  ///   - focus: The index of a message: bodies of those sent nearest to it come first.
  ///   - first: The indices of messages whose bodies come before all others.
  /// - Complexity: O(n log n) in the messages, and O(length) of the bodies that are embedded.
  init(
    _ recording: Recording, _ messages: [Int], around focus: Int, first: Set<Int> = [],
    budget: Int = Self.budget
  ) {
    var indexOfText: [ByteString: Int] = [:]
    var rest = budget
    var previous: [ArraySlice<UInt8>] = []
    for index in Self.order(messages, around: focus, first: first) {
      let bytes = recording.messages[index].body(upTo: Self.lengthLimit)
      let text = ByteString(String(decoding: bytes, as: UTF8.self))
      if let known = indexOfText[text] {
        indexOfMessage[index] = known
        continue
      }
      guard rest >= bytes.count else { break }
      rest -= bytes.count
      indexOfText[text] = texts.count
      indexOfMessage[index] = texts.count
      let parts: [ArraySlice<UInt8>] = bytes.split(
        separator: UInt8(ascii: ","), omittingEmptySubsequences: false)
      texts.append(Self.difference(parts, from: previous))
      previous = parts
    }
  }

  /// The parts between a text's commas, in runs: a count for those that equal the previous text's, a string for others.
  private static func difference(_ parts: [ArraySlice<UInt8>], from previous: [ArraySlice<UInt8>])
    -> JSONValue
  {
    let isKept: [Bool] = parts.indices.map { $0 < previous.count && parts[$0] == previous[$0] }
    var runs: [JSONValue] = []
    var start: Int = 0
    while start < parts.count {
      let end: Int = isKept[start...].firstIndex(of: !isKept[start]) ?? parts.count
      let text = parts[start..<end].joined(separator: [UInt8(ascii: ",")])
      runs.append(
        isKept[start] ? .integer(end - start) : .string(String(decoding: Array(text), as: UTF8.self)))
      start = end
    }
    return .array(runs)
  }

  /// The messages whose bodies come first, ascending, then the others by their distance from the focus, an earlier one before
  /// a later one.
  private static func order(_ messages: [Int], around focus: Int, first: Set<Int>) -> [Int] {
    var order = first.isEmpty ? [] : messages.filter(first.contains)
    order.reserveCapacity(messages.count)
    var high = messages.partitioningIndex { $0 >= focus }
    var low = high - 1
    while low >= 0 || high < messages.count {
      let isLowNext = low >= 0 && (high == messages.count || focus - messages[low] <= messages[high] - focus)
      let next = messages[isLowNext ? low : high]
      if isLowNext { low -= 1 } else { high += 1 }
      if first.isEmpty || !first.contains(next) { order.append(next) }
    }
    return order
  }
}

extension MessageRecord {
  /// The text of the message's body, or of the whole line if it has none; of a text with more than `limit` bytes, the
  /// beginning and "…".
  fileprivate func body(upTo limit: Int) -> [UInt8] {
    let bytes = bodyBytes
    guard bytes.count > limit else { return Array(bytes) }
    var end = bytes.startIndex + limit
    while end > bytes.startIndex, bytes[end] & 0xC0 == 0x80 { end -= 1 }
    return bytes[..<end] + Array("…".utf8)
  }

  private var bodyBytes: ArraySlice<UInt8> {
    let line = line
    var reader = JSONReader(line)
    if (try? reader.beginObject()) != nil {
      while let key = try? reader.nextKey() {
        guard key == "body" else {
          guard (try? reader.skip()) != nil else { break }
          continue
        }
        if let body = try? reader.readSlice() { return body }
        break
      }
    }
    return line[...]
  }
}

extension String {
  /// The text; if it has more than `limit` bytes, its beginning and "…". A character can have any number of bytes, so
  /// they are what bounds a page.
  func cut(to limit: Int) -> String {
    guard utf8.count > limit else { return self }
    var end = utf8.index(startIndex, offsetBy: limit)
    while end > startIndex, utf8[end] & 0xC0 == 0x80 { utf8.formIndex(before: &end) }
    return String(self[..<end]) + "…"
  }
}

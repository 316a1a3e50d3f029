import EddyHistory
import EddyNetwork
import EddyTraffic
import EddyWire

/// The bodies of messages that a page embeds: each text once, those nearest to what matters first.
struct EmbeddedBodies {
  /// The maximum length of all texts together, in bytes.
  static let budget = 500_000
  /// The maximum length of one text, in bytes.
  static let lengthLimit = 400
  /// The same for HTTP, whose headers alone may be longer, and for the messages of a story.
  private static let extendedLengthLimit: Int = 2_000
  /// A shorter text is written whole, because comparing it would cost more than it saves.
  private static let shortestCompared: Int = 100

  private var texts: [String] = []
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
    for index in Self.order(messages, around: focus, first: first) {
      let message: MessageRecord = recording.messages[index]
      // The many messages of a large story must all fit.
      let isCited: Bool = first.count * Self.extendedLengthLimit <= budget / 2 && first.contains(index)
      let bytes = message.body(
        upTo: isCited || message.startsHTTPMessage ? Self.extendedLengthLimit : Self.lengthLimit)
      let text = ByteString(String(decoding: bytes, as: UTF8.self))
      if let known = indexOfText[text] {
        indexOfMessage[index] = known
        continue
      }
      guard rest >= bytes.count else { break }
      rest -= bytes.count
      indexOfText[text] = texts.count
      indexOfMessage[index] = texts.count
      texts.append(text.string)
    }
  }

  /// Writes each text as an array of runs of its comma-separated parts: a count for parts that equal those of the text
  /// before, and a string for others.
  func write(to list: inout JSONWriter) {
    var previous: String = ""
    for var text in texts {
      list.array { (runs: inout JSONWriter) in
        guard text.utf8.count >= Self.shortestCompared else { return runs.value(text) }
        text.withUTF8 { new in previous.withUTF8 { old in Self.write(new, after: old, to: &runs) } }
      }
      previous = text
    }
  }

  private static func write(
    _ new: UnsafeBufferPointer<UInt8>, after old: UnsafeBufferPointer<UInt8>, to runs: inout JSONWriter
  ) {
    let comma = UInt8(ascii: ",")
    var (start, oldStart): (Int, Int) = (0, 0)
    var (runStart, keptCount): (Int, Int) = (0, 0)
    func endRun() {
      if keptCount > 0 {
        runs.value(keptCount)
      } else if start > runStart {
        runs.value(String(decoding: UnsafeBufferPointer(rebasing: new[runStart..<start - 1]), as: UTF8.self))
      }
      (runStart, keptCount) = (start, 0)
    }
    while start <= new.count {
      var (end, oldEnd): (Int, Int) = (start, oldStart)
      while oldEnd < old.count, old[oldEnd] != comma { oldEnd += 1 }
      var matches: Int = 0
      while end < new.count, new[end] != comma {
        if oldStart + matches < oldEnd, new[end] == old[oldStart + matches] { matches += 1 }
        end += 1
      }
      let isKept: Bool = matches > 0 && matches == end - start && matches == oldEnd - oldStart
      if isKept != (keptCount > 0) { endRun() }
      if isKept { keptCount += 1 }
      (start, oldStart) = (end + 1, oldEnd + 1)
    }
    endRun()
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

import EddyHistory
import EddyText
import EddyWire

/// An assertion amid other text, such as a logger's prefix, or within a JSON string.
enum QuotedAssertion {
  case failed, passed
  /// The text ends with its opening brace.
  case opened
  case unreadable
  /// It cannot be read, but its condition is true or not yet filled in, as in a script that the shell traces.
  case harmless

  private static let key: [UInt8] = Array(#""antithesis_assert""#.utf8)
  private static let escapedKey: [UInt8] = Array(#""antithesis_assert\"#.utf8)
  private static let condition: [UInt8] = Array(#""condition""#.utf8)
  /// The maximum depth of strings within strings.
  private static let depthLimit: Int = 3

  var isRead: Bool { self == .failed || self == .passed }
  var mayHaveFailed: Bool { self != .passed && self != .harmless }

  /// One for each time that the key is followed by an object.
  static func all(in line: UnsafeRawBufferPointer) -> [QuotedAssertion] {
    var text: [UInt8] = Array(String(decoding: line, as: UTF8.self).withoutColors.utf8)
    for _ in 0..<depthLimit where text.withUnsafeBytes({ $0.offset(of: escapedKey) != nil }) {
      text = unescaped(text)
    }
    return text.withUnsafeBytes { (bytes: UnsafeRawBufferPointer) -> [QuotedAssertion] in
      var (found, rest): ([QuotedAssertion], UnsafeRawBufferPointer) = ([], bytes)
      while let value = value(after: key, in: rest) {
        if value.first == UInt8(ascii: "{") { found.append(QuotedAssertion(value)) }
        rest = value
      }
      return found
    }
  }

  /// - Parameter text: Begins with the assertion's object.
  private init(_ text: UnsafeRawBufferPointer) {
    // The reader of lines repairs what is nearly JSON.
    let rest: [UInt8] = JSONText(prefixOf: text).map { Array($0.bytes) + "}".utf8 } ?? Array(text)
    let line: [UInt8] = Array("{".utf8) + Self.key + Array(":".utf8) + rest
    if case .assertion(let assertion)? = TestRecord(lines: line).observations.first?.kind {
      self = assertion.fails ? .failed : .passed
    } else if text.dropFirst().allSatisfy({ $0 <= UInt8(ascii: " ") }) {
      self = .opened
    } else {
      let start: [UInt8] = Array(Self.value(after: Self.condition, in: text)?.prefix(5) ?? text.prefix(0))
      let word: String = String(decoding: start, as: UTF8.self).lowercased()
      self = word.isEmpty || word == "false" || word.hasPrefix("0") ? .unreadable : .harmless
    }
  }

  /// What follows the first occurrence of a key and its colon.
  private static func value(after key: [UInt8], in text: UnsafeRawBufferPointer) -> UnsafeRawBufferPointer? {
    text.offset(of: key).map { (start: Int) -> UnsafeRawBufferPointer in
      UnsafeRawBufferPointer(
        rebasing: text[(start + key.count)...].drop { $0 <= UInt8(ascii: " ") || $0 == UInt8(ascii: ":") })
    }
  }

  /// Undoes one level of escapes, as far as the structure of JSON needs that.
  private static func unescaped(_ text: [UInt8]) -> [UInt8] {
    var (plain, isEscaped): ([UInt8], Bool) = ([], false)
    for byte in text {
      if isEscaped {
        plain.append("nrt".utf8.contains(byte) ? UInt8(ascii: " ") : byte)
      } else if byte != UInt8(ascii: "\\") {
        plain.append(byte)
      }
      isEscaped = !isEscaped && byte == UInt8(ascii: "\\")
    }
    return plain
  }
}

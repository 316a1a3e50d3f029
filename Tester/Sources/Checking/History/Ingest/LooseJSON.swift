import EddyText

/// Repairs the almost-JSON that SDKs write.
///
/// Python writes `NaN` and `Infinity`, and C++ writes `-nan` and `inf` and leaves control characters in strings. Python also
/// writes half of a surrogate pair for a byte that is not UTF-8.
enum LooseJSON {
  private static let nonFinite: Set<[UInt8]> = Set(
    ["NaN", "Infinity", "nan", "inf"].flatMap { [Array($0.utf8), Array(("-" + $0).utf8)] })

  /// The text with such numbers as strings, control characters escaped, and unpaired surrogates as U+FFFD. O(n).
  static func repaired(_ bytes: [UInt8]) -> [UInt8] {
    var result: [UInt8] = []
    var rest = bytes[...]
    while let byte = rest.first {
      if byte == quote {
        result.append(rest.removeFirst())
        moveString(from: &rest, to: &result)
        continue
      }
      let word = Array(rest.prefix { $0 == UInt8(ascii: "-") || $0.isLetter })
      result += word.isEmpty ? [byte] : nonFinite.contains(word) ? [quote] + word + [quote] : word
      rest.removeFirst(max(1, word.count))
    }
    return result
  }

  private static let quote = UInt8(ascii: "\"")
  private static let backslash = UInt8(ascii: "\\")

  /// Moves the rest of a string, with its closing quote.
  private static func moveString(from rest: inout ArraySlice<UInt8>, to result: inout [UInt8]) {
    while let byte = rest.first {
      var length = byte == backslash ? min(2, rest.count) : 1
      if let unit = escapedUnit(at: rest), UTF16.isSurrogate(unit) {
        let isPair =
          UTF16.isLeadSurrogate(unit)
          && escapedUnit(at: rest.dropFirst(6)).map(UTF16.isTrailSurrogate) == true
        length = isPair ? 12 : 6
        result += isPair ? rest.prefix(length) : ArraySlice("\u{FFFD}".utf8)
      } else if byte < UInt8(ascii: " ") {
        result += "\\u00\(byte < 16 ? "0" : "")\(String(byte, radix: 16))".utf8
      } else {
        result += rest.prefix(length)
      }
      rest.removeFirst(length)
      if byte == quote { return }
    }
  }

  /// The code unit of an escape such as `\ud800` at the start of a text.
  private static func escapedUnit(at text: ArraySlice<UInt8>) -> UInt16? {
    guard text.count >= 6, text.starts(with: "\\u".utf8) else { return nil }
    return UInt16(String(decoding: text.prefix(6).dropFirst(2), as: UTF8.self), radix: 16)
  }
}

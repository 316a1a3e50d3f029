/// Matches text in which JSON, a URL, HTML or a programming language has escaped some characters, once or several times.
enum Escape {
  /// The bytes with which an escape can begin.
  static let starts: [UInt8] = Array(#"\%&+"#.utf8)
  private static let backslash = UInt8(ascii: "\\")
  private static let entities: [(String, Unicode.Scalar)] = [
    ("lt;", "<"), ("gt;", ">"), ("quot;", "\""), ("#34;", "\""), ("apos;", "'"), ("#39;", "'"),
    ("#x27;", "'"),
  ]
  private static let controls: [Unicode.Scalar: UInt8] = ["n": 0x0A, "r": 0x0D, "t": 0x09]
  /// Four levels of JSON put this many before a quote.
  private static let mostBackslashes: Int = 16

  private typealias Bytes = Slice<UnsafeRawBufferPointer>

  /// Where a value ends that begins at an index; nil if the bytes there are another text.
  ///
  /// Each level of escaping doubles the backslashes, so their number is ignored.
  static func end(of value: [UInt8], at start: Int, in bytes: UnsafeRawBufferPointer) -> Int? {
    var (wanted, rest): (ArraySlice<UInt8>, Bytes) = (value[...], bytes[start...])
    while let first = wanted.first {
      let count: Int = rest.prefix(mostBackslashes).prefix { $0 == backslash }.count
      if first == backslash {
        guard count > 0 || number(rest.dropFirst(), digits: 2) == 0x5C else { return nil }
        wanted = wanted.drop { $0 == backslash }
        // The last of an odd number may belong to the next escape.
        rest = rest.dropFirst(count == 0 ? 3 : wanted.isEmpty ? max(1, count & ~1) : count - 1)
        continue
      }
      rest = rest.dropFirst(count)
      if let (meaning, length) = read(
        rest, afterBackslash: count > 0, mayBeNested: first != UInt8(ascii: "%")),
        wanted.starts(with: meaning)
      {
        (wanted, rest) = (wanted.dropFirst(meaning.count), rest.dropFirst(length))
      } else {
        guard rest.first == first else { return nil }
        (wanted, rest) = (wanted.dropFirst(), rest.dropFirst())
      }
    }
    return rest.startIndex
  }

  /// The meaning and the length of the escape with which some bytes begin.
  private static func read(_ bytes: Bytes, afterBackslash: Bool, mayBeNested: Bool) -> ([UInt8], Int)? {
    guard let first = bytes.first.map(Unicode.Scalar.init) else { return nil }
    let rest: Bytes = bytes.dropFirst()
    switch first {
    case "+": return ([0x20], 1)
    case "%" where rest.starts(with: "25".utf8) && number(rest.dropFirst(2), digits: 2) != nil && mayBeNested:
      return number(rest.dropFirst(2), digits: 2).map { ([UInt8($0)], 5) }
    case _ where first == "%" || first == "x" && afterBackslash:
      return number(rest, digits: 2).map { ([UInt8($0)], 3) }
    case "u" where afterBackslash:
      guard let unit = number(rest, digits: 4) else { return nil }
      let tail: Bytes = rest.dropFirst(4).drop { $0 == backslash }.dropFirst()
      guard UTF16.isLeadSurrogate(unit), let trail = number(tail, digits: 4) else {
        return (Array(String(decoding: [unit], as: UTF16.self).utf8), 5)
      }
      return (
        Array(String(decoding: [unit, trail], as: UTF16.self).utf8), tail.startIndex + 4 - bytes.startIndex
      )
    case "&":
      var name: Bytes = rest
      while name.starts(with: "amp;".utf8) { name = name.dropFirst(4) }
      let (text, meaning) = entities.first { name.starts(with: $0.0.utf8) } ?? ("", "&")
      return ([UInt8(ascii: meaning)], name.startIndex + text.utf8.count - bytes.startIndex)
    default: return afterBackslash ? controls[first].map { ([$0], 1) } : nil
    }
  }

  private static func number(_ bytes: Bytes, digits: Int) -> UInt16? {
    bytes.count < digits ? nil : UInt16(String(decoding: bytes.prefix(digits), as: UTF8.self), radix: 16)
  }
}

/// Finds a credential by what stands before it: in a URL, an HTTP header, a field or a statement of SQL.
struct CredentialPlace {
  private static let longestName: Int = 40
  private static let longestValue: Int = 8_192
  private static let schemes: [String] = ["basic ", "bearer ", "digest ", "token "]
  /// A value in text may be quoted or escaped, and no mask must reach beyond its quotes.
  private static let endsInText: [UInt8] = Array(#""'`\<>&"#.utf8)

  private let bytes: UnsafeRawBufferPointer
  /// Whether the bytes are those of a connection, and not text that may quote them.
  private let isTraffic: Bool

  init(_ bytes: UnsafeRawBufferPointer, isTraffic: Bool) { (self.bytes, self.isTraffic) = (bytes, isTraffic) }

  /// The value after a separator that begins at an index.
  func value(at index: Int) -> Range<Int>? {
    let range: Range<Int>? =
      switch bytes[index] {
      case UInt8(ascii: ":"): has("://", at: index) ? password(after: index + 3) : header(before: index)
      case UInt8(ascii: "="): parameter(before: index)
      case UInt8(ascii: "'"), UInt8(ascii: "\""): field(before: index)
      case UInt8(ascii: " "): literal(after: index)
      default: nil
      }
    // Templates, variables and masks are no secrets.
    guard let range, !range.isEmpty, !"*{$".utf8.contains(bytes[range.lowerBound]),
      !has("%s", at: range.lowerBound),
      !has("%(", at: range.lowerBound),
      isTraffic || !bytes[range].contains(UInt8(ascii: "$"))
    else { return nil }
    return range
  }

  private func has(_ text: String, at index: Int) -> Bool {
    index >= 0 && index <= bytes.count && bytes[index...].starts(with: text.utf8)
  }

  /// The bytes from an index up to a control character, or to one of some others.
  private func run(from start: Int, until ends: some Collection<UInt8>) -> Range<Int> {
    let rest: Slice<UnsafeRawBufferPointer> = bytes.dropFirst(start).prefix(Self.longestValue)
    return rest.prefix { $0 >= 0x20 && !ends.contains($0) }.indices
  }

  /// The name that ends at an index, and where it begins. The `n` of an escaped newline is no part of it.
  private func name(before end: Int) -> (text: String, start: Int) {
    var start: Int = end
    while start > max(0, end - Self.longestName), bytes[start - 1].isInName, !has("\\n", at: start - 2) {
      start -= 1
    }
    return (String(decoding: bytes[start..<end], as: UTF8.self), start)
  }

  private func withoutScheme(_ range: Range<Int>) -> Range<Int> {
    let start: String = String(decoding: bytes[range].prefix(8), as: UTF8.self).lowercased()
    return range.dropFirst(Self.schemes.first(where: start.hasPrefix)?.utf8.count ?? 0)
  }

  private func password(after start: Int) -> Range<Int>? {
    let authority: Range<Int> = run(from: start, until: Self.endsInText + " ,/?#".utf8)
    guard let end = bytes[authority].lastIndex(of: UInt8(ascii: "@")) else { return nil }
    // A token may stand in the place of the user.
    guard let colon = bytes[start..<end].firstIndex(of: UInt8(ascii: ":")) else {
      return end - start >= 20 ? start..<end : nil
    }
    return (colon + 1)..<end
  }

  private func header(before index: Int) -> Range<Int>? {
    guard has(": ", at: index) || isTraffic, index >= 6, bytes[index - 1].mayEndCredential else { return nil }
    let (name, start) = name(before: index)
    let isInRequest: Bool = has(isTraffic ? "\n" : "\\r\\n", at: start - (isTraffic ? 1 : 4))
    guard isInRequest || name.first?.isUppercase == true, !name.contains("_"),
      name.contains("-") || ["authorization", "cookie"].contains(name.lowercased()),
      case let value = run(
        from: index + (has(": ", at: index) ? 2 : 1), until: isTraffic ? [] : Self.endsInText),
      // A fencing token is a short number.
      CredentialName.isCredential(field: name) || name.lowercased().hasSuffix("-token") && value.count >= 8
    else { return nil }
    return withoutScheme(value)
  }

  private func parameter(before index: Int) -> Range<Int>? {
    guard index >= 4, bytes[index - 1].mayEndCredential else { return nil }
    let (name, start) = name(before: index)
    guard
      ["?", "&", "&amp;", "\n"].dropLast(isTraffic ? 0 : 1).contains(where: { has($0, at: start - $0.count) })
    else { return nil }
    let value: Range<Int> = run(from: index + 1, until: Self.endsInText + " #".utf8)
    // A fencing token is a short number.
    let isToken: Bool = ["token", "key"].contains(name) && value.count >= (name == "key" ? 32 : 12)
    return isToken || CredentialName.isCredential(field: name) ? value : nil
  }

  /// As in `CREATE USER app PASSWORD '…'` and `IDENTIFIED BY '…'`.
  private func literal(after index: Int) -> Range<Int>? {
    guard has(" '", at: index), index >= 8,
      ["rd", "by"].contains(where: { $0.utf8.elementsEqual(bytes[(index - 2)..<index]) { $0 == $1 | 0x20 } })
    else { return nil }
    let before: String = String(decoding: bytes[..<index].suffix(200), as: UTF8.self).lowercased().split(
      whereSeparator: \.isWhitespace
    ).joined(separator: " ")
    guard before.hasSuffix(" password") || before.hasSuffix(" by") && before.contains(" identified "),
      ["user ", "role ", "grant ", "login "].contains(where: before.contains)
    else { return nil }
    return run(from: index + 2, until: (isTraffic ? "'" : #"'"\"#).utf8)
  }

  /// A field of a JSON body, or of a dictionary as Python prints it.
  private func field(before index: Int) -> Range<Int>? {
    let quote: UInt8 = bytes[index]
    guard has(":", at: index + 1), index >= 3, bytes[index - 1].mayEndCredential else { return nil }
    let start: Int = index + (has(" ", at: index + 2) ? 3 : 2)
    guard start < bytes.count, bytes[start] == quote,
      CredentialName.isCredential(field: name(before: index).text)
    else { return nil }
    var value: Range<Int> = run(from: start + 1, until: isTraffic ? [quote] : Self.endsInText)
    while isTraffic, value.upperBound < bytes.count, value.count < Self.longestValue,
      bytes[value.upperBound - 1] == UInt8(ascii: "\\")
    {
      value = value.lowerBound..<run(from: value.upperBound + 1, until: [quote]).upperBound
    }
    return withoutScheme(value)
  }
}

extension UInt8 {
  var isAlphanumeric: Bool { isDigit || isLetter }

  fileprivate var isInName: Bool { isAlphanumeric || self == UInt8(ascii: "-") || self == UInt8(ascii: "_") }

  /// Whether it is the last letter of any name of a credential. Most separators follow another.
  fileprivate var mayEndCredential: Bool { "dehnsty".utf8.contains(self | 0x20) }
}

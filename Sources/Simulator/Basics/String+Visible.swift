extension String {
  /// The text with spaces after it, up to a width in characters.
  package func padded(to width: Int) -> String {
    self + String(repeating: " ", count: Swift.max(0, width - count))
  }

  package func withBytes<Result>(_ body: (UnsafeBufferPointer<UInt8>) -> Result) -> Result {
    var text: String = self
    return text.withUTF8(body)
  }

  /// The text without the SGR sequences of ECMA-48, such as `ESC [ 1 ; 31 m`. Other control characters stay.
  package var withoutColors: String {
    guard withBytes({ $0.contains(0x1B) }) else { return self }
    let parts: [ArraySlice<UInt8>] = [UInt8](utf8).split(separator: 0x1B, omittingEmptySubsequences: false)
    var bytes = [UInt8](parts[0])
    for part in parts.dropFirst() {
      let rest: ArraySlice<UInt8> = part.dropFirst().drop(while: { "0123456789:;".utf8.contains($0) })
      // grep and GCC follow a color with the first of these, and `tput sgr0` starts with the second.
      let isCompanion: Bool = part.starts(with: "[K".utf8) || part.starts(with: "(B".utf8)
      let isSGR: Bool = part.first == UInt8(ascii: "[") && rest.first == UInt8(ascii: "m")
      let isColor: Bool = isSGR || isCompanion
      if !isColor { bytes.append(0x1B) }
      bytes.append(contentsOf: isColor ? rest.dropFirst() : part)
    }
    return String(decoding: bytes, as: UTF8.self)
  }

  /// The text on one line, at most `limit` characters long, with U+FFFD in place of control characters and of those
  /// that change the direction of writing: a reader sees the characters in their order.
  package func visible(limit: Int) -> String {
    var scalars = String.UnicodeScalarView()
    // A character may be a letter with any number of accents.
    for scalar in shortened(to: limit).unicodeScalars.prefix(4 * limit) {
      scalars.append(scalar.isInvisible ? "\u{FFFD}" : scalar)
    }
    return String(scalars)
  }

  /// Like ``visible(limit:)``, but a long text is cut so that its first difference from another one shows.
  package func visible(limit: Int, beside other: String?) -> String {
    guard let other, other != self, Swift.max(count, other.count) > limit else {
      return visible(limit: limit)
    }
    let common: Int = zip(self, other).prefix(while: { $0.0 == $0.1 }).count
    let part: String = common < limit * 2 / 3 ? self : "…\(dropFirst(common - limit / 3))"
    return part.visible(limit: limit)
  }
}

extension Unicode.Scalar {
  /// Whether it shows nothing itself and changes how others are shown: controls, line separators, formats such as
  /// U+202E, and noncharacters.
  fileprivate var isInvisible: Bool {
    switch properties.generalCategory {
    case .control, .format, .lineSeparator, .paragraphSeparator, .privateUse, .unassigned: true
    default: false
    }
  }
}

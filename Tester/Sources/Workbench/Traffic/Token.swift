import EddyText

/// A value or an ID to search for in bytes of any format.
package struct Token {
  private let bytes: [UInt8]

  package init(_ text: String) { bytes = Array(text.utf8) }

  /// The last place at which data has it as a whole word, in a way that is no accident. O(data).
  ///
  /// Any block of binary data has each digit somewhere. So there a token counts only if random bytes of that length would have
  /// it, between such neighbors, in fewer than one case of twenty.
  package func range(in data: [UInt8]) -> Range<Int>? {
    guard let first = bytes.first else { return nil }
    return data.withUnsafeBufferPointer { (buffer: UnsafeBufferPointer<UInt8>) -> Range<Int>? in
      var start: Int = buffer.count - bytes.count + 1
      while start > 0 {
        start -= 1
        guard buffer[start] == first else { continue }
        let range: Range<Int> = start..<start + bytes.count
        if buffer[range].elementsEqual(bytes), isWord(range, in: data) { return range }
      }
      return nil
    }
  }

  package func occurs(in data: [UInt8]) -> Bool { range(in: data) != nil }

  private func isWord(_ range: Range<Int>, in data: [UInt8]) -> Bool {
    let around: [UInt8] = [
      range.lowerBound - 2, range.lowerBound - 1, range.upperBound, range.upperBound + 1,
    ].map {
      data.indices.contains($0) ? data[$0] : UInt8(ascii: " ")
    }
    // `job-7` is not `job-7-b`, but `4711` may stand in `order-4711`.
    let hyphen: UInt8 = UInt8(ascii: "-")
    if bytes.count < 32, bytes.contains(hyphen),
      around[2] == hyphen && around[3].joins(0) || around[1] == hyphen && around[0].joins(0)
    {
      return false
    }
    // Binary formats put lengths and tags, which may be letters, right beside a string.
    if bytes.count >= 8 { return bytes.count >= 32 || !around[1].isDigit && !around[2].isDigit }
    guard !around[1].joins(around[0]), !around[2].joins(around[3]) else { return false }
    let chance: Double = bytes.reduce(Double(data.count)) { chance, _ in chance / 256 }
    return chance * (around[1].isPrintable && around[2].isPrintable ? 0.02 : 0.6) < 0.05 || data.isText
  }
}

extension [UInt8] {
  /// Whether there are bytes, and the first ones are printable ASCII.
  package var isText: Bool { !isEmpty && prefix(4096).allSatisfy(\.isPrintable) }
}

extension UInt8 {
  fileprivate var isPrintable: Bool { (0x20..<0x7F).contains(self) || self == 9 || self == 10 || self == 13 }

  /// Whether it makes a token beside it part of a longer one, such as `17` in `n17`, `3.17` or `08:17`.
  ///
  /// - Parameter next: The byte on its other side.
  fileprivate func joins(_ next: UInt8) -> Bool {
    isDigit || isLetter || next.isDigit && (self == UInt8(ascii: ".") || self == UInt8(ascii: ":"))
  }
}

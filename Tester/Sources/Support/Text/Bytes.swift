// Tests of ASCII bytes, and functions of their sequences. They are inlinable, because readers call them for each byte.

extension UInt8 {
  @inlinable package var isDigit: Bool { self &- UInt8(ascii: "0") < 10 }
  @inlinable package var isLetter: Bool { (self | 0x20) &- UInt8(ascii: "a") < 26 }
}

extension Sequence<UInt8> {
  /// The FNV-1a hash, which is the same in every process.
  ///
  /// - Parameter start: The hash of the bytes before these, or a seed.
  @inlinable package func fnv1a(after start: UInt64 = 0xCBF2_9CE4_8422_2325) -> UInt64 {
    reduce(start) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
  }

  /// The bytes without ANSI escape sequences such as `ESC [ 3 6 m`.
  @inlinable package var withoutEscapeSequences: [UInt8] {
    var isInSequence: Bool = false
    return filter { (byte: UInt8) -> Bool in
      let isDropped: Bool = isInSequence || byte == 0x1B
      isInSequence = isDropped && !byte.isLetter
      return !isDropped
    }
  }
}

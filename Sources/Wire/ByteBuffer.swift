/// Bytes that grow at their end.
///
/// An array would take twice the instructions: every append checks whether the storage is shared. This
/// storage has one owner, and an append may write a whole word of which fewer bytes count.
@usableFromInline
struct ByteBuffer: ~Copyable, @unchecked Sendable {
  // Sendable because it is the only owner of its memory.

  @usableFromInline var start: UnsafeMutablePointer<UInt8>
  @usableFromInline var end: UnsafeMutablePointer<UInt8>
  /// The end of the capacity. The slack lies behind it.
  @usableFromInline var limit: UnsafeMutablePointer<UInt8>

  /// The number of bytes behind the capacity that may be written and read: a copy and a search take whole words.
  private static let slack = 32

  init(capacity: Int = 256) {
    start = .allocate(capacity: capacity + Self.slack)
    end = start
    limit = start + capacity
  }

  @inlinable
  deinit { start.deallocate() }

  @inlinable var count: Int { end - start }

  var capacity: Int { limit - start }

  var contents: UnsafeRawBufferPointer { UnsafeRawBufferPointer(start: start, count: count) }

  mutating func truncate(to count: Int) {
    precondition(0...self.count ~= count, "cannot truncate to more than there is")
    end = start + count
  }

  /// Replaces the contents, and writes a zero behind them, at which a search for a byte of JSON ends.
  mutating func setText(_ text: UnsafeRawBufferPointer) {
    if capacity < text.count { self = ByteBuffer(capacity: max(2 * capacity, text.count)) }
    end = start
    if let source = text.assumingMemoryBound(to: UInt8.self).baseAddress {
      end.initialize(from: source, count: text.count)
      end += text.count
    }
    end.pointee = 0
  }

  @inlinable
  @inline(__always)
  mutating func reserve(_ additional: Int) {
    if limit - end < additional { grow(by: additional) }
  }

  @usableFromInline
  @inline(never)
  mutating func grow(by additional: Int) {
    var larger = ByteBuffer(capacity: max(2 * capacity, count + additional))
    larger.append(UnsafeBufferPointer(start: start, count: count))
    self = larger
  }

  @inline(__always)
  mutating func append(_ byte: UInt8) {
    reserve(1)
    appendUnchecked(byte)
  }

  mutating func append(_ bytes: UnsafeBufferPointer<UInt8>) {
    guard let source = bytes.baseAddress else { return }
    reserve(bytes.count)
    end.initialize(from: source, count: bytes.count)
    end += bytes.count
  }

  /// Appends bytes behind which 16 more can be read.
  @inline(__always)
  mutating func append(_ source: UnsafeRawPointer, padded count: Int) {
    reserve(count)
    appendUnchecked(source, padded: count)
  }

  /// The same. The capacity must suffice.
  @inline(__always)
  mutating func appendUnchecked(_ source: UnsafeRawPointer, padded count: Int) {
    let target = UnsafeMutableRawPointer(end)
    var offset = 0
    repeat {
      target.storeBytes(
        of: source.loadUnaligned(fromByteOffset: offset, as: SIMD2<UInt64>.self), toByteOffset: offset,
        as: SIMD2<UInt64>.self)
      offset &+= 16
    } while offset < count
    end += count
  }

  /// Appends a few bytes that are known at compile time. The capacity must suffice.
  @inline(__always)
  @inlinable
  mutating func appendUnchecked(_ text: StaticString) {
    end.initialize(from: text.utf8Start, count: text.utf8CodeUnitCount)
    end += text.utf8CodeUnitCount
  }

  /// The digits of 0 to 99.
  private static let pairs: StaticString = """
    00010203040506070809101112131415161718192021222324252627282930313233343536373839404142434445464748495051525354555657585960\
    616263646566676869707172737475767778798081828384858687888990919293949596979899
    """

  @inline(__always)
  private static func write(pair: UInt32, at digit: UnsafeMutablePointer<UInt8>) {
    let digits = UnsafeRawPointer(pairs.utf8Start).loadUnaligned(
      fromByteOffset: 2 * Int(pair), as: UInt16.self)
    UnsafeMutableRawPointer(digit).storeBytes(of: digits, as: UInt16.self)
  }

  /// Appends the number's decimal digits.
  mutating func append(decimal value: Int) {
    if value < 0 { append(ASCII.minus) }
    // The last digit comes first: digits are written backwards, behind the end, and then copied to it. The
    // copy has a constant length, so it takes no loop.
    let copied = 24
    reserve(3 * copied)
    let scratch = end + 2 * copied
    var digit = scratch
    var rest = value.magnitude
    // Four digits for each long division.
    while rest >= 10_000 {
      let four = UInt32(truncatingIfNeeded: rest % 10_000)
      rest /= 10_000
      digit -= 4
      Self.write(pair: four / 100, at: digit)
      Self.write(pair: four % 100, at: digit + 2)
    }
    var last = UInt32(truncatingIfNeeded: rest)
    if last >= 100 {
      digit -= 2
      Self.write(pair: last % 100, at: digit)
      last /= 100
    }
    if last >= 10 {
      digit -= 2
      Self.write(pair: last, at: digit)
    } else {
      digit -= 1
      digit.pointee = ASCII.zero + UInt8(truncatingIfNeeded: last)
    }
    let count = scratch - digit
    end.update(from: digit, count: copied)
    end += count
  }
}

// MARK: - Strings

extension ByteBuffer {
  /// Appends a key that needs no escaping, a comma before it if one is due, and its colon.
  @inlinable
  @inline(__always)
  mutating func append(literalKey key: StaticString, afterComma hasComma: Bool) {
    append(literal: key, afterComma: hasComma)
    appendUnchecked(0x3A)
  }

  /// Appends a string that needs no escaping, and a comma before it if one is due.
  ///
  /// Inlined, so that a literal's length is known at compile time and it is copied word by word.
  @inlinable
  @inline(__always)
  mutating func append(literal text: StaticString, afterComma hasComma: Bool) {
    let count = text.utf8CodeUnitCount
    reserve(count + 4)  // The colon of a key included.
    if hasComma { appendUnchecked(0x2C) }
    appendUnchecked(0x22)
    end.initialize(from: text.utf8Start, count: count)
    end += count
    appendUnchecked(0x22)
  }

  /// Appends text as a JSON string, and a comma before it if one is due.
  mutating func append(quoting text: UnsafeBufferPointer<UInt8>, afterComma hasComma: Bool) {
    // Most strings are names, which fit into a word.
    guard text.count < 8, let start = UnsafeRawPointer(text.baseAddress) else {
      return append(quotingLong: text, afterComma: hasComma)
    }
    let word = start.littleEndianWord(count: text.count)
    guard SpecialBytes.escapeMask(word) == 0 else {
      return append(quotingLong: text, afterComma: hasComma)
    }
    reserve(text.count &+ 3)
    var end = UnsafeMutableRawPointer(end)
    if hasComma {
      end.storeBytes(of: ASCII.comma, as: UInt8.self)
      end += 1
    }
    end.storeBytes(of: ASCII.quote, as: UInt8.self)
    end += 1
    end.storeBytes(of: word.littleEndian, as: UInt64.self)
    end += text.count
    end.storeBytes(of: ASCII.quote, as: UInt8.self)
    self.end = (end + 1).assumingMemoryBound(to: UInt8.self)
  }

  @inline(never)
  private mutating func append(quotingLong text: UnsafeBufferPointer<UInt8>, afterComma hasComma: Bool) {
    reserve(text.count + 4)
    if hasComma { appendUnchecked(ASCII.comma) }
    if Self.copyPlain(text, to: end + 1) {
      appendUnchecked(ASCII.quote)
      end += text.count
      appendUnchecked(ASCII.quote)
    } else {
      append(escaping: text)
    }
  }

  /// Appends a byte. The capacity must suffice.
  @inlinable
  @inline(__always)
  mutating func appendUnchecked(_ byte: UInt8) {
    end.pointee = byte
    end += 1
  }

  /// Copies text and returns true, or returns false if something in it must be escaped. Writes whole words,
  /// hence up to eight bytes too many.
  @inline(__always)
  static func copyPlain(_ text: UnsafeBufferPointer<UInt8>, to target: UnsafeMutablePointer<UInt8>) -> Bool {
    guard var source = UnsafeRawPointer(text.baseAddress) else { return true }
    var target = UnsafeMutableRawPointer(target)
    let end = source + text.count
    while end - source >= 8 {
      let word = source.littleEndianWord
      if SpecialBytes.escapeMask(word) != 0 { return false }
      target.storeBytes(of: word.littleEndian, as: UInt64.self)
      source += 8
      target += 8
    }
    let word = source.littleEndianWord(count: end - source)
    target.storeBytes(of: word.littleEndian, as: UInt64.self)
    return SpecialBytes.escapeMask(word) == 0
  }

  private mutating func append(escaping text: UnsafeBufferPointer<UInt8>) {
    append(ASCII.quote)
    var index = 0
    while text.count - index >= 8 {
      let word = UnsafeRawPointer(text.baseAddress! + index).littleEndianWord
      let mask = SpecialBytes.escapeMask(word)
      // The whole word is written, and what follows its first special byte is written over.
      reserve(8)
      UnsafeMutableRawPointer(end).storeBytes(of: word.littleEndian, as: UInt64.self)
      let plain = mask == 0 ? 8 : mask.trailingZeroBitCount / 8
      end += plain
      index += plain
      if mask != 0 {
        append(escapeOf: text[index])
        index += 1
      }
    }
    for byte in text[index...] {
      if SpecialBytes.mustEscape(byte) { append(escapeOf: byte) } else { append(byte) }
    }
    append(ASCII.quote)
  }

  private mutating func append(escapeOf byte: UInt8) {
    append(ASCII.backslash)
    switch byte {
    case ASCII.quote, ASCII.backslash: append(byte)
    case 0x08: append(ASCII.b)
    case 0x0C: append(ASCII.f)
    case ASCII.lineFeed: append(ASCII.n)
    case ASCII.carriageReturn: append(ASCII.r)
    case ASCII.tab: append(ASCII.t)
    default:
      // The other control characters, U+0000 to U+001F.
      append(ASCII.u)
      append(ASCII.zero)
      append(ASCII.zero)
      append(ASCII.zero + byte >> 4)
      let low = byte & 15
      append(low < 10 ? ASCII.zero + low : UInt8(ascii: "a") + low - 10)
    }
  }
}

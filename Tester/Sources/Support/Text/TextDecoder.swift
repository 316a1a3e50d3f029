/// Converts the text of a file, as editors and other systems save it, to UTF-8 without a byte-order mark.
///
/// The encoding is that of the byte-order mark: UTF-8, UTF-16 or UTF-32. Without a mark it is UTF-16 if every other of the
/// first four bytes is zero, which no text that begins with ASCII has in UTF-8, and else UTF-8. UTF-8 is passed on as it is.
package struct TextDecoder {
  private enum Encoding {
    case utf8
    /// Code units of `width` bytes.
    case wide(width: Int, isLittleEndian: Bool)
  }

  /// The number of bytes that show the encoding.
  private static let markLength = 4

  private var encoding: Encoding?
  /// The first bytes of the file, or an incomplete code unit.
  private var pending: [UInt8] = []
  /// The first half of a surrogate pair.
  private var high: UInt32?

  package init() {}

  /// Passes the next bytes to `take` as UTF-8. Call it with `isLast` at the end of the file.
  package mutating func decode<Failure: Error>(
    _ bytes: UnsafeRawBufferPointer, isLast: Bool = false,
    _ take: (UnsafeRawBufferPointer) throws(Failure) -> Void
  ) throws(Failure) {
    if case .utf8? = encoding {
      if !bytes.isEmpty { try take(bytes) }
      return
    }
    pending += bytes
    if encoding == nil {
      guard pending.count >= Self.markLength || isLast else { return }
      let mark = Self.mark(of: pending)
      encoding = mark.encoding
      pending.removeFirst(mark.length)
    }
    let text = takeText(isLast: isLast)
    guard !text.isEmpty else { return }
    try text.span.bytes.withUnsafeBytes { (bytes) throws(Failure) in try take(bytes) }
  }

  /// A whole text in UTF-8.
  package static func utf8(_ bytes: [UInt8]) -> [UInt8] {
    let mark = mark(of: bytes)
    if case .utf8 = mark.encoding { return mark.length == 0 ? bytes : Array(bytes[mark.length...]) }
    var decoder = TextDecoder()
    var text: [UInt8] = []
    bytes.withUnsafeBytes { decoder.decode($0, isLast: true) { text += $0 } }
    return text
  }

  private static func mark(of bytes: [UInt8]) -> (encoding: Encoding, length: Int) {
    let marks: [(bytes: [UInt8], encoding: Encoding)] = [
      ([0xEF, 0xBB, 0xBF], .utf8),
      // Before that of UTF-16, with which it begins.
      ([0xFF, 0xFE, 0, 0], .wide(width: 4, isLittleEndian: true)),
      ([0, 0, 0xFE, 0xFF], .wide(width: 4, isLittleEndian: false)),
      ([0xFF, 0xFE], .wide(width: 2, isLittleEndian: true)),
      ([0xFE, 0xFF], .wide(width: 2, isLittleEndian: false)),
    ]
    if let mark = marks.first(where: { bytes.starts(with: $0.bytes) }) {
      return (mark.encoding, mark.bytes.count)
    }
    switch bytes.prefix(markLength).map({ $0 == 0 }) {
    case [false, true, false, true]: return (.wide(width: 2, isLittleEndian: true), 0)
    case [true, false, true, false]: return (.wide(width: 2, isLittleEndian: false), 0)
    default: return (.utf8, 0)
    }
  }

  /// Removes what can be decoded from the pending bytes.
  private mutating func takeText(isLast: Bool) -> [UInt8] {
    guard case .wide(let width, let isLittleEndian)? = encoding else {
      defer { pending = [] }
      return pending
    }
    var text: [UInt8] = []
    let end = pending.count / width * width
    for start in stride(from: 0, to: end, by: width) {
      let unit = pending[start..<start + width]
      append(
        (isLittleEndian ? Array(unit.reversed()) : Array(unit)).reduce(0) { $0 << 8 | UInt32($1) }, to: &text)
    }
    pending.removeFirst(end)
    // An incomplete character at the end is replaced.
    if isLast, high.take() != nil || !pending.isEmpty { text += Self.replacement }
    return text
  }

  private static let replacement = Array("\u{FFFD}".utf8)

  /// Appends a code unit, or keeps it until its other half follows.
  private mutating func append(_ unit: UInt32, to text: inout [UInt8]) {
    let first = high.take()
    if let first, (0xDC00..<0xE000).contains(unit) {
      text += Self.utf8(of: 0x10000 + (first - 0xD800) << 10 + (unit - 0xDC00))
      return
    }
    if first != nil { text += Self.replacement }
    if (0xD800..<0xDC00).contains(unit) { high = unit } else { text += Self.utf8(of: unit) }
  }

  private static func utf8(of scalar: UInt32) -> [UInt8] {
    Unicode.Scalar(scalar).map { Array(UTF8.encode($0)!) } ?? replacement
  }
}

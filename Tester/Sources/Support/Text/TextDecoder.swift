/// Converts the text of a file to UTF-8 without a byte-order mark (BOM).
///
/// A file is UTF-16 if its BOM says so. UTF-8 is passed on unchecked, because a log may have binary data between its
/// lines.
package struct TextDecoder {
  /// Why bytes are not text. The caller adds the file's name.
  package struct Problem: Error, CustomStringConvertible {
    static let otherEncoding = Problem(cause: "is neither UTF-8 nor UTF-16 with a byte-order mark")

    let cause: String

    package var description: String { "the file \(cause). Save it as UTF-8" }
  }

  private static let utf8Mark: [UInt8] = [0xEF, 0xBB, 0xBF]
  /// The number of bytes that show whether a file is UTF-8.
  private static let startLength: Int = 16

  /// The first bytes of the file, or all of them. Nil once the file is known to be UTF-8.
  private var held: [UInt8]? = []

  package init() {}

  /// Takes the next bytes of a file, and passes UTF-8 to `take`. UTF-16 waits for ``finish()``.
  package mutating func decode<Failure: Error>(
    _ bytes: UnsafeRawBufferPointer, _ take: (UnsafeRawBufferPointer) throws(Failure) -> Void
  ) throws(Failure) {
    guard held != nil else { return try take(bytes) }
    held? += bytes
    guard let start = held, start.count >= Self.startLength, !Self.isUTF16(start), !Self.hasWideLetters(start)
    else { return }
    held = nil
    let text: [UInt8] = Self.withoutMark(start)
    guard !text.isEmpty else { return }
    try text.span.bytes.withUnsafeBytes { (bytes) throws(Failure) in try take(bytes) }
  }

  /// The rest of the text, at the end of the file.
  package func finish() throws(Problem) -> [UInt8] { try Self.utf8(held ?? []) }

  /// A whole file. Lines of UTF-8 may be damaged, but in UTF-16 one stray byte would garble all later lines.
  package static func utf8(_ bytes: [UInt8]) throws(Problem) -> [UInt8] {
    guard isUTF16(bytes) else {
      if hasWideLetters(bytes) { throw .otherEncoding }
      return withoutMark(bytes)
    }
    guard !hasRecordInUTF8(bytes) else { throw Problem(cause: "is UTF-16, but has lines in UTF-8") }
    let low: Int = bytes[0] == 0xFF ? 0 : 1
    let units: [UInt16] = stride(from: 2, to: bytes.count - 1, by: 2).map {
      UInt16(bytes[$0 + low]) | UInt16(bytes[$0 + 1 - low]) << 8
    }
    // The BOM of UTF-32 begins with that of UTF-16.
    guard bytes.count.isMultiple(of: 2), units.first != 0,
      let text = String(validating: units, as: UTF16.self)
    else { throw Problem(cause: "has the byte-order mark of UTF-16, but is not valid UTF-16") }
    return Array(text.utf8)
  }

  /// A whole file that must be text throughout.
  package static func text(_ bytes: [UInt8]) throws(Problem) -> String {
    guard let text = String(validating: try utf8(bytes), as: UTF8.self) else { throw .otherEncoding }
    return text
  }

  private static func isUTF16(_ bytes: [UInt8]) -> Bool {
    bytes.starts(with: [0xFF, 0xFE]) || bytes.starts(with: [0xFE, 0xFF])
  }

  /// Whether a file begins with letters between zeros. A reader of logs would ignore such lines.
  private static func hasWideLetters(_ bytes: [UInt8]) -> Bool {
    bytes.prefix(startLength).split(separator: 0).count { $0.count == 1 && $0.allSatisfy(isPrintable) } >= 3
  }

  private static func isPrintable(_ byte: UInt8) -> Bool { (0x20..<0x7F).contains(byte) }

  private static func withoutMark(_ bytes: [UInt8]) -> [UInt8] {
    bytes.starts(with: utf8Mark) ? Array(bytes.dropFirst(utf8Mark.count)) : bytes
  }

  /// Whether the bytes have a piece of JSON, EDN or CSV without zeros between its letters. As UTF-16, it would be valid
  /// Chinese, and a few Chinese characters can look like ASCII.
  private static func hasRecordInUTF8(_ bytes: [UInt8]) -> Bool {
    var start: Int = 0
    for end in 0...bytes.count where end == bytes.count || !isPrintable(bytes[end]) {
      defer { start = end + 1 }
      guard end - start >= 8 else { continue }
      let run: ArraySlice<UInt8> = bytes[start..<end]
      // A zero follows the line break of little-endian UTF-16.
      let endsLine: Bool =
        end < bytes.count && "\r\n".utf8.contains(bytes[end]) && bytes[(end + 1)...].first != 0
      if endsLine, run.count(where: ",;|".utf8.contains) >= 3 { return true }
      let marks: [String] = ["\":", "':", "{:", "eddy_"]
      if run.count >= 16, marks.contains(where: { run.firstRange(of: $0.utf8) != nil }) { return true }
    }
    return false
  }
}

/// A source that is read in large pieces, and whose next bytes can be looked at.
package final class BufferedSource: ByteSource {
  private let source: any ByteSource
  private let buffer = UnsafeMutableRawBufferPointer.allocate(byteCount: 1 << 17, alignment: 16)
  private var (start, end) = (0, 0)
  /// After its end, a terminal would wait for more input.
  private var hasEnded: Bool = false
  /// The number of bytes that were consumed.
  package private(set) var position = 0

  package init(_ source: any ByteSource) { self.source = source }

  deinit { buffer.deallocate() }

  /// The next `count` bytes, or fewer at the end, without consuming them. They are valid until the next call.
  package func peek(_ count: Int) throws -> UnsafeRawBufferPointer {
    if end - start < count {
      buffer.baseAddress!.copyMemory(from: buffer.baseAddress! + start, byteCount: end - start)
      (start, end) = (0, end - start)
      while end < count, !hasEnded {
        let added = try source.read(into: UnsafeMutableRawBufferPointer(rebasing: buffer[end...]))
        hasEnded = added == 0
        end += added
      }
    }
    return UnsafeRawBufferPointer(start: buffer.baseAddress! + start, count: min(count, end - start))
  }

  /// The bytes that are at hand: at least one, except at the end.
  package func available() throws -> UnsafeRawBufferPointer { try peek(max(1, end - start)) }

  /// Passes the next `count` bytes to `take`, piece by piece. Returns their number, which is lower at the end.
  @discardableResult
  package func consume(_ count: Int = .max, _ take: (UnsafeRawBufferPointer) throws -> Void = { _ in }) throws
    -> Int
  {
    var left = count
    while left > 0 {
      let bytes = try available()
      if bytes.isEmpty { break }
      let piece = min(left, bytes.count)
      try take(UnsafeRawBufferPointer(start: bytes.baseAddress, count: piece))
      (start, position, left) = (start + piece, position + piece, left - piece)
    }
    return count - left
  }

  /// Like ``consume(_:_:)``, but does not read what it need not.
  package func skip(_ count: Int) throws -> Int {
    guard count > end - start, let file = source as? FilePart else { return try consume(count) }
    let skipped = end - start + file.skip(count - (end - start))
    (start, position) = (end, position + skipped)
    return skipped
  }

  /// The next `count` bytes, or fewer at the end.
  package func bytes(_ count: Int) throws -> [UInt8] {
    var bytes = [UInt8]()
    try consume(count) { bytes += $0 }
    return bytes
  }

  package func read(into target: UnsafeMutableRawBufferPointer) throws -> Int {
    try consume(min(target.count, try available().count)) { target.copyMemory(from: $0) }
  }
}

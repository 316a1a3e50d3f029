import EddyEventLoop
import EddyHistory
import EddyProcess

/// Reads a file's text as UTF-8, decompressed if necessary; see ``TextDecoder`` and ``Decompressor``.
///
/// It opens the file once and never seeks, so that a pipe gives the same bytes as a file.
package struct ByteStream {
  /// The path that stands for standard input.
  package static let standardInput = "-"

  private let path: String

  package init(path: String) { self.path = path }

  /// The file in messages.
  var name: String { path == Self.standardInput ? "stdin" : path }

  private static let zipMagic: [UInt8] = [0x50, 0x4B, 0x03, 0x04]

  /// Passes all bytes of the text to `take`, chunk by chunk.
  ///
  /// - Returns: False if the compressed data are truncated or damaged.
  package func read(_ take: (UnsafeRawBufferPointer) throws(StoredRunError) -> Void) throws(StoredRunError)
    -> Bool
  {
    var decoder = TextDecoder()
    let isWhole = try readBytes(isGzip: false) { (bytes) throws(StoredRunError) in
      try decoder.decode(bytes, take)
    }
    let rest: [UInt8] = try attempt { try decoder.finish() }
    // In pieces, so that a reader can stop early and need not copy it all.
    for start in stride(from: 0, to: rest.count, by: 1 << 17) {
      try attempt { try rest[start...].prefix(1 << 17).withUnsafeBytes(take) }
    }
    return isWhole
  }

  /// Passes all bytes to `take` as they are, whatever their encoding. Returns what ``read(_:)`` returns.
  ///
  /// - Parameter isGzip: Whether the file's name says so. Otherwise, its first bytes decide.
  func readBytes(
    isGzip: Bool, _ take: (UnsafeRawBufferPointer) throws(StoredRunError) -> Void
  ) throws(StoredRunError) -> Bool {
    let file = try attempt { () throws in
      let descriptor =
        path == Self.standardInput ? try Descriptor(duplicating: 0) : try FileSystem.open(path, for: .read)
      return BufferedSource(OpenFile(descriptor))
    }
    return try attempt {
      if try file.peek(4).elementsEqual(Self.zipMagic) {
        throw StoredRunError("\(name) is a zip archive, which Eddy cannot read. Pipe it through `unzip -p`")
      }
      guard let program = isGzip ? "gzip" : try Decompressor.program(for: file) else {
        try file.consume(.max, take)
        return true
      }
      let searchPath = System.environment["PATH"] ?? "/usr/local/bin:/usr/bin:/bin"
      let text = BufferedSource(try Decompressor(file, by: program, searchPath: searchPath))
      do { try text.consume(.max, take) } catch is Decompressor.Failure where text.position > 0 {
        return false
      }
      return true
    }
  }

  private func attempt<Result>(_ body: () throws -> Result) throws(StoredRunError) -> Result {
    do { return try body() } catch { throw error as? StoredRunError ?? StoredRunError("\(name): \(error)") }
  }
}

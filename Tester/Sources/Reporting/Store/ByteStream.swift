import EddyEventLoop
import EddyHistory
import EddyProcess

/// Reads a file's text as UTF-8, decompressed if it is in gzip's format; see ``EddyHistory/TextDecoder``.
///
/// It opens the file once and never seeks, so that a pipe gives the same bytes as a file.
package struct ByteStream {
  /// The path that stands for standard input.
  package static let standardInput = "-"

  private let path: String

  package init(path: String) { self.path = path }

  /// The file in messages.
  var name: String { path == Self.standardInput ? "stdin" : path }

  /// The first bytes of a gzip file; RFC 1952.
  private static let gzipMagic: [UInt8] = [0x1F, 0x8B]
  private static let otherFormats: [(magic: [UInt8], name: String, command: String)] = [
    ([0x28, 0xB5, 0x2F, 0xFD], "zstd", "zstd -dc"), ([0xFD, 0x37, 0x7A, 0x58], "xz", "xz -dc"),
    ([0x42, 0x5A, 0x68, 0x39], "bzip2", "bzip2 -dc"), ([0x50, 0x4B, 0x03, 0x04], "zip", "unzip -p"),
  ]
  private static let magicLength = 4

  /// Passes all bytes of the text to `take`, chunk by chunk.
  ///
  /// - Returns: False if the compressed data are truncated or damaged.
  package func read(_ take: (UnsafeRawBufferPointer) throws(StoredRunError) -> Void) throws(StoredRunError)
    -> Bool
  {
    var decoder = TextDecoder()
    let isWhole = try readBytes(isCompressed: nil) { (bytes) throws(StoredRunError) in
      try decoder.decode(bytes, take)
    }
    try decoder.decode(UnsafeRawBufferPointer(start: nil, count: 0), isLast: true, take)
    return isWhole
  }

  /// Passes all bytes to `take` as they are, whatever their encoding. Returns what ``read(_:)`` returns.
  ///
  /// - Parameter isCompressed: Nil to decide by the first bytes.
  func readBytes(
    isCompressed: Bool?, _ take: (UnsafeRawBufferPointer) throws(StoredRunError) -> Void
  ) throws(StoredRunError) -> Bool {
    let file = try attempt { () throws in
      let descriptor =
        path == Self.standardInput ? try Descriptor(duplicating: 0) : try FileSystem.open(path, for: .read)
      return BufferedSource(OpenFile(descriptor))
    }
    let start = try attempt { Array(try file.peek(Self.magicLength)) }
    if isCompressed ?? start.starts(with: Self.gzipMagic) { return try decompress(file, take) }
    if isCompressed == nil, let format = Self.otherFormats.first(where: { $0.magic == start }) {
      throw StoredRunError(
        "\(name) is compressed with \(format.name), which Eddy cannot read. Pipe it through `\(format.command)`"
      )
    }
    // After a short start, a terminal would wait for a second end of input.
    _ = try attempt { try file.consume(start.count == Self.magicLength ? .max : start.count, take) }
    return true
  }

  private func attempt<Result>(_ body: () throws -> Result) throws(StoredRunError) -> Result {
    do { return try body() } catch { throw error as? StoredRunError ?? StoredRunError("\(name): \(error)") }
  }

  /// Returns false if the data are damaged after their beginning.
  private func decompress(
    _ file: BufferedSource, _ take: (UnsafeRawBufferPointer) throws(StoredRunError) -> Void
  )
    throws(StoredRunError) -> Bool
  {
    try attempt {
      let searchPath = System.environment["PATH"] ?? "/usr/local/bin:/usr/bin:/bin"
      let text = BufferedSource(try Decompressor(file, by: "gzip", searchPath: searchPath))
      do { try text.consume(.max, take) } catch is Decompressor.Failure where text.position > 0 {
        return false
      }
      return true
    }
  }
}

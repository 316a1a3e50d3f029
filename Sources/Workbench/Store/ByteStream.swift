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

  /// The number of bytes read at a time.
  private static let chunkSize = 1 << 18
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
    let file = try attempt { () throws(Errno) in
      path == Self.standardInput ? try Descriptor(duplicating: 0) : try FileSystem.open(path, for: .read)
    }
    let start = try firstBytes(of: file)
    if isCompressed ?? start.starts(with: Self.gzipMagic) { return try decompress(start, file, take) }
    if isCompressed == nil, let format = Self.otherFormats.first(where: { $0.magic == start }) {
      throw StoredRunError(
        "\(name) is compressed with \(format.name), which Eddy cannot read. Pipe it through `\(format.command)`"
      )
    }
    try start.span.bytes.withUnsafeBytes { (bytes) throws(StoredRunError) in
      if !bytes.isEmpty { try take(bytes) }
    }
    // A terminal would wait for a second end of input.
    if start.count == Self.magicLength { try read(file, take) }
    return true
  }

  private func firstBytes(of file: borrowing Descriptor) throws(StoredRunError) -> [UInt8] {
    let buffer = UnsafeMutableRawBufferPointer.allocate(byteCount: Self.magicLength, alignment: 1)
    defer { buffer.deallocate() }
    var count = 0
    while count < buffer.count, case let more = try read(file, into: .init(rebasing: buffer[count...])),
      more > 0
    {
      count += more
    }
    return Array(buffer[..<count])
  }

  /// Returns 0 only at the end of the file.
  private func read(_ file: borrowing Descriptor, into buffer: UnsafeMutableRawBufferPointer)
    throws(StoredRunError) -> Int
  {
    do throws(Errno) {
      guard let count = try file.read(into: buffer) else { throw Errno.wouldBlock }
      return count
    } catch {
      throw StoredRunError("\(name): \(error)")
    }
  }

  private func read(
    _ file: borrowing Descriptor, _ take: (UnsafeRawBufferPointer) throws(StoredRunError) -> Void
  ) throws(StoredRunError) {
    let buffer = UnsafeMutableRawBufferPointer.allocate(byteCount: Self.chunkSize, alignment: 1)
    defer { buffer.deallocate() }
    while case let count = try read(file, into: buffer), count > 0 {
      try take(UnsafeRawBufferPointer(rebasing: buffer[..<count]))
    }
  }

  private func attempt<Result: ~Copyable>(_ body: () throws(Errno) -> Result) throws(StoredRunError) -> Result
  {
    do throws(Errno) { return try body() } catch { throw StoredRunError("\(name): \(error)") }
  }

  /// Decompresses the bytes that were already read, and the rest of the file, with the program `gzip`.
  private func decompress(
    _ start: [UInt8], _ file: borrowing Descriptor,
    _ take: (UnsafeRawBufferPointer) throws(StoredRunError) -> Void
  ) throws(StoredRunError) -> Bool {
    let gzip: Decompressor
    do throws(Errno) { gzip = try Decompressor(start, file) } catch {
      throw StoredRunError("\(name): \(error)")
    }
    var sawBytes = false
    try read(gzip.output) { (bytes) throws(StoredRunError) in
      sawBytes = true
      try take(bytes)
    }
    switch gzip.child.wait() {
    case .code(0): return true
    case .code(127): throw StoredRunError("\(name) is compressed, but the program gzip is not installed")
    case let exit where !sawBytes: throw StoredRunError("\(name): gzip cannot read it (\(exit))")
    default: return false
    }
  }
}

/// A process of the program `gzip` that decompresses a file.
private struct Decompressor: ~Copyable {
  let child: ChildProcess
  let output: Descriptor

  init(_ start: [UInt8], _ rest: borrowing Descriptor) throws(Errno) {
    let pipe = try Pipe()
    let errors = try FileSystem.open("/dev/null", for: .write)
    let octal = start.map { "\\" + String($0, radix: 8) }.joined()
    // The shell finds the programs on PATH.
    child = try ChildProcess(
      "/bin/sh", ["-c", "{ printf '\(octal)'; cat; } | gzip -dc"], standardInput: rest,
      standardOutput: pipe.writeEnd,
      standardError: errors)
    output = pipe.readEnd
  }
}

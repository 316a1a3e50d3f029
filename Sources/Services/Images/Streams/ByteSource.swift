import CEddyImages
import EddyDigest
import EddyEventLoop

/// Bytes that are read once, from the first to the last.
protocol ByteSource: AnyObject {
  /// Reads at most `buffer.count` bytes. Returns how many, 0 at the end.
  func read(into buffer: UnsafeMutableRawBufferPointer) throws -> Int
}

/// A file that is open for reading. As a source it may be a pipe.
final class OpenFile: ByteSource {
  let descriptor: Descriptor

  init(_ descriptor: consuming Descriptor) { self.descriptor = descriptor }

  convenience init(_ path: Bytes) throws {
    self.init(Descriptor(owning: try Errno.check(eddy_image_open(path + [0]))))
  }

  func read(into buffer: UnsafeMutableRawBufferPointer) throws -> Int {
    while true {
      if let count = try descriptor.read(into: buffer) { return count }
      try Errno.check(eddy_image_await(descriptor.number, -1))
    }
  }
}

/// A part of a regular file.
final class FilePart: ByteSource {
  private let file: OpenFile
  private var rest: Range<Int>

  init(_ part: Range<Int>, of file: OpenFile) { (self.file, rest) = (file, part) }

  func read(into buffer: UnsafeMutableRawBufferPointer) throws -> Int {
    let count = min(buffer.count, rest.count)
    return skip(
      Int(
        try Errno.check(
          eddy_image_read_at(file.descriptor.number, buffer.baseAddress!, count, Int64(rest.lowerBound)))))
  }

  /// Passes over at most `count` bytes. Returns how many.
  func skip(_ count: Int) -> Int {
    let count = min(count, rest.count)
    rest = rest.lowerBound + count..<rest.upperBound
    return count
  }
}

/// A source, and the digest of what was read from it.
final class HashedSource: ByteSource {
  private let source: any ByteSource
  private var hash = SHA256()

  init(_ source: any ByteSource) { self.source = source }

  var digest: String { hash.digest }

  func read(into buffer: UnsafeMutableRawBufferPointer) throws -> Int {
    let count = try source.read(into: buffer)
    hash.add(UnsafeRawBufferPointer(rebasing: buffer[..<count]))
    return count
  }
}

extension SHA256 {
  /// The digest as images write it.
  var digest: String { "sha256:\(hexadecimal)" }
}

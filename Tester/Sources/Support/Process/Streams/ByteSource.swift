import CEddyProcess
package import EddyEventLoop

/// Bytes that are read once, from the first to the last.
package protocol ByteSource: AnyObject {
  /// Reads at most `buffer.count` bytes. Returns how many, 0 at the end.
  func read(into buffer: UnsafeMutableRawBufferPointer) throws -> Int
}

/// A file that is open for reading. As a source it may be a pipe.
package final class OpenFile: ByteSource {
  package let descriptor: Descriptor

  package init(_ descriptor: consuming Descriptor) { self.descriptor = descriptor }

  package convenience init(_ path: [UInt8]) throws {
    self.init(Descriptor(owning: try Errno.check(eddy_open(path + [0], EDDY_OPEN_READ))))
  }

  package func read(into buffer: UnsafeMutableRawBufferPointer) throws -> Int {
    while true {
      if let count = try descriptor.read(into: buffer) { return count }
      try Errno.check(eddy_fs_await(descriptor.number, -1))
    }
  }
}

/// A part of a regular file.
package final class FilePart: ByteSource {
  private let file: OpenFile
  private var rest: Range<Int>

  package init(_ part: Range<Int>, of file: OpenFile) { (self.file, rest) = (file, part) }

  package func read(into buffer: UnsafeMutableRawBufferPointer) throws -> Int {
    let count = min(buffer.count, rest.count)
    return skip(
      Int(
        try Errno.check(
          eddy_fs_read_at(file.descriptor.number, buffer.baseAddress!, count, Int64(rest.lowerBound)))))
  }

  /// Passes over at most `count` bytes. Returns how many.
  func skip(_ count: Int) -> Int {
    let count = min(count, rest.count)
    rest = rest.lowerBound + count..<rest.upperBound
    return count
  }
}

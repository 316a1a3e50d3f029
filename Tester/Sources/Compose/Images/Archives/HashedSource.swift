import EddyDigest
import EddyProcess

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

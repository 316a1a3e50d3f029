import EddyDigest
package import EddyEventLoop
package import EddyRun

/// Stores byte strings in a file without a name, each distinct one once. Long strings share their equal pages.
///
/// One process writes the file, and its parent and that one's forks read it afterward.
package final class BlobFile {
  private static let headerLength: Int = MemoryLayout<Int>.size

  private let file: RealFile
  /// No blob is at offset 0.
  private var end: Int = 1
  /// By the first half of the digest.
  private var known: [SIMD2<UInt64>: BlobID] = [:]

  /// - Parameter path: A name that the file has for a moment.
  package init(at path: String) throws(Errno) { file = try RealFile(namelessAt: path) }

  package func add(_ bytes: [UInt8]) throws(Errno) -> BlobID {
    guard bytes.count > Range.pageSize else { return try append(header: bytes.count, bytes) }
    var parts: [BlobID] = []
    for start in stride(from: 0, to: bytes.count, by: Range.pageSize) {
      parts.append(try add(Array(bytes[start...].prefix(Range.pageSize))))
    }
    // A negative header is the ID of the list of parts.
    return try append(header: -add(numbers: parts), [])
  }

  func add(numbers: [Int]) throws(Errno) -> BlobID { try add(numbers.withUnsafeBytes { Array($0) }) }

  private func append(header: Int, _ bytes: [UInt8]) throws(Errno) -> BlobID {
    let record: [UInt8] = withUnsafeBytes(of: header) { Array($0) } + bytes
    let key: SIMD2<UInt64> = SHA256(record).bytes.withUnsafeBytes { $0.loadUnaligned(as: SIMD2<UInt64>.self) }
    if let id = known[key] { return id }
    try file.write(record, at: end)
    defer { end += record.count }
    known[key] = end
    return end
  }

  package func bytes(of id: BlobID) -> [UInt8] {
    let start: Int = id + Self.headerLength
    let header: Int = file.read(id..<start).withUnsafeBytes { $0.loadUnaligned(as: Int.self) }
    return header >= 0 ? file.read(start..<start + header) : numbers(of: -header).flatMap(bytes)
  }

  func numbers(of id: BlobID) -> [Int] {
    bytes(of: id).withUnsafeBytes { Array($0.bindMemory(to: Int.self)) }
  }
}

import EddyProcess

/// Reads the entries of a tar archive in their order.
struct TarReader {
  /// The most bytes in the extended headers of an entry.
  private static let longestExtension = 1 << 20

  private let source: BufferedSource
  /// Whether the archive may end behind any entry. Some tools write layers so; a digest shows that those are whole.
  private let mayLackEnd: Bool
  /// The bytes of the current entry that are not read yet, and of the padding behind them.
  private var (unread, padding) = (0, 0)
  private var path = Bytes()

  init(_ source: BufferedSource, mayLackEnd: Bool) { (self.source, self.mayLackEnd) = (source, mayLackEnd) }

  /// The next entry, with what extended headers say of it; nil at the end.
  mutating func next() throws -> TarHeader? {
    var records: [(key: String, value: Bytes)] = []
    var extensionLength = 0
    while var header = try nextHeader() {
      expectContent(of: header)
      if ["L", "K", "x"].contains(header.type) {
        guard unread <= Self.longestExtension - extensionLength else {
          throw Problem("the extended headers of an entry exceed 1 MiB")
        }
        extensionLength += unread
      }
      switch header.type {
      case "L": records.append(("path", Bytes(try readExtension().prefix { $0 != 0 })))
      case "K": records.append(("linkpath", Bytes(try readExtension().prefix { $0 != 0 })))
      case "x": records += try Self.records(in: readExtension()) ?? damaged()
      // Comments for the whole archive, and its label.
      case "g", "V": continue
      default:
        for (key, value) in records where !header.override(key, with: value) { try damaged() as Void }
        guard !header.path.contains(0), !header.target.contains(0) else { return try damaged() }
        guard max(header.path.count, header.target.count) <= Files.longestPath else {
          throw Problem(
            "\(Bytes(header.path.prefix(100)).text): the path is longer than \(Files.longestPath) bytes")
        }
        expectContent(of: header)
        // The map of a sparse file may lie where the next header is expected.
        if header.isSparse { _ = try about(header.path.text, header.attributes) }
        return header
      }
    }
    return records.isEmpty ? nil : try damaged()
  }

  /// Passes the bytes of the current entry to `take`, piece by piece.
  mutating func readContent(_ take: (UnsafeRawBufferPointer) throws -> Void) throws {
    unread -= try source.consume(unread, take)
    if unread > 0 { throw Problem("the archive is truncated") }
  }

  private mutating func expectContent(of header: TarHeader) {
    (path, unread, padding) = (
      header.path, header.contentLength, -header.contentLength & (TarHeader.length - 1)
    )
  }

  private mutating func nextHeader() throws -> TarHeader? {
    guard try source.skip(unread) == unread else { throw Problem("the archive is truncated in \(path.text)") }
    _ = try source.skip(padding)
    (unread, padding) = (0, 0)
    let block = try source.peek(TarHeader.length)
    if let header = TarHeader(block) {
      try source.consume(TarHeader.length)
      return header
    }
    let isShort = block.count < TarHeader.length
    if try source.peek(2 * TarHeader.length).allSatisfy({ $0 == 0 }), mayLackEnd || !isShort { return nil }
    if source.position == 0 { throw Problem("not a tar archive") }
    if isShort { throw Problem("the archive is truncated after \(path.text)") }
    return try damaged()
  }

  private func damaged<Value>() throws -> Value {
    throw Problem("the archive is corrupt at byte \(source.position), after \(path.text)")
  }

  private mutating func readExtension() throws -> Bytes {
    var bytes = Bytes()
    try readContent { bytes += $0 }
    return bytes
  }

  /// The records of the format pax: `LENGTH KEY=VALUE` and a line feed. Nil if one is wrong.
  private static func records(in bytes: Bytes) -> [(key: String, value: Bytes)]? {
    var records: [(key: String, value: Bytes)] = []
    var rest = bytes[...]
    while !rest.isEmpty {
      let digits = rest.prefix { $0 != UInt8(ascii: " ") }
      guard let length = Int(Bytes(digits).text), length > digits.count + 2, length <= rest.count else {
        return nil
      }
      let record = rest.prefix(length).dropFirst(digits.count + 1)
      guard record.last == UInt8(ascii: "\n"), let sign = record.firstIndex(of: UInt8(ascii: "=")) else {
        return nil
      }
      records.append((Bytes(record[..<sign]).text, Bytes(record[sign...].dropFirst().dropLast())))
      rest = rest.dropFirst(length)
    }
    // The path of a sparse file is made up; its own record has the true one.
    return records.contains { $0.key == "GNU.sparse.name" } ? records.filter { $0.key != "path" } : records
  }
}

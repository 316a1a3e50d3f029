/// The file of a node's disk: a header, at most one snapshot, and records.
///
/// This type holds the format and no file. Integers are written with the least significant byte first.
///
///     header   "EDDYLOG2", generation (8 bytes), CRC-32C of both (4)
///     entry    length (4), kind (4), CRC-32C of the bytes (4), CRC-32C of the entry's place and the fields
///              before (4), the bytes
///
/// A snapshot replaces the file: a new one with the next generation is written beside it, made durable, and renamed.
/// So a file has a snapshot only as its first entry, and needs no other file.
///
/// **Marks.** After each sync an entry without bytes is written that says so: all before it is durable. It needs no
/// sync of its own.
///
/// **Reading.** When power fails, any part of what was not synced may be missing: later entries may have reached the
/// device before earlier ones. So the file is cut off at the first damaged entry. If a mark follows it, that is an error
/// instead: durable data has changed, and its contents are unknown. The checksum of an entry's header covers the
/// file's generation and the entry's offset. So bytes of another log within a record, or an old block of the device, are
/// never taken for an entry.
///
/// Files that begin with "EDDYLOG1" have no marks. There any whole entry after a damaged one is an error.
package struct RecordLog: Sendable {
  /// The number of this file among those of its directory.
  package let generation: UInt64
  /// The length of the file in bytes: the offset of the next entry.
  package private(set) var length: Int
  /// Whether the file has marks. One that an earlier version began has none.
  package let hasMarks: Bool

  /// The length of a file's header in bytes.
  package static let headerLength = 20
  /// The length of an entry's header in bytes.
  package static let entryHeaderLength = 16

  private static let magic = Array("EDDYLOG2".utf8)
  private static let magicWithoutMarks = Array("EDDYLOG1".utf8)

  fileprivate enum Kind: UInt32 {
    case record = 1
    case snapshot = 2
    case mark = 3
  }

  fileprivate init(generation: UInt64, length: Int, hasMarks: Bool) {
    self.generation = generation
    self.length = length
    self.hasMarks = hasMarks
  }

  /// Begins a file: writes its header, its snapshot if there is one, and its first records to `file`, which must be
  /// empty. The file must be durable before it gets its name.
  package init(
    generation: UInt64, snapshot: [UInt8]? = nil, records: [[UInt8]] = [], to file: inout [UInt8]
  ) {
    precondition(file.isEmpty, "a log begins at the beginning of its file")
    self.init(generation: generation, length: Self.headerLength, hasMarks: true)
    file += Self.magic
    file.append(littleEndian: generation)
    file.append(littleEndian: Self.headerChecksum(Self.magic, generation))
    if let snapshot { append(.snapshot, snapshot, to: &file) }
    for record in records { append(record, to: &file) }
    if length > Self.headerLength { markSynced(in: &file) }
  }

  /// Appends a record's entry to `bytes`, which follow the file's present end. O(length of the record).
  package mutating func append(_ record: [UInt8], to bytes: inout [UInt8]) {
    append(.record, record, to: &bytes)
  }

  /// Appends to `bytes` the mark that all before the file's present end is durable. Writes nothing into a file without
  /// marks.
  package mutating func markSynced(in bytes: inout [UInt8]) { if hasMarks { append(.mark, [], to: &bytes) } }

  private mutating func append(_ kind: Kind, _ content: [UInt8], to bytes: inout [UInt8]) {
    precondition(content.count <= Int(UInt32.max), "a record has less than 4 GiB")
    let header = EntryHeader(kind, of: content)
    bytes.append(littleEndian: header.length)
    bytes.append(littleEndian: header.kind)
    bytes.append(littleEndian: header.contentChecksum)
    bytes.append(littleEndian: header.checksum(at: length, generation))
    bytes += content
    length += Self.entryHeaderLength + content.count
  }

  private static func headerChecksum(_ magic: [UInt8], _ generation: UInt64) -> UInt32 {
    var checksum = CRC32C()
    magic.withUnsafeBytes { checksum.add($0) }
    checksum.add(generation)
    return checksum.value
  }
}

/// An entry's header: the fields before its bytes.
private struct EntryHeader {
  let length: UInt32
  let kind: UInt32
  let contentChecksum: UInt32

  init(_ kind: RecordLog.Kind, of content: [UInt8]) {
    length = UInt32(content.count)
    self.kind = kind.rawValue
    contentChecksum = content.withUnsafeBytes(Self.checksum)
  }

  init(length: UInt32, kind: UInt32, contentChecksum: UInt32) {
    self.length = length
    self.kind = kind
    self.contentChecksum = contentChecksum
  }

  static func checksum(_ content: UnsafeRawBufferPointer) -> UInt32 {
    var checksum = CRC32C()
    checksum.add(content)
    return checksum.value
  }

  func checksum(at offset: Int, _ generation: UInt64) -> UInt32 {
    var checksum = CRC32C()
    checksum.add(generation)
    checksum.add(UInt64(offset))
    checksum.add(length)
    checksum.add(kind)
    checksum.add(contentChecksum)
    return checksum.value
  }
}

// MARK: - Reading

extension RecordLog {
  /// The reason why a file cannot be read as a log, in words.
  package struct Damage: Error, Hashable, Sendable, CustomStringConvertible {
    /// A clause without a full stop.
    package let description: String
  }

  /// The content of a file.
  package struct Contents: Sendable {
    /// The snapshot and the records.
    package let recovered: RecoveredStorage
    /// The log, at the end of its last whole entry: what follows in the file must be cut off.
    package let log: RecordLog
    /// The number of bytes to cut off at the end of the file, the rest of an interrupted write.
    package let tornBytes: Int
    /// Whether all of the file is known to be durable: it has marks, and nothing follows the last one or the header.
    package let isDurable: Bool
  }

  /// Reads a whole file. Throws if it has no valid header, or if durable data is damaged.
  ///
  /// - Complexity: O(length of the file).
  package static func read(_ file: UnsafeRawBufferPointer) throws(Damage) -> Contents {
    let (generation, hasMarks) = try readHeader(file)
    var recovered = RecoveredStorage()
    var (offset, durableLength) = (headerLength, headerLength)
    while let (kind, content) = entry(at: offset, of: file, generation) {
      switch kind {
      case .snapshot:
        guard offset == headerLength else {
          throw Damage(description: "it has a snapshot at byte \(offset), behind other entries")
        }
        recovered.snapshot = Array(file[content])
      case .record: recovered.records.append(Array(file[content]))
      case .mark: durableLength = content.upperBound
      }
      offset = content.upperBound
    }
    if let next = firstEntry(after: offset, of: file, generation, where: { $0 == .mark || !hasMarks }) {
      throw Damage(
        description: hasMarks
          ? "the entry at byte \(offset) is damaged, and all before byte \(next) was durable"
          : "the entry at byte \(offset) is damaged, and an entry at byte \(next) follows that is whole")
    }
    return Contents(
      recovered: recovered, log: RecordLog(generation: generation, length: offset, hasMarks: hasMarks),
      tornBytes: file.count - offset, isDurable: hasMarks && durableLength == file.count)
  }

  /// Reads a whole file.
  package static func read(_ file: [UInt8]) throws(Damage) -> Contents {
    try file.span.bytes.withUnsafeBytes { (bytes) throws(Damage) in try read(bytes) }
  }

  private static func readHeader(
    _ file: UnsafeRawBufferPointer
  ) throws(Damage) -> (generation: UInt64, hasMarks: Bool) {
    guard !file.isEmpty else { throw Damage(description: "it is empty") }
    let begin = Array(file.prefix(magic.count))
    guard begin == magic || begin == magicWithoutMarks else {
      throw Damage(description: "it does not begin with \(String(decoding: magic, as: UTF8.self))")
    }
    guard file.count >= headerLength else { throw Damage(description: "its header is cut off") }
    let generation = file.littleEndian(at: magic.count, as: UInt64.self)
    guard file.littleEndian(at: magic.count + 8, as: UInt32.self) == headerChecksum(begin, generation) else {
      throw Damage(description: "the checksum of its header is wrong")
    }
    return (generation, begin == magic)
  }

  /// The entry at `offset`: its kind, and where its bytes are; nil if there is no whole entry.
  private static func entry(
    at offset: Int, of file: UnsafeRawBufferPointer, _ generation: UInt64
  ) -> (Kind, Range<Int>)? {
    guard file.count - offset >= entryHeaderLength else { return nil }
    let header = EntryHeader(
      length: file.littleEndian(at: offset, as: UInt32.self),
      kind: file.littleEndian(at: offset + 4, as: UInt32.self),
      contentChecksum: file.littleEndian(at: offset + 8, as: UInt32.self))
    let start = offset + entryHeaderLength
    guard let kind = Kind(rawValue: header.kind), Int(header.length) <= file.count - start,
      file.littleEndian(at: offset + 12, as: UInt32.self) == header.checksum(at: offset, generation)
    else { return nil }
    let content = start..<start + Int(header.length)
    let checksum = EntryHeader.checksum(UnsafeRawBufferPointer(rebasing: file[content]))
    return checksum == header.contentChecksum ? (kind, content) : nil
  }

  /// The offset of the first whole entry after `offset` whose kind counts; nil if there is none. The length of a damaged
  /// entry is unknown, so every offset is tried.
  private static func firstEntry(
    after offset: Int, of file: UnsafeRawBufferPointer, _ generation: UInt64, where counts: (Kind) -> Bool
  ) -> Int? {
    guard offset < file.count else { return nil }
    return (offset + 1..<file.count).first {
      entry(at: $0, of: file, generation).map { counts($0.0) } ?? false
    }
  }
}

extension UnsafeRawBufferPointer {
  fileprivate func littleEndian<Integer: FixedWidthInteger>(at offset: Int, as type: Integer.Type) -> Integer
  {
    Integer(littleEndian: loadUnaligned(fromByteOffset: offset, as: type))
  }
}

extension [UInt8] {
  fileprivate mutating func append<Integer: FixedWidthInteger>(littleEndian integer: Integer) {
    Swift.withUnsafeBytes(of: integer.littleEndian) { append(contentsOf: $0) }
  }
}

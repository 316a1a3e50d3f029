/// Writes the parts of messages and records. The article `TheEncoding` has the format.
struct ByteWriter {
  private(set) var bytes: [UInt8] = []

  /// The first byte of every encoding.
  static let version: UInt8 = 1

  /// The second byte.
  enum Kind: UInt8 {
    case append = 1
    case report, voteRequest, vote, snapshotPiece, transfer, doubt
    case voteRecord = 16
    case entriesRecord, snapshotRecord
  }

  init(_ kind: Kind) {
    // A record with one short command needs no more.
    bytes.reserveCapacity(64)
    bytes.append(Self.version)
    bytes.append(kind.rawValue)
  }

  /// Seven bits a byte, the least significant first (LEB128).
  mutating func number(_ number: Int) {
    var rest = UInt(bitPattern: number)
    while rest >= 0x80 {
      bytes.append(UInt8(truncatingIfNeeded: rest) | 0x80)
      rest >>= 7
    }
    bytes.append(UInt8(rest))
  }

  mutating func flag(_ flag: Bool) { bytes.append(flag ? 1 : 0) }

  mutating func optional(_ value: Int?) {
    flag(value != nil)
    if let value { number(value) }
  }

  mutating func data(_ data: [UInt8]) {
    number(data.count)
    bytes.append(contentsOf: data)
  }

  mutating func numbers(_ numbers: [Int]) {
    number(numbers.count)
    for each in numbers { number(each) }
  }

  mutating func position(_ position: Position) {
    number(position.term)
    number(position.index)
  }

  mutating func batch(_ batch: Batch?) {
    flag(batch != nil)
    guard let batch else { return }
    number(batch.origin)
    number(batch.session)
    number(batch.first)
    number(batch.commands.count)
    for command in batch.commands { data(command) }
  }

  mutating func entries(_ entries: [Entry]) {
    number(entries.count)
    for entry in entries {
      number(entry.term)
      batch(entry.batch)
    }
  }
}

extension RaftRecord {
  /// The record as bytes that later versions read, too; see <doc:TheEncoding>. O(length).
  ///
  /// They have no checksum, and must be stored with their length.
  public var encoded: [UInt8] {
    var writer: ByteWriter
    switch self {
    case .vote(let term, let candidate):
      writer = ByteWriter(.voteRecord)
      writer.number(term)
      writer.optional(candidate)
    case .entries(let index, let entries):
      writer = ByteWriter(.entriesRecord)
      writer.number(index)
      writer.entries(entries)
    case .snapshot(let snapshot, let base):
      writer = ByteWriter(.snapshotRecord)
      writer.position(snapshot.position)
      writer.position(base)
      writer.numbers(snapshot.sessions)
      writer.data(snapshot.data)
    }
    return writer.bytes
  }

  /// Reads the bytes of ``encoded``. Throws if they are not exactly one record. O(length).
  ///
  /// Whether records suit a cluster and each other is the matter of ``areWellFormed(_:count:)``.
  public init(decoding bytes: some Sequence<UInt8>) throws(RaftDecodingError) {
    var reader = ByteReader(bytes)
    switch try reader.kind() {
    case .voteRecord: self = .vote(term: try reader.number(), candidate: try reader.optional())
    case .entriesRecord: self = .entries(after: try reader.number(), try reader.entries())
    case .snapshotRecord:
      let (position, base) = (try reader.position(), try reader.position())
      let snapshot = Snapshot(position: position, sessions: try reader.numbers(), data: try reader.data())
      self = .snapshot(snapshot, base: base)
    default: throw reader.error("the bytes are a message, not a record")
    }
    try reader.finish()
  }
}

/// Reads what ``ByteWriter`` writes, and nothing else: a value has one encoding.
struct ByteReader {
  private let bytes: [UInt8]
  private var offset = 0

  init(_ bytes: some Sequence<UInt8>) { self.bytes = Array(bytes) }

  /// An error at the byte that was read last.
  func error(_ reason: String) -> RaftDecodingError { RaftDecodingError(offset: offset - 1, reason: reason) }

  private mutating func byte() throws(RaftDecodingError) -> UInt8 {
    guard offset < bytes.count else {
      throw RaftDecodingError(offset: offset, reason: "the bytes end too early")
    }
    offset += 1
    return bytes[offset - 1]
  }

  /// Reads the version and the kind.
  mutating func kind() throws(RaftDecodingError) -> ByteWriter.Kind {
    let version = try byte()
    guard version == ByteWriter.version else { throw error("version \(version) of the encoding is unknown") }
    let number = try byte()
    guard let kind = ByteWriter.Kind(rawValue: number) else { throw error("kind \(number) is unknown") }
    return kind
  }

  /// Throws unless all bytes were read.
  func finish() throws(RaftDecodingError) {
    guard offset == bytes.count else {
      throw RaftDecodingError(offset: offset, reason: "bytes follow the end")
    }
  }

  /// A number so small that the engine's sums cannot overflow.
  mutating func number() throws(RaftDecodingError) -> Int {
    var number = 0
    for shift in stride(from: 0, to: 63, by: 7) {
      let byte = try byte()
      number |= Int(byte & 0x7F) << shift
      guard byte < 0x80 else { continue }
      guard byte != 0 || shift == 0 else { throw error("a number has a byte too many") }
      if number <= Batch.greatestNumber { return number }
    }
    throw error("a number is too large")
  }

  /// One of `count` cases.
  mutating func choice(of count: Int) throws(RaftDecodingError) -> Int {
    let choice = Int(try byte())
    guard choice < count else { throw error("\(choice) stands where \(count - 1) is the greatest") }
    return choice
  }

  mutating func flag() throws(RaftDecodingError) -> Bool { try choice(of: 2) == 1 }

  mutating func optional() throws(RaftDecodingError) -> Int? { try flag() ? try number() : nil }

  /// The number of elements that follow, each of which has at least one byte.
  private mutating func count() throws(RaftDecodingError) -> Int {
    let count = try number()
    guard count <= bytes.count - offset else {
      throw error("a length of \(count) exceeds the bytes that are left")
    }
    return count
  }

  mutating func data() throws(RaftDecodingError) -> [UInt8] {
    let count = try count()
    offset += count
    return Array(bytes[(offset - count)..<offset])
  }

  mutating func numbers() throws(RaftDecodingError) -> [Int] {
    var numbers: [Int] = []
    for _ in 0..<(try count()) { numbers.append(try number()) }
    return numbers
  }

  mutating func position() throws(RaftDecodingError) -> Position {
    Position(term: try number(), index: try number())
  }

  mutating func batch() throws(RaftDecodingError) -> Batch? {
    guard try flag() else { return nil }
    var batch = Batch(origin: try number(), session: try number(), first: try number(), commands: [])
    for _ in 0..<(try count()) { batch.commands.append(try data()) }
    return batch
  }

  mutating func entries() throws(RaftDecodingError) -> [Entry] {
    var entries: [Entry] = []
    for _ in 0..<(try count()) { entries.append(Entry(term: try number(), batch: try batch())) }
    return entries
  }
}

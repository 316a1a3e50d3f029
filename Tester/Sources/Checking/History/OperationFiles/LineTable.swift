import EddyWire

/// The operations of all files, until their unit of time and their order are known. A line takes 64 bytes and its value.
struct LineTable {
  /// Who wrote a line: a file, later joined with its rotated predecessors, and within it perhaps a container.
  struct Writer: Hashable {
    let stream: Int
    let container: String?
  }

  struct Row {
    /// The time in nanoseconds, once ``LineClock`` has set it.
    var time = 0
    let place: HistorySource.Place
    /// An index of ``LineTable/writers``.
    fileprivate(set) var writer: Int32
    /// Numbers of names, or -1.
    var process: Int32 = -1
    fileprivate(set) var function: Int32 = -1, node: Int32 = -1, client: Int32 = -1
    /// An index of the table's rare parts, or -1.
    fileprivate var rare: Int32 = -1
    /// The key and then the value, in the table's bytes. A length of 0 means that the line has none.
    fileprivate var offset = 0
    fileprivate var keyLength: Int32 = 0, valueLength: Int32 = 0
    /// Nil if the line cannot be used.
    var kind: Operation.Kind?
    fileprivate(set) var isFinal = false
    fileprivate(set) var isOfNemesis: Bool = false
    /// Whether it is one of the two rows of a ``CallRecord``.
    fileprivate(set) var isCall: Bool = false

    var isOfClient: Bool { kind != nil && !isOfNemesis }
    /// Whether the line has an error or unknown fields.
    var hasRareParts: Bool { rare >= 0 }
  }

  private enum Rare {
    case parts(OperationError?, unknownFields: [String])
    case unusable(text: String, reason: String)
  }

  var rows: [Row] = []
  /// By row. They are dropped once the rows have their times.
  var timestamps: [Timestamp?] = []
  private(set) var writers: [Writer] = []
  private(set) var names = ByteTable()
  /// By row: its `index`, which only a line of a client must have. Nil once such a line has none.
  var indices: [Int?]? = []
  private var writerIndices: [Writer: Int] = [:]
  private var lastWriter = 0
  private var bytes: [UInt8] = []
  private var rare: [Rare] = []

  mutating func append(
    _ line: ParsedLine, at timestamp: Timestamp?, by writer: Writer, _ place: HistorySource.Place,
    isCall: Bool = false
  ) {
    var row = Row(place: place, writer: index(of: writer), kind: line.kind)
    row.isFinal = line.isFinal
    row.process = number(of: line.process)
    row.function = number(of: line.function)
    row.node = number(of: line.node)
    row.client = number(of: line.client)
    row.isOfNemesis = line.isOfNemesis
    row.isCall = isCall
    if isCall || line.index == nil && !line.isOfNemesis { indices = nil } else { indices?.append(line.index) }
    row.offset = bytes.count
    // Without white space, more values fit the checkers' fast paths.
    line.key?.appendCompact(to: &bytes)
    row.keyLength = Int32(bytes.count - row.offset)
    line.value?.appendCompact(to: &bytes)
    row.valueLength = Int32(bytes.count - row.offset) - row.keyLength
    if line.error != nil || !line.unknownFields.isEmpty {
      row.rare = index(of: line.parsedError, line.unknownFields)
    }
    rows.append(row)
    timestamps.append(timestamp)
  }

  mutating func appendUnusable(
    _ text: String, because reason: String, by writer: Writer, _ place: HistorySource.Place
  ) {
    var row = Row(place: place, writer: index(of: writer))
    row.rare = Int32(rare.count)
    rare.append(.unusable(text: text, reason: reason))
    rows.append(row)
    timestamps.append(nil)
    indices?.append(nil)
  }

  /// The line of a row. Throws if it cannot be used.
  func line(of row: Row) throws(MalformedEntry) -> OperationLine {
    var line = OperationLine()
    switch row.rare < 0 ? nil : rare[Int(row.rare)] {
    case .unusable(_, let reason): throw .init(reason: reason)
    case .parts(let error, let unknownFields):
      line.error = error
      line.unknownFields = unknownFields
    case nil: break
    }
    line.kind = row.kind ?? .invoke
    line.isFinal = row.isFinal
    if row.process >= 0 { line.process = names[Int(row.process)] }
    if row.function >= 0 { line.function = names[Int(row.function)] }
    if row.node >= 0 { line.node = names[Int(row.node)] }
    if row.client >= 0 { line.client = names[Int(row.client)] }
    line.key = json(at: row.offset, length: row.keyLength)
    line.value = json(at: row.offset + Int(row.keyLength), length: row.valueLength)
    return line
  }

  /// The beginning of a row's line, or else its main fields, for a message.
  func text(of row: Row) -> String {
    if row.rare >= 0, case .unusable(let text, _) = rare[Int(row.rare)] { return text }
    guard let line = try? line(of: row) else { return "" }
    return [line.kind.rawValue, line.function, line.key?.description, line.value?.description].compactMap(
      \.self
    )
    .joined(separator: " ")
  }

  /// Calls `body` with the key and the value of a row.
  func withTexts<Result>(of row: Row, _ body: (_ key: JSONText?, _ value: JSONText?) -> Result) -> Result {
    bytes.withUnsafeBytes { bytes in
      func text(at offset: Int, _ length: Int32) -> JSONText? {
        length == 0
          ? nil : JSONText(validated: UnsafeRawBufferPointer(rebasing: bytes[offset..<offset + Int(length)]))
      }
      return body(
        text(at: row.offset, row.keyLength), text(at: row.offset + Int(row.keyLength), row.valueLength))
    }
  }

  /// Gives the files of one rotated log the same stream, so that their clients continue.
  mutating func joinFiles(asStreams streamOfFile: [Int]) {
    let old = writers
    writers = []
    writerIndices = [:]
    let numbers = old.map { index(of: Writer(stream: streamOfFile[$0.stream], container: $0.container)) }
    guard writers.count < old.count else { return }
    for index in rows.indices { rows[index].writer = numbers[Int(rows[index].writer)] }
  }

  mutating func number(ofName name: String) -> Int32 { Int32(names.number(of: name)) }

  private mutating func number(of name: JSONText?) -> Int32 {
    guard let name else { return -1 }
    let plain = name.isString ? name.plainContent : name.bytes
    return Int32(plain.map { names.number(of: $0) } ?? names.number(of: name.name))
  }

  private func json(at offset: Int, length: Int32) -> RawJSON? {
    guard length > 0 else { return nil }
    return bytes.withUnsafeBufferPointer {
      RawJSON(validated: UnsafeBufferPointer(rebasing: $0[offset..<offset + Int(length)]))
    }
  }

  private mutating func index(of error: OperationError?, _ unknownFields: [String]) -> Int32 {
    // If every line has a field such as "host", the lines share one entry.
    if case .parts(error, unknownFields)? = rare.last { return Int32(rare.count - 1) }
    rare.append(.parts(error, unknownFields: unknownFields))
    return Int32(rare.count - 1)
  }

  private mutating func index(of writer: Writer) -> Int32 {
    if writers.isEmpty || writers[lastWriter] != writer {
      lastWriter = writerIndices[writer] ?? writers.count
      if lastWriter == writers.count {
        writerIndices[writer] = lastWriter
        writers.append(writer)
      }
    }
    return Int32(lastWriter)
  }
}

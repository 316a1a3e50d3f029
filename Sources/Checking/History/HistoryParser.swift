import EddyWire

/// Makes a history of JSON lines or EDN, piece by piece.
package struct HistoryParser {
  package private(set) var importer = HistoryImporter()
  private var splitter = FormSplitter()
  private let members = ObjectFields()
  private var names = MemberNames()

  /// Whether the file has lines of JSON.
  package private(set) var isJSON = false
  /// The line of each entry.
  package private(set) var lines: [Int32] = []
  private var ignoredFields = IgnoredFields()
  private let name: String

  /// - Parameter name: The name of the file, for warnings.
  package init(name: String) { self.name = name }

  /// A sentence without a full stop on the fields that Eddy does not know; nil if there are none.
  package var warningOnFields: String? { ignoredFields.warning }

  package var isCut: Bool { splitter.isCut }
  package var line: Int { splitter.currentLine }

  package mutating func feed(_ bytes: UnsafeRawBufferPointer) throws(HistoryFileError) {
    var rest = bytes
    while let end = rest.firstIndex(ofByte: UInt8(ascii: "\n")) {
      let line = UnsafeRawBufferPointer(rebasing: rest[..<end])
      // Nearly all lines are an operation each.
      if splitter.isAtLine, members.read(line) {
        isJSON = true
        try appendMembers()
        splitter.skipLine()
      } else {
        try split(UnsafeRawBufferPointer(rebasing: rest[...end]))
      }
      rest = UnsafeRawBufferPointer(rebasing: rest[(end + 1)...])
    }
    try split(rest)
  }

  private mutating func appendMembers() throws(HistoryFileError) {
    do {
      try append(UncheckedOperation(members, &names), at: splitter.currentLine)
    } catch {
      throw HistoryFileError(line: splitter.currentLine, cause: error)
    }
  }

  private mutating func split(_ bytes: UnsafeRawBufferPointer) throws(HistoryFileError) {
    // The splitter is busy while it passes on a form.
    var splitter = FormSplitter()
    swap(&splitter, &self.splitter)
    defer { swap(&splitter, &self.splitter) }
    try splitter.feed(bytes) { (form) throws(HistoryFileError) in
      do {
        try append(UncheckedOperation(form.bytes[...]), at: form.line)
      } catch {
        throw HistoryFileError(line: form.line, cause: error)
      }
    }
  }

  private mutating func append(_ fields: consuming UncheckedOperation, at line: Int) throws {
    if fields.process != .nemesis { ignoredFields.add(fields.unknownFields, at: "\(name):\(line)") }
    try importer.append(fields)
    lines.append(Int32(clamping: line))
  }
}

extension HistoryFileError {
  fileprivate init(line: Int, cause: any Error) {
    self.init(line: line, reason: "\(cause)")
    if let malformed = cause as? MalformedEntry { kind = malformed.kind }
  }
}

extension UncheckedOperation {
  /// Reads an operation in the format that its first bytes show.
  fileprivate init(_ bytes: ArraySlice<UInt8>) throws {
    let second = bytes.dropFirst().first { $0 > UInt8(ascii: " ") }
    // Keys are strings in JSON and keywords in EDN.
    guard bytes.first == UInt8(ascii: "{"), second != UInt8(ascii: ":") else {
      try self.init(edn: bytes)
      return
    }
    try self.init(json: bytes)
  }

  private init(edn bytes: ArraySlice<UInt8>) throws {
    self.init()
    var fields = UncheckedOperation()
    var problem: (any Error)?
    var reader = EDNReader(bytes)
    try reader.members { (reader, key) throws(EDNReader.Failure) in
      let value = try reader.raw()
      do { try fields.set(key, to: value) } catch { problem = problem ?? error }
    }
    try reader.finish()
    if let problem { throw problem }
    self = fields
    unwrapEcho()
  }

  /// Maelstrom records an echo's whole reply; Eddy's histories have its payload.
  private mutating func unwrapEcho() {
    guard function == "echo", kind == .ok, let reply = value?.decoded(), reply["type"] == "echo_ok" else {
      return
    }
    value = RawJSON(encoding: reply["echo"] ?? .null)
  }
}

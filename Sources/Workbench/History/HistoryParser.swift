import EddyWire

/// Makes a history of JSON lines or EDN, piece by piece.
package struct HistoryParser {
  package private(set) var importer = HistoryImporter()
  private var splitter = FormSplitter()
  private let members = ObjectFields()
  private var names = MemberNames()

  package init() {}

  package var isCut: Bool { splitter.isCut }
  package var line: Int { splitter.currentLine }

  package mutating func feed(_ bytes: UnsafeRawBufferPointer) throws(HistoryFileError) {
    var rest = bytes
    while let end = rest.firstIndex(ofByte: UInt8(ascii: "\n")) {
      let line = UnsafeRawBufferPointer(rebasing: rest[..<end])
      // Nearly all lines are an operation each.
      if splitter.isAtLine, members.read(line) {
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
      try importer.append(UncheckedOperation(members, &names))
    } catch {
      throw HistoryFileError(line: splitter.currentLine, reason: "\(error)")
    }
  }

  private mutating func split(_ bytes: UnsafeRawBufferPointer) throws(HistoryFileError) {
    try splitter.feed(bytes) { (form) throws(HistoryFileError) in
      do {
        try importer.append(UncheckedOperation(form.bytes[...]))
      } catch {
        throw HistoryFileError(line: form.line, reason: "\(error)")
      }
    }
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

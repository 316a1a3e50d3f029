import EddyWire

/// Reads the operations of a file that contains nothing else: EDN maps or JSON objects, in an array or not.
final class FormReader {
  /// An operation that the reader has loaded. It is valid until the next one is.
  struct Form {
    let text: UnsafeRawBufferPointer
    /// The line on which it begins, from 1.
    let line: Int
    let isEDN: Bool
    /// Whether it is a JSON object on one line, and not in an array.
    let isJSONLine: Bool
  }

  /// Makes the reader ignore the rest of the file.
  @exclusivity(unchecked) var isStopped: Bool = false
  @exclusivity(unchecked) private var splitter: FormSplitter = FormSplitter()
  private let fields: OperationLineParser = OperationLineParser(readsFiles: true)

  /// Whether the file so far ends within an operation or within the array.
  var isCut: Bool { splitter.isCut }
  var currentLine: Int { splitter.currentLine }

  /// Reads the next bytes, and passes each operation that they complete to `take`.
  func feed(_ bytes: UnsafeRawBufferPointer, _ take: (Form) throws -> Void) throws(HistoryFileError) {
    var rest = bytes
    while !isStopped, let end = rest.firstIndex(ofByte: UInt8(ascii: "\n")) {
      let text = UnsafeRawBufferPointer(rebasing: rest[..<end])
      // Nearly all lines are an operation each.
      if splitter.isAtLine, fields.load(text) {
        do { try take(Form(text: text, line: currentLine, isEDN: false, isJSONLine: true)) } catch {
          throw HistoryFileError(line: currentLine, cause: error)
        }
        splitter.skipLine()
      } else {
        try split(UnsafeRawBufferPointer(rebasing: rest[...end]), take)
      }
      rest = UnsafeRawBufferPointer(rebasing: rest[(end + 1)...])
    }
    if !isStopped { try split(rest, take) }
  }

  /// Calls `body` with the fields of the loaded operation. Throws if they are not those of an operation.
  func withLine(of form: Form, _ body: (ParsedLine) throws -> Void) throws {
    var line: ParsedLine = try fields.loadedLine(limitsNesting: !form.isJSONLine && !form.isEDN)
    // Maelstrom records an echo's whole reply; Eddy's histories have its payload.
    guard form.isEDN, line.kind == .ok, line.function?.isSpelled(#""echo""#) == true,
      let reply = line.value?.json.decoded(), reply["type"] == "echo_ok"
    else { return try body(line) }
    try Array(RawJSON(encoding: reply["echo"] ?? .null).bytes).withUnsafeBytes {
      line.value = JSONText(validated: $0)
      try body(line)
    }
  }

  private func split(_ bytes: UnsafeRawBufferPointer, _ take: (Form) throws -> Void) throws(HistoryFileError)
  {
    try splitter.feed(bytes) { (form) throws(HistoryFileError) in
      guard !isStopped else { return }
      // Keys are strings in JSON and keywords in EDN.
      let second: UInt8? = form.bytes.dropFirst().first { $0 > UInt8(ascii: " ") }
      let isEDN: Bool = form.bytes.first != UInt8(ascii: "{") || second == UInt8(ascii: ":")
      do {
        if isEDN { try fields.load(edn: form.bytes[...]) } else { try fields.load(json: form.bytes[...]) }
        try form.bytes.withUnsafeBytes {
          try take(Form(text: $0, line: form.line, isEDN: isEDN, isJSONLine: !isEDN && form.isLine))
        }
      } catch {
        throw HistoryFileError(line: form.line, cause: error)
      }
    }
  }
}

extension HistoryFileError {
  fileprivate init(line: Int, cause: any Error) {
    self.init(line: line, reason: "\(cause)")
    if let malformed = cause as? MalformedEntry { kind = malformed.kind }
  }
}

extension OperationLineParser {
  /// Loads an object, or throws what is wrong with it.
  func load(json bytes: ArraySlice<UInt8>) throws {
    guard !bytes.withUnsafeBytes({ load($0) }) else { return }
    var reader: JSONReader = JSONReader(Array(bytes))
    try reader.beginObject()
    while try reader.nextKey() != nil { _ = try reader.readRaw() }
    try reader.finish()
    throw MalformedEntry(reason: "the operation is not a JSON object")
  }

  fileprivate func load(edn bytes: ArraySlice<UInt8>) throws {
    var reader: EDNReader = EDNReader(bytes)
    var writer: JSONWriter = JSONWriter()
    writer.beginObject()
    try reader.members { (reader, key) throws(EDNReader.Failure) in
      try writer.field(key: key) { (writer) throws(EDNReader.Failure) in try reader.transcode(into: &writer) }
    }
    try reader.finish()
    writer.endObject()
    try load(json: writer.bytes[...])
  }
}

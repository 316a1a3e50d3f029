import EddyWire

/// Reads the values of `eddy_operation` lines. It keeps its memory from one line to the next.
///
/// Field names count in any letter case, and an empty string counts as a missing field, because Go and C# write
/// structures that way.
final class OperationLineParser {

  private enum Field: String {
    case type, value, key, process, node, time, error, final
    case function = "f"
    case jepsenFinal = "final?"
  }

  private let fields = ObjectFields()
  /// Short names of fields by their first bytes. Most lines have the same few.
  @exclusivity(unchecked) private var known: [(start: UInt64, field: Field?)] = []

  /// Loads the text of an operation. Returns false unless it is exactly one JSON object.
  func load(_ bytes: UnsafeRawBufferPointer) -> Bool { fields.read(bytes) }

  func line(of json: RawJSON) throws(MalformedEntry) -> OperationLine {
    guard json.withUnsafeBytes(load) else {
      throw MalformedEntry(reason: "the value of \"eddy_operation\" must be a JSON object")
    }
    return OperationLine(try loadedLine())
  }

  /// The fields of the loaded text. They are valid until the next text is loaded.
  func loadedLine() throws(MalformedEntry) -> ParsedLine {
    var line = ParsedLine()
    var hasType = false
    for index in 0..<fields.count {
      let value = JSONText(validated: fields.bytes(index))
      switch field(at: index) {
      case .type:
        line.kind = try Self.kind(value)
        hasType = true
      case .function: line.function = try name(value, at: index)
      case .value: line.value = try Self.bounded(value)
      case .key: line.key = value.isNull ? nil : try Self.bounded(value)
      case .process: line.process = try name(value, at: index)
      case .node: line.node = try name(value, at: index)
      case .time: line.time = value.isNull ? nil : value
      case .error: line.error = value.isNull || value.isSpelled("\"\"") ? nil : value
      case .final, .jepsenFinal: if try Self.isTrue(value) { line.isFinal = true }
      case nil: line.unknownFields.append(fields.key(index))
      }
    }
    guard hasType else { throw MalformedEntry(missingField: "type") }
    return line
  }

  private func field(at index: Int) -> Field? {
    let start = fields.start(ofKey: index)
    for entry in known where entry.start == start { return entry.field }
    let field = Field(rawValue: fields.key(index).lowercased())
    // Only a name of up to seven bytes is wholly in `start`.
    if start >> 56 == 0, known.count < 32 { known.append((start, field)) }
    return field
  }

  private static func kind(_ value: JSONText) throws(MalformedEntry) -> Operation.Kind {
    if value.isSpelled(#""invoke""#) { return .invoke }
    if value.isSpelled(#""ok""#) { return .ok }
    guard let kind = value.string.flatMap({ Operation.Kind(rawValue: $0.lowercased()) }) else {
      throw MalformedEntry(reason: "\"type\" must be invoke, ok, fail or info")
    }
    return kind
  }

  private func name(_ value: JSONText, at index: Int) throws(MalformedEntry) -> JSONText? {
    switch value.bytes[0] {
    case UInt8(ascii: "n"): return nil
    case UInt8(ascii: "\""): return value.bytes.count == 2 ? nil : value
    case UInt8(ascii: "-"), UInt8(ascii: "0")...UInt8(ascii: "9"): return value
    default:
      throw MalformedEntry(reason: "\"\(fields.key(index).lowercased())\" must be a string or a number")
    }
  }

  private static func bounded(_ value: JSONText) throws(MalformedEntry) -> JSONText {
    guard value.bytes.count <= 2 * RawJSON.nestingLimit || JSONText(prefixOf: value.bytes) != nil else {
      throw MalformedEntry(reason: "the value is nested more than \(RawJSON.nestingLimit) levels deep")
    }
    return value
  }

  private static func isTrue(_ value: JSONText) throws(MalformedEntry) -> Bool {
    switch value.name.lowercased() {
    case "true", "1": return true
    case "false", "0", "null", "": return false
    default: throw MalformedEntry(reason: "\"final\" must be true or false")
    }
  }
}

/// The fields of an `eddy_operation` line, in the parser's memory.
struct ParsedLine {
  var kind = Operation.Kind.invoke
  var function, process, node: JSONText?
  var value, key, time, error: JSONText?
  var isFinal = false
  var unknownFields: [String] = []

  var parsedError: OperationError? {
    error.map {
      (try? OperationError(parsing: $0.json)) ?? OperationError(name: "error", text: $0.json.description)
    }
  }
}

extension OperationLine {
  fileprivate init(_ parsed: ParsedLine) {
    self.init(
      kind: parsed.kind, function: parsed.function?.name, value: parsed.value?.json, key: parsed.key?.json,
      process: parsed.process?.name, node: parsed.node?.name, error: parsed.parsedError,
      isFinal: parsed.isFinal,
      unknownFields: parsed.unknownFields)
  }
}

extension JSONText {
  /// The content of a string, or the text of any other value.
  var name: String { string ?? String(decoding: bytes, as: UTF8.self) }
}

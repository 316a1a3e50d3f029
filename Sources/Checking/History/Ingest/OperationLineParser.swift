import EddyWire

/// Reads the fields of the lines of a history. It keeps its memory from one line to the next.
///
/// Field names count in any letter case, and an empty string counts as a missing field, because Go and C# write
/// structures that way.
final class OperationLineParser {
  /// False during a run, when Eddy itself numbers the entries and names the clients.
  private let readsFiles: Bool
  private let fields = ObjectFields()
  /// Short names of fields by their first bytes. Most lines have the same few.
  @exclusivity(unchecked) private var known: [(start: UInt64, field: OperationField?)] = []

  init(readsFiles: Bool) { self.readsFiles = readsFiles }

  /// Loads the text of an operation. Returns false unless it is exactly one JSON object.
  func load(_ bytes: UnsafeRawBufferPointer) -> Bool { fields.read(bytes) }

  func line(of json: RawJSON) throws(MalformedEntry) -> OperationLine {
    guard json.withUnsafeBytes(load) else {
      throw MalformedEntry(reason: "the value of \"eddy_operation\" must be a JSON object")
    }
    return OperationLine(try loadedLine())
  }

  /// The fields of the loaded text. They are valid until the next text is loaded.
  ///
  /// - Parameter limitsNesting: Whether to reject deeply nested values, which takes another pass over long ones.
  func loadedLine(limitsNesting: Bool = true) throws(MalformedEntry) -> ParsedLine {
    var line = ParsedLine()
    var type: JSONText?
    var exception: Int?
    var mayBeCall: Bool = false
    for index in 0..<fields.count {
      let value = JSONText(validated: fields.bytes(index))
      switch field(at: index) {
      case .type: type = value
      case .function: line.function = try name(value, at: index)
      case .value: line.value = limitsNesting ? try Self.bounded(value) : value
      case .key: line.key = value.isNull ? nil : try Self.bounded(value)
      case .process: line.process = try name(value, at: index)
      case .node: line.node = try name(value, at: index)
      case .time: line.time = value.isNull ? nil : value
      case .error: line.error = value.isNull || value.isSpelled("\"\"") ? nil : value
      case .final, .jepsenFinal: if try Self.isTrue(value) { line.isFinal = true }
      case .seeksBeginning where readsFiles: if value.isSpelled("true") { line.isFinal = true }
      case .index where readsFiles && !value.hasParts && !value.isString: line.index = value.integer
      case .client where readsFiles && (value.isString || value.isNull):
        line.client = try name(value, at: index)
      case .unseen where readsFiles, .pollTime where readsFiles: break
      case .exception where readsFiles: exception = index
      case .start where readsFiles, .end where readsFiles: mayBeCall = true
      case .call where readsFiles && self.index(of: .return) != nil: mayBeCall = true
      default: line.unknownFields.append(fields.key(index))
      }
    }
    if let exception, line.error == nil { line.unknownFields.append(fields.key(exception)) }
    if mayBeCall {
      try readCall(into: &line, type: type)
    } else {
      guard let type else { throw MalformedEntry(missingField: "type") }
      line.kind = try Self.kind(type)
    }
    // The writer may believe that this field pairs the lines.
    if line.process == nil, line.client.take() != nil { line.unknownFields.append("client") }
    return line
  }

  private func index(of field: OperationField) -> Int? {
    (0..<fields.count).first { self.field(at: $0) == field }
  }

  private func field(at index: Int) -> OperationField? {
    let start = fields.start(ofKey: index)
    for entry in known where entry.start == start { return entry.field }
    let field = OperationField(name: fields.key(index))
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

// MARK: - Calls

extension OperationLineParser {
  /// Reads the fields that only a line with `start` or `end` has.
  private func readCall(into line: inout ParsedLine, type: JSONText?) throws(MalformedEntry) {
    func take(_ field: OperationField) -> (value: JSONText, index: Int)? {
      guard let index = index(of: field) else { return nil }
      if !line.unknownFields.isEmpty {
        line.unknownFields.removeAll { [key = fields.key(index)] in $0 == key }
      }
      return (JSONText(validated: fields.bytes(index)), index)
    }
    func given(_ value: JSONText?) -> JSONText? {
      value.flatMap { $0.isNull || $0.isSpelled("\"\"") ? nil : $0 }
    }
    let isPorcupines: Bool = index(of: .start) == nil && index(of: .call) != nil
    line.start = given(take(isPorcupines ? .call : .start)?.value)
    line.end = given(take(isPorcupines ? .return : .end)?.value)
    if line.start == nil, line.end == nil, line.time == nil, index(of: .start) != nil {
      throw MalformedEntry(missingField: "start")
    }
    if ["false", "0"].contains(line.error?.name.lowercased()) { line.error = nil }
    if line.function == nil, let op = take(.op) { line.function = try name(op.value, at: op.index) }
    if line.process == nil, let client = take(.clientID) ?? take(.client) {
      line.process = try name(client.value, at: client.index)
      line.client = nil
    }
    // A line with a time may be an invocation or a completion, which has only a value.
    if line.start != nil, line.time == nil || line.value == nil {
      if let input = take(.input) { line.input = try Self.bounded(input.value) }
      if line.input == nil || line.value == nil, let output = take(.output) {
        line.output = try Self.bounded(output.value)
      }
    }
    let outcome: JSONText? = type ?? take(.status)?.value
    if let word = given(outcome) {
      line.kind = ["timeout", "unknown"].contains(word.name.lowercased()) ? .info : try Self.kind(word)
    } else if line.end == nil || line.error != nil {
      line.kind = .info
    } else if outcome == nil, line.unknownFields.isEmpty {
      line.kind = .ok
    } else {
      // Another field, such as "success", may say that the call failed.
      throw MalformedEntry(missingField: "type")
    }
  }
}

/// The fields of a line, in the parser's memory.
struct ParsedLine {
  var kind = Operation.Kind.invoke
  var function, process, node, client: JSONText?
  var index: Int?
  var value, key, time, error: JSONText?
  /// The fields of a ``CallRecord``.
  var start, end, input, output: JSONText?
  var isFinal = false
  var unknownFields: [String] = []

  /// False for a logger's line such as `{"type": "info", "message": "up"}`.
  var isOperation: Bool { function != nil || process != nil || value != nil || input != nil }

  var isOfNemesis: Bool { process?.isSpelled(#""nemesis""#) == true }

  var parsedError: OperationError? {
    error.map {
      (try? OperationError(parsing: $0.json)) ?? OperationError(name: "error", text: $0.json.description)
    }
  }
}

extension OperationLine {
  init(_ parsed: ParsedLine) {
    self.init(
      kind: parsed.kind, function: parsed.function?.name, value: parsed.value?.json, key: parsed.key?.json,
      process: parsed.process?.name, node: parsed.node?.name, client: parsed.client?.name,
      error: parsed.parsedError, isFinal: parsed.isFinal, unknownFields: parsed.unknownFields)
  }
}

extension JSONText {
  /// The content of a string, or the text of any other value.
  var name: String {
    guard let plain = isString ? plainContent : bytes else {
      return string ?? String(decoding: bytes, as: UTF8.self)
    }
    return String(decoding: plain, as: UTF8.self)
  }
}

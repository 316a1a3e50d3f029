import EddyWire

/// Reads the fields of the lines of a history. It keeps its memory from one line to the next.
///
/// Field names count in any letter case, and an empty string counts as a missing field, because Go and C# write
/// structures that way.
final class OperationLineParser {
  /// False during a run, when Eddy itself numbers the entries and names the clients.
  private let readsFiles: Bool
  private let fields = ObjectFields()
  /// The fields of Porcupine's `Input` and `Output`.
  private let inputFields = ObjectFields(), outputFields = ObjectFields()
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
      try readCall(into: &line)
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

  private static func kind(_ value: JSONText, of name: String = "type") throws(MalformedEntry)
    -> Operation.Kind
  {
    if value.isSpelled(#""invoke""#) { return .invoke }
    if value.isSpelled(#""ok""#) { return .ok }
    guard let kind = value.string.flatMap({ Operation.Kind(rawValue: $0.lowercased()) }) else {
      throw MalformedEntry(reason: "\"\(name)\" must be invoke, ok, fail or info")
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
  private func readCall(into line: inout ParsedLine) throws(MalformedEntry) {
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
    if line.end?.name == "-1", line.start?.name.hasPrefix("-") == false { line.end = nil }
    try rejectDifferentUnits()
    if let error = line.error?.name,
      error == "0" || error.lowercased() == "false" || MissingValue.matches(error)
    {
      line.error = nil
    }
    if line.function == nil, let op = take(.op) ?? take(.method) {
      line.function = try name(op.value, at: op.index)
      line.isNamedByMethod = field(at: op.index) == .method
    }
    func takeWorker() -> (value: JSONText, index: Int)? {
      guard let first = index(of: .worker).map({ fields.bytes($0)[0] }) else { return nil }
      return "{[tf".utf8.contains(first) ? nil : take(.worker)
    }
    if line.process == nil, let client = take(.clientID) ?? take(.client) ?? takeWorker() {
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
    if line.function == nil, line.value == nil { try readStructures(into: &line) }
    let outcome = take(.type) ?? take(.status) ?? take(.success)
    if let outcome, Self.findsNothing(line, outcome.value) {
      line.kind = .ok
    } else if let outcome, let word = given(outcome.value) {
      line.kind = try kind(ofCall: word, at: outcome.index)
      // A "result" may itself be the outcome, or describe it, as "not found" does.
      if line.start != nil, line.output == nil, let index = index(of: .result),
        case let result = JSONText(validated: fields.bytes(index)), !result.isString,
        given(line.value) == nil || CallRecord.hasSucceeded(line, returning: result) != nil
      {
        _ = take(.result)
        line.output = try Self.bounded(result)
      }
    } else if line.end == nil || line.error != nil {
      (line.kind, line.lacksOutcome) = (.info, line.error == nil)
    } else {
      guard outcome == nil else { throw MalformedEntry(missingField: "type") }
      try rejectOutcome(among: line.unknownFields)
      line.kind = .ok
    }
  }

  /// Whether a read has the outcome `not_found`, and so has succeeded in returning null.
  private static func findsNothing(_ line: ParsedLine, _ outcome: JSONText) -> Bool {
    outcome.bytes.count > 8 && outcome.name.lowercased().filter(\.isLetter) == "notfound"
      && ["read", "get"].contains(line.function?.name.lowercased()) && line.value?.isNull != false
      && line.output?.isNull != false
  }

  private func kind(ofCall word: JSONText, at index: Int) throws(MalformedEntry) -> Operation.Kind {
    let name: String = word.name.lowercased()
    guard field(at: index) == .success else {
      if name == "success" || name == "succeeded" { return .ok }
      return name == "timeout" || name == "unknown" ? .info : try Self.kind(word, of: fields.key(index))
    }
    if name == "true" || name == "1" { return .ok }
    // A call without success may have timed out.
    if name == "false" || name == "0" { return .info }
    throw MalformedEntry(reason: "\"\(fields.key(index))\" must be true or false")
  }

  private func rejectOutcome(among unknown: [String]) throws(MalformedEntry) {
    for index in 0..<fields.count where !unknown.isEmpty {
      let (name, value) = (fields.key(index), JSONText(validated: fields.bytes(index)))
      guard unknown.contains(name), OperationField.mayBeOutcome(name: name, value: value.name) else {
        continue
      }
      throw MalformedEntry(
        reason: "the field \"\(name)\" may say that the call failed. Add a \"type\" with ok, fail or info")
    }
  }

  private func rejectDifferentUnits() throws(MalformedEntry) {
    guard let start = index(of: .start).map(fields.key), let unit = OperationField.unit(in: start),
      let end = index(of: .end).map(fields.key), OperationField.unit(in: end) ?? unit != unit
    else { return }
    throw MalformedEntry(
      reason: "\"\(start)\" and \"\(end)\" have different units. Write both in the same unit")
  }

  /// Reads Porcupine's `"Input": {"op": …, "key": …, "value": …}` and `"Output": {"value": …}`.
  private func readStructures(into line: inout ParsedLine) throws(MalformedEntry) {
    func parts(of object: ObjectFields, _ known: [OperationField]) throws(MalformedEntry) -> [OperationField:
      JSONText]
    {
      var parts: [OperationField: JSONText] = [:]
      for index in 0..<object.count {
        guard let field = OperationField(name: object.key(index)), known.contains(field) else {
          throw MalformedEntry(
            reason:
              "Eddy does not read the field \"\(object.key(index))\". Use \"f\", \"key\", \"input\" and \"output\""
          )
        }
        let value = JSONText(validated: object.bytes(index))
        if !value.isNull, !value.isSpelled("\"\"") { parts[field] = value }
      }
      return parts
    }
    guard let input = line.input, inputFields.read(input.bytes) else { return }
    let asked = try parts(of: inputFields, [.op, .function, .key, .value])
    (line.function, line.key) = (asked[.op] ?? asked[.function], asked[.key] ?? line.key)
    line.input = CallRecord.onlyReturns(line) ? nil : asked[.value]
    if let output = line.output, outputFields.read(output.bytes) {
      line.output = try parts(of: outputFields, [.value])[.value]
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
  /// Whether a call is of the kind `info` only because it has neither an outcome nor an end.
  var lacksOutcome = false
  var isNamedByMethod: Bool = false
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

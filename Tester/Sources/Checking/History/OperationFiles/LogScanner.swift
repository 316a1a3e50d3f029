import EddyWire

/// Finds the operations and assertions in a line of a log.
///
/// An operation may follow a prefix, as `docker compose logs` and most loggers write it. It may also be inside a string or
/// an object of a JSON log, such as Docker's. A line that only resembles an operation is reported, never ignored.
final class LogScanner {
  enum Finding {
    /// The whole line is the operation that ``LogScanner/parser`` has loaded.
    case loadedOperation
    /// The whole line is an operation without the key `eddy_operation`.
    case bareOperation(ParsedLine)
    /// - Parameters:
    ///   - isWrapped: Whether the operation has the key `eddy_operation`.
    ///   - beside: The other fields next to that key.
    case operation(RawJSON, isWrapped: Bool, beside: [String])
    case request(LoggedRequest)
    case unusable(reason: String)
    /// A JSON object for ``ObservationLines``.
    case event([UInt8], isOfSDK: Bool)
    /// A part of a long line, which the container runtime continues in the next line.
    case part
  }

  /// What the last line held; empty if it was other text.
  @exclusivity(unchecked) private(set) var findings: [Finding] = []
  /// The container that the last line's prefix names.
  @exclusivity(unchecked) private(set) var container: String?
  /// Whether the last line ends within a JSON object.
  @exclusivity(unchecked) private(set) var isUnfinished = false

  let parser = OperationLineParser(readsFiles: true)
  /// Whether the file has had an invocation without the key `eddy_operation`.
  private var hasBareInvocations = false
  /// By stream, such as `stdout`: the beginning of a line that Docker has split.
  private(set) var parts: [String: [UInt8]] = [:]
  /// The prefixes that have named a container, up to their bars.
  @exclusivity(unchecked) private var containers: [(start: [UInt8], name: String?)] = []

  private static let containerLimit: Int = 32
  private static let incomplete: String = "the operation is not a complete JSON object on one line"
  static let namesOfLoggers: [String] = ["level", "msg", "message"]
  private static let opening: StaticString = #"{"eddy_operation":"#
  /// The maximum depth of logs within logs, and the maximum number of braces that may turn out not to begin JSON.
  private static let depthLimit = 4, failureLimit = 16

  func scan(_ line: UnsafeRawBufferPointer) {
    findings.removeAll(keepingCapacity: true)
    container = nil
    isUnfinished = false
    guard line.first != UInt8(ascii: "{"), let (stream, text, isPart) = PlainLogText.criRecord(line),
      isPart || parts[stream] != nil
    else { return scan(line, depth: 0) }
    join(text, to: stream, isPart: isPart, depth: 0)
  }

  private func scan(_ line: UnsafeRawBufferPointer, depth: Int) {
    guard let brace = line.firstIndex(ofByte: UInt8(ascii: "{")) else { return inspect(text: line) }
    let prefix = UnsafeRawBufferPointer(rebasing: line[..<brace])
    if brace > 0, container == nil { container = container(inPrefix: prefix) }
    // Nearly every line is one operation, after a prefix without quotes or after nothing.
    if brace == 0 || prefix.firstIndex(ofByte: UInt8(ascii: "\"")) == nil,
      let operation = Self.operation(in: UnsafeRawBufferPointer(rebasing: line[brace...])),
      parser.load(operation)
    {
      guard depth > 0 else { return findings.append(.loadedOperation) }
      let json = JSONText(
        validated: UnsafeRawBufferPointer(rebasing: operation.drop { $0 <= UInt8(ascii: " ") })
      ).json
      return findings.append(.operation(json, isWrapped: true, beside: []))
    }
    let isObject: Bool = depth == 0 && prefix.allSatisfy { $0 <= UInt8(ascii: " ") }
    if isObject, parser.load(line), let fields = try? parser.loadedLine(),
      fields.function != nil || hasBareInvocations && fields.process != nil
        || fields.start != nil && fields.end != nil && fields.value?.isTransaction(orEmpty: false) == true,
      !fields.unknownFields.contains(where: { Self.isWrapper($0) || $0.hasPrefix("antithesis_") }),
      fields.start == nil || !fields.unknownFields.contains(where: Self.namesOfLoggers.contains),
      !fields.isNamedByMethod || fields.value != nil
    {
      hasBareInvocations = true
      return findings.append(.bareOperation(fields))
    }
    // Bytes that are not UTF-8 become U+FFFD: an operation on binary data is an operation all the same.
    var text = String(decoding: line, as: UTF8.self)
    text.withUTF8 { search(UnsafeRawBufferPointer($0), depth: depth) }
    guard isObject, isUnfinished, findings.isEmpty else { return }
    let starts: [String] = hasBareInvocations ? [#"{""#] : [#"{"process""#, #"{"index""#, #"{"f""#]
    if starts.contains(where: { line[brace...].starts(with: $0.utf8) }) {
      findings.append(.unusable(reason: Self.incomplete))
    }
  }

  private func container(inPrefix prefix: UnsafeRawBufferPointer) -> String? {
    guard let bar = prefix.firstIndex(ofByte: UInt8(ascii: "|")) else {
      return PlainLogText.container(inPrefix: prefix)
    }
    let start = UnsafeRawBufferPointer(rebasing: prefix[...bar])
    if let known = containers.first(where: {
      $0.start.withUnsafeBytes(start.commonPrefixCount) == start.count
    }) {
      return known.name
    }
    let name: String? = PlainLogText.container(inPrefix: prefix)
    if name != nil, containers.count < Self.containerLimit { containers.append((Array(start), name)) }
    return name
  }

  /// The value of a text of the form `{"eddy_operation": …}`.
  private static func operation(in text: UnsafeRawBufferPointer) -> UnsafeRawBufferPointer? {
    let opening = UnsafeRawBufferPointer(start: opening.utf8Start, count: opening.utf8CodeUnitCount)
    guard text.commonPrefixCount(with: opening) == opening.count,
      let end = text.lastIndex(where: { $0 > UInt8(ascii: " ") }), text[end] == UInt8(ascii: "}")
    else { return nil }
    return UnsafeRawBufferPointer(rebasing: text[opening.count..<end])
  }

  /// Looks at each JSON object and quoted string of a line, and then at the text around them.
  private func search(_ line: UnsafeRawBufferPointer, depth: Int) {
    let count = findings.count
    var outside: [UInt8] = []
    var (index, failures) = (0, 0)
    while index < line.count {
      let rest = UnsafeRawBufferPointer(rebasing: line[index...])
      // logfmt puts a message in quotes, as in msg="{\"eddy_operation\": …}".
      let isMessage = rest[0] == UInt8(ascii: "\"") && outside.last == UInt8(ascii: "=")
      if rest[0] == UInt8(ascii: "{") || isMessage, failures < Self.failureLimit {
        if let value = JSONText(prefixOf: rest) {
          visit(value.json, depth: depth, isInObject: false)
          index += value.bytes.count
          continue
        }
        failures += 1
        if depth == 0, !isMessage { isUnfinished = true }
      }
      outside.append(rest[0])
      index += 1
    }
    guard failures > 0 || findings.count == count || outside.contains(UInt8(ascii: "\"")) else { return }
    let found = findings.count
    outside.withUnsafeBytes { inspect(text: $0, in: line) }
    // What is left of a damaged operation is no operation.
    if failures > 0, findings.count > found { findings.removeSubrange(count..<found) }
  }

  /// Reports text that is not JSON, if it resembles an operation or an assertion.
  private func inspect(text: UnsafeRawBufferPointer, in line: UnsafeRawBufferPointer? = nil) {
    if PlainLogText.resemblesOperation(text) {
      findings.append(.unusable(reason: Self.incomplete))
    } else if text.firstIndex(ofByte: UInt8(ascii: "\"")) != nil, text.contains("antithesis_assert") {
      // The reader of assertions repairs what SDKs write, and reports the rest.
      findings.append(.event(Array((line ?? text).drop { $0 != UInt8(ascii: "{") }), isOfSDK: true))
    }
  }
}

// MARK: - JSON values

extension LogScanner {
  private func visit(_ value: RawJSON, depth: Int, isInObject: Bool) {
    guard depth < Self.depthLimit else { return value.withUnsafeBytes { inspect(text: $0) } }
    if var text = value.string { return text.withUTF8 { scan(UnsafeRawBufferPointer($0), depth: depth + 1) } }
    guard let fields = value.objectMembers else {
      for element in value.arrayElements ?? [] { visit(element, depth: depth + 1, isInObject: isInObject) }
      return
    }
    let isOfSDK = fields.contains { $0.name.hasPrefix("antithesis_") }
    if isOfSDK { findings.append(.event(Array(value.bytes), isOfSDK: true)) }
    if fields.contains(where: { Self.isWrapper($0.name) }) {
      let others = fields.map(\.name).filter { !Self.isWrapper($0) && !$0.hasPrefix("antithesis_") }
      for field in fields where Self.isWrapper(field.name) { add(field.value, beside: others) }
    } else if !isInObject, let request = LoggedRequest(value, fields) {
      // A server may log an operation within its line on a request.
      if request.hasValue || !visitParts(of: fields, depth: depth) { findings.append(.request(request)) }
    } else if isBareOperation(fields, isInObject: isInObject) {
      addBareOperation(value, isInObject: isInObject)
    } else if !isOfSDK, !joinDockerLine(fields, depth: depth) {
      // An SDK writes a custom event as an object with one field.
      if !visitParts(of: fields, depth: depth), depth == 0, fields.count == 1 {
        findings.append(.event(Array(value.bytes), isOfSDK: false))
      }
    }
  }

  /// Returns whether the fields hold anything.
  private func visitParts(of fields: [(name: String, value: RawJSON)], depth: Int) -> Bool {
    let count: Int = findings.count
    for field in fields where field.value.hasParts || field.value.bytes.contains(UInt8(ascii: ":")) {
      visit(field.value, depth: depth + 1, isInObject: true)
    }
    return findings.count > count
  }

  /// Go and C# write the key as `EddyOperation` unless they are told otherwise.
  private static func isWrapper(_ name: String) -> Bool {
    name == ObservationLines.operation
      || name.utf8.count >= 13 && name.lowercased().filter(\.isLetter) == "eddyoperation"
  }

  private func isBareOperation(_ fields: [(name: String, value: RawJSON)], isInObject: Bool) -> Bool {
    let type = fields.first { $0.name.lowercased() == "type" }?.value.string?.lowercased()
    let names = fields.map { $0.name.lowercased() }
    if !isInObject, case let known = names.map({ OperationField(name: $0) }),
      OperationField.describeCall(known)
    {
      // A server may log the start and the end of its own work.
      return known.contains { [.key, .value, .input, .output].contains($0) }
        || known.contains(.function) && type != nil || !Self.namesOfLoggers.contains(where: names.contains)
    }
    guard let kind = type.flatMap(Operation.Kind.init) else {
      // The parser reports the wrong or missing type. Loggers use "f" for a file or a function.
      let signs: [String] = hasBareInvocations ? ["process", "type", "key", "value"] : ["process"]
      return !isInObject && names.contains("f") && signs.contains(where: names.contains)
        && !Self.namesOfLoggers.contains(where: names.contains)
    }
    if names.contains("f") { return true }
    guard !isInObject else { return false }
    // Loggers write {"type": "info", "message": …}.
    let hasOwnField: Bool = names.contains("value") || names.contains("process")
    if kind == .invoke { return hasOwnField }
    // If the lines are not in order, a completion may be the first.
    guard hasBareInvocations else {
      return hasOwnField && !Self.namesOfLoggers.contains(where: names.contains)
    }
    return kind != .info || names.contains("process") || names.count == 1
  }

  private func addBareOperation(_ value: RawJSON, isInObject: Bool) {
    guard !isInObject else {
      return findings.append(.unusable(reason: "the operation's key must be \"eddy_operation\""))
    }
    hasBareInvocations = true
    findings.append(.operation(value, isWrapped: false, beside: []))
  }

  /// Reads a line of Docker's `json-file` log. Returns false for other objects.
  ///
  /// Docker splits lines after 16 KiB, and only the last part ends with a line feed.
  private func joinDockerLine(_ fields: [(name: String, value: RawJSON)], depth: Int) -> Bool {
    guard let log = fields.first(where: { $0.name == "log" })?.value.string,
      let stream = fields.first(where: { $0.name == "stream" })?.value.string
    else { return false }
    let isUnfinished =
      log.utf8.last != UInt8(ascii: "}") && (parts[stream] != nil || log.utf8.contains(UInt8(ascii: "{")))
    let isPart = log.utf8.last != UInt8(ascii: "\n") && (isUnfinished || log.utf8.count >= 16_000)
    join(log.utf8, to: stream, isPart: isPart, depth: depth)
    return true
  }

  /// Keeps a part of a line that the container runtime has split, or scans the whole line after its last part.
  private func join(_ text: some Sequence<UInt8>, to stream: String, isPart: Bool, depth: Int) {
    if isPart, parts[stream]?.count ?? 0 < OperationFiles.lengthLimit {
      parts[stream, default: []] += text
      findings.append(.part)
    } else {
      let line = (parts.removeValue(forKey: stream) ?? []) + text
      line.withUnsafeBytes { scan($0, depth: depth + 1) }
    }
  }

  /// - Parameter others: The fields next to `eddy_operation`.
  private func add(_ value: RawJSON, beside others: [String]) {
    // Some loggers encode a field's value as a string.
    let object = value.string.flatMap { try? RawJSON(parsing: $0) } ?? value
    findings.append(.operation(object, isWrapped: true, beside: others))
  }
}

extension UnsafeRawBufferPointer {
  /// The standard library's generic search takes microseconds for a line.
  fileprivate func contains(_ word: StaticString) -> Bool {
    let bytes = UnsafeRawBufferPointer(start: word.utf8Start, count: word.utf8CodeUnitCount)
    return indices.contains {
      self[$0] == bytes[0]
        && UnsafeRawBufferPointer(rebasing: self[$0...]).commonPrefixCount(with: bytes) == bytes.count
    }
  }
}

import EddyWire

/// A line with `start` and `end`, which stands for an invocation and its completion.
///
/// It is valid as long as its ``ParsedLine``.
struct CallRecord {
  private var line: ParsedLine
  private let start: Timestamp
  /// Nil if the call never returned.
  private let end: Timestamp?
  /// The value of the invocation.
  private let argument: RawJSON?

  init(_ line: ParsedLine) throws(MalformedEntry) {
    guard let first = line.start else { throw MalformedEntry(missingField: "start") }
    self.line = line
    start = try Timestamp(first, of: "start")
    var end: Timestamp?
    if let last = line.end { end = try Timestamp(last, of: "end") }
    // Porcupine's users write the largest integer for a call that never returned.
    if end?.whole == .max { end = nil }
    if end?.precedes(start) == true {
      guard line.kind == .info else {
        throw MalformedEntry(reason: "\"end\" is before \"start\". If the call never returned, omit \"end\"")
      }
      end = nil
    }
    self.end = end
    if let given = line.input ?? (line.output == nil ? nil : line.value) {
      argument = given.json
    } else {
      argument = try Self.argument(in: line)
    }
    guard line.function != nil || argument?.withText({ $0.isTransaction(orEmpty: true) }) == true else {
      throw MalformedEntry(missingField: "f")
    }
    if let output = line.output, let hasSucceeded = Self.hasSucceeded(line, returning: output) {
      self.line.output = nil
      if !hasSucceeded, line.kind == .ok, end != nil { self.line.kind = .fail }
    }
  }

  /// Whether the call is said to have succeeded, but at no time, so that its outcome counts as unknown.
  var lacksEnd: Bool { end == nil && (line.kind == .ok || line.lacksOutcome && hasRead) }

  /// Whether the record holds something that a read or a transaction has returned.
  private var hasRead: Bool {
    guard let result = line.output?.isNull == false ? line.output : line.value, !result.isNull else {
      return false
    }
    guard Self.onlyReturns(line) else { return result.isArray && result.json != argument }
    return line.key != nil || result.pair?.second.isNull != true
  }

  /// Whether the call returns something that a checker would compare.
  var hasResult: Bool {
    Self.onlyReturns(line) || line.output?.isNull == false || line.value?.json != argument
  }

  func append(to table: inout LineTable, by writer: LineTable.Writer, _ place: HistorySource.Place) {
    var (invocation, completion) = (line, line)
    (invocation.kind, invocation.error, invocation.value) = (.invoke, nil, nil)
    if lacksEnd { completion.kind = .info }
    // A write's `output` of null does not replace its argument.
    let hasOutput: Bool =
      line.output?.isNull == false || Self.onlyReturns(line) || line.function?.name == "echo"
    completion.value = completion.kind == .ok ? (hasOutput ? line.output : nil) ?? line.value : nil
    // The reason for a failure says what the system held at some time before the end.
    if line.kind == .fail, end == nil { completion.error = nil }
    if let argument {
      argument.withText {
        invocation.value = $0
        table.append(invocation, at: start, by: writer, place, isCall: true)
      }
    } else {
      table.append(invocation, at: start, by: writer, place, isCall: true)
    }
    table.append(completion, at: end ?? start, by: writer, place, isCall: true)
  }
}

// MARK: - The argument within a value

extension CallRecord {
  /// Whether a call that may be rejected has taken effect; nil unless it says so with `true` or `false`.
  static func hasSucceeded(_ line: ParsedLine, returning output: JSONText) -> Bool? {
    guard output.isSpelled("true") || output.isSpelled("false"),
      ["cas", "acquire", "lock", "release", "unlock", "renew"].contains(line.function?.name.lowercased())
    else { return nil }
    return output.isSpelled("true")
  }

  static func onlyReturns(_ line: ParsedLine) -> Bool {
    ["read", "get", "dequeue", "drain", "generate"].contains(line.function?.name.lowercased())
  }

  /// What the invocation has of a `value` that holds both the argument and the result.
  private static func argument(in line: ParsedLine) throws(MalformedEntry) -> RawJSON? {
    guard let value = line.value else { return nil }
    let function: String? = line.function?.name.lowercased()
    let hasSteps: Bool =
      ["txn", "transaction", "send", "poll"].contains(function)
      || line.key == nil && function.map(OperationLine.isNameOfTransactions) ?? true
        && value.isTransaction(orEmpty: false)
    if hasSteps, let steps = value.json.arrayElements { return RawJSON(encoding: steps.map(request)) }
    guard line.kind == .ok else { return value.json }
    switch function {
    case "read", "get":
      // Only the checker knows whether this is a key with its value.
      return line.key == nil && (value.pair != nil || value.hasParts && !value.isArray) ? value.json : nil
    case "echo":
      throw MalformedEntry(reason: "one \"value\" cannot show a changed echo. Use \"input\" and \"output\"")
    case "acquire", "lock":
      guard value.integer != nil else { return value.json }
      guard line.key == nil else { return nil }
      throw MalformedEntry(
        reason: "the number may be a lock or a token. Use \"input\" for a lock and \"output\" for a token")
    default: return onlyReturns(line) ? nil : value.json
    }
  }

  /// A step of a transaction or of a Kafka operation, without its result.
  private static func request(_ step: RawJSON) -> RawJSON {
    guard var parts = step.arrayElements, let name = parts.first?.string else { return step }
    switch (name, parts.count) {
    case ("r", 3): parts[2] = .null
    case ("poll", 2): parts.removeLast()
    case ("send", 3): if let record = parts[2].arrayElements, record.count == 2 { parts[2] = record[1] }
    default: return step
    }
    return RawJSON(encoding: parts)
  }
}

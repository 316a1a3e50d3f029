import EddyTiming
import EddyWire

/// A line of a history, in any format. It owns the rules for keys, inherited fields and misplaced fields.
struct OperationLine: Sendable {
  var kind = Operation.Kind.invoke
  var function: String?
  var value: RawJSON?
  var key: RawJSON?
  /// The text of the number or the string that names the client.
  var process: String?
  var node: String?
  var client: String?
  var error: OperationError?
  var isFinal = false
  /// The names of the fields that Eddy does not know.
  var unknownFields: [String] = []

  /// The entry of a line that completes no other, with process 0.
  ///
  /// A line is a transaction if its value is one, and its function is missing or only says what the transaction does.
  func entry(at time: Instant) throws(MalformedEntry) -> Operation {
    let value: RawJSON? = key.map { .keyed(self.value, by: $0, function: function ?? "") } ?? self.value
    let isTransaction: Bool =
      function.map(Self.isNameOfTransactions) ?? true
      && value?.withText({ $0.isTransaction(orEmpty: function == nil) }) == true
    guard let name = isTransaction ? "txn" : function else { throw MalformedEntry(missingField: "f") }
    return Operation(
      time: time, process: .client(0), kind: kind, function: name, value: value,
      error: kind == .invoke ? nil : error, isFinal: isFinal, node: node, client: client)
  }

  /// The entry of a completion, which inherits the fields that it lacks.
  ///
  /// - Parameter asked: The invocation's line. It is needed only if it has a key.
  func entry(at time: Instant, completing invocation: consuming Operation, asked: OperationLine?) -> Operation
  {
    var entry: Operation = invocation
    (entry.time, entry.kind, entry.error) = (time, kind, error)
    if let node { entry.node = node }
    if isFinal { entry.isFinal = true }
    if let key = key ?? asked?.key {
      let argument: RawJSON? = if let asked { asked.value } else { entry.value }
      entry.value = .keyed(value ?? argument, by: key, function: entry.function)
    } else if let value {
      entry.value = value
    }
    return entry
  }

  /// The entry of a line of the nemesis.
  func nemesisEntry(at time: Instant) throws(MalformedEntry) -> Operation {
    guard let function else { throw MalformedEntry(missingField: "f") }
    return Operation(
      time: time, process: .nemesis, kind: kind, function: function, value: value, error: error,
      isFinal: isFinal, node: node, client: client)
  }

  /// Whether some tests give this name to transactions, by what they do.
  static func isNameOfTransactions(_ function: String) -> Bool {
    switch function {
    case "read", "write", "read-write", "read-only", "write-only", "update": true
    default: false
    }
  }

  func rejectMisplacedField(for function: String) throws(MalformedEntry) {
    guard let name = misplacedField(for: function) else { return }
    throw MalformedEntry(
      reason: "the checkers do not read the field \"\(name)\". Put its content into the field \"value\"")
  }

  /// An unknown field that probably holds the result of this completion, or a part of a lock's value; nil if there is none.
  ///
  /// Without that field, the checker would see a read of nothing, or a lock without its name or token.
  func misplacedField(for function: String) -> String? {
    guard !unknownFields.isEmpty else { return nil }
    switch function.lowercased() {
    case "acquire", "lock", "release", "unlock", "renew":
      return unknownFields.first { name in
        ["lock", "owner", "token", "fenc", "ttl"].contains { name.lowercased().hasPrefix($0) }
      }
    case "read", "get", "dequeue", "drain", "poll", "generate", "txn", "transaction", "echo":
      let results = ["result", "results", "ret", "return", "returned", "output", "response", "val", "values"]
      return kind == .ok && value == nil ? unknownFields.first { results.contains($0.lowercased()) } : nil
    default: return nil
    }
  }

  /// Whether this completion names nothing that contradicts an invocation.
  func mayComplete(_ invocation: OperationLine) -> Bool {
    if let function, let invoked = invocation.function, function != invoked { return false }
    guard let key, let invoked = invocation.key else { return true }
    return key.means(invoked)
  }
}

extension RawJSON {
  /// The value of an entry that has its key beside its value: `[key, value]`. A value that has the key already stays.
  static func keyed(_ value: RawJSON?, by key: RawJSON, function: String) -> RawJSON {
    if let value, let parts = value.arrayElements, parts.count == 2, parts[0].means(key),
      function != "cas" || parts[1].arrayElements != nil
    {
      return value
    }
    return RawJSON(encoding: [key, value ?? .null])
  }
}

extension JSONText {
  /// Whether the value is a list of reads and writes, of registers or of lists.
  func isTransaction(orEmpty: Bool) -> Bool {
    guard isArray else { return false }
    var rest = bytes.dropFirst().drop { $0 <= UInt8(ascii: " ") }
    guard rest.popFirst() == UInt8(ascii: "[") else { return orEmpty && rest.isEmpty }
    rest = rest.drop { $0 <= UInt8(ascii: " ") }
    return rest.starts(with: #""r""#.utf8) || rest.starts(with: #""w""#.utf8)
      || rest.starts(with: #""append""#.utf8)
  }
}

import EddyWire

/// The value of an `eddy_operation` line.
struct OperationLine: Sendable {
  var kind = Operation.Kind.invoke
  var function: String?
  var value: RawJSON?
  var key: RawJSON?
  /// The text of the number or the string that names the client.
  var process: String?
  var node: String?
  var error: OperationError?
  var isFinal = false
  /// The names of the fields that Eddy does not know.
  var unknownFields: [String] = []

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

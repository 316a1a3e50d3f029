import EddyWire

/// A JSON object with a start, whose call only `method` names.
struct LoggedRequest {
  private static let namesOfURLs: [String] = ["path", "url", "uri"]

  let json: RawJSON
  let names: [String]
  let hasValue: Bool
  let isOfLogger: Bool
  /// Whether it is a whole operation without a value: a delete, a read that found nothing, or a call with a `result`.
  let isComplete: Bool
  /// False for a read that has succeeded with an unknown result, and for a line with unknown fields that names no key.
  let mayMatter: Bool

  /// Nil for other objects.
  init?(_ json: RawJSON, _ fields: [(name: String, value: RawJSON)]) {
    let known: [OperationField?] = fields.map { OperationField(name: $0.name) }
    guard OperationField.describeRequest(known) else { return nil }
    func words(of some: OperationField...) -> [String] {
      zip(known, fields).filter { $0.0.map(some.contains) == true && $0.1.value.description != "null" }.map {
        $0.1.value.description.lowercased().filter { $0.isLetter || $0.isNumber }
      }
    }
    (self.json, names) = (json, fields.map(\.name))
    hasValue = known.contains { [.value, .input, .output].contains($0) }
    isOfLogger = names.contains { LogScanner.namesOfLoggers.contains($0.lowercased()) }
    let hasKey: Bool = known.contains(.key)
    let hasURL: Bool = names.contains { Self.namesOfURLs.contains($0.lowercased()) }
    let needsNoValue: Bool = words(of: .method, .status, .type).contains {
      $0 == "delete" || $0 == "notfound"
    }
    // The operations on a single register have no key, but a URL may name anything.
    isComplete = (needsNoValue || known.contains(.result)) && (hasKey || !hasURL)
    let successes: [String] = ["ok", "success", "200"]
    // Only a logger's `result` is taken for a status.
    let isPlainRead: Bool =
      words(of: .method).allSatisfy(["get", "head", "options"].contains)
      && words(of: .status, .type, .result).allSatisfy(successes.contains)
      && words(of: .error).allSatisfy(\.isEmpty)
      && (isOfLogger || !known.contains(.result))
    mayMatter = !isPlainRead && (hasKey || !known.contains(nil))
  }
}

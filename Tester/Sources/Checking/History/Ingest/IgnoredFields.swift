/// The fields of operations that Eddy does not know, for a warning.
struct IgnoredFields: Sendable {
  private static let limit = 8

  private(set) var names: [String] = []
  private var firstPlace = ""

  /// - Parameter place: Where the line is, such as `ops.jsonl:7`.
  mutating func add(_ fields: [String], at place: @autoclosure () -> String) {
    for name in fields where names.count <= Self.limit && !names.contains(name) {
      if names.isEmpty { firstPlace = place() }
      names.append(name)
    }
  }

  /// A sentence without its full stop; nil if no field was ignored.
  var warning: String? {
    guard !names.isEmpty else { return nil }
    let list =
      names.prefix(Self.limit).map { "\"\($0.excerpt(limit: 40))\"" }
      + (names.count > Self.limit ? ["others"] : [])
    return
      "ignored unknown field\(names.count == 1 ? "" : "s") of operations: \(list.enumerated(limit: .max)) (first at \(firstPlace))"
  }
}

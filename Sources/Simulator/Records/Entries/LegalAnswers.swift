/// The failures that follow from the data, and that correct nodes give too: there is no such key, it has another value,
/// or a transaction conflicts with another.
///
/// It is a class so that asking it about each operation does not copy the history.
package final class LegalAnswers: Sendable {
  /// The names of the errors, by function.
  private static let errors: [String: Set<String>] = [
    "read": ["key-does-not-exist"],
    "cas": ["key-does-not-exist", "precondition-failed"],
    "txn": ["txn-conflict"],
  ]

  /// The functions of Eddy's own workloads.
  private static let known: Set = [
    "add", "assign", "commit-offsets", "list-offsets", "broadcast", "cas", "echo", "generate", "poll", "read",
    "send",
    "subscribe", "txn",
    "write",
  ]

  /// Whether an error answers a function of another workload. Only that workload's checker knows if it is the right answer.
  package static func isAnswer(_ error: OperationError, toOwn function: String) -> Bool {
    ["key-does-not-exist", "key-already-exists", "precondition-failed"].contains(error.name)
      && !known.contains(function)
  }

  private let history: History
  /// Whether the operations are those of registers, whose reads may find no key.
  private let hasRegisters: Bool

  /// - Complexity: O(length of the history).
  package init(_ history: History) {
    self.history = history
    hasRegisters = history.clientFunctions.isSubset(of: ["read", "write", "cas"])
  }

  /// Whether the entry with this index is such a failure. O(1).
  package func contains(_ entry: Int) -> Bool {
    let outline = history.outline(of: entry)
    guard outline.kind == .fail, let error = history.error(of: entry) else { return false }
    let function = history.entryLabels[outline.label].function
    return Self.isAnswer(error, toOwn: function)
      || Self.errors[function]?.contains(error.name) == true && (hasRegisters || function == "txn")
  }
}

package import EddyHistory

/// The functions that a checker understands, with the aliases that people use for them. Letter case is ignored.
package struct FunctionNames: Sendable {
  /// Each accepted name, with the function that it stands for.
  private let table: [(name: String, function: String)]

  package init(_ functions: String..., aliases: KeyValuePairs<String, String> = [:]) {
    table = functions.map { ($0, $0) } + aliases.map { ($0.key, $0.value) }
  }

  package var all: [String] { table.map(\.name) }

  /// The function that a name stands for; nil if the checker does not understand the name.
  package func function(named name: String) -> String? {
    let lowercased = name.lowercased()
    return table.first { $0.name == lowercased }?.function
  }

  /// By label of a history: the function that its name stands for.
  package func functions(ofLabelsIn history: History) -> [String?] {
    // A history can have a million labels, but it has few names.
    var known: [String: String?] = [:]
    return history.entryLabels.map { label in
      if let function = known[label.function] { return function }
      let function = function(named: label.function)
      known[label.function] = function
      return function
    }
  }
}

extension FunctionNames {
  package static let register = FunctionNames(
    "read", "write", "cas",
    aliases: ["get": "read", "put": "write", "set": "write", "delete": "write", "compare-and-set": "cas"])
  package static let string = FunctionNames(
    "get", "put", "append", aliases: ["read": "get", "write": "put", "set": "put", "delete": "put"])
  package static let transaction = FunctionNames("txn", aliases: ["transaction": "txn"])
  package static let longFork = FunctionNames("txn", "read", "write")
  package static let bank = FunctionNames("transfer", "read")
  package static let counter = FunctionNames("add", "read", aliases: ["get": "read"])
  package static let mutex = FunctionNames("acquire", "release", aliases: lockAliases)
  package static let lease = FunctionNames("acquire", "release", "renew", aliases: lockAliases)
  package static let queue = FunctionNames("enqueue", "dequeue", "drain", "ack")
  package static let kafka = FunctionNames(
    "send", "poll", "txn", "assign", "subscribe", "crash", "debug-topic-partitions", "commit-offsets",
    "list-offsets")

  /// - Parameter add: The function that adds an element.
  package static func set(add: String) -> FunctionNames {
    FunctionNames(add, "read", aliases: ["insert": add])
  }

  private static var lockAliases: KeyValuePairs<String, String> { ["lock": "acquire", "unlock": "release"] }
}

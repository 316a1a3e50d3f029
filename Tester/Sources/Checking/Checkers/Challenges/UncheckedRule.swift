import EddyHistory

/// A challenge rule for which a history has too little evidence.
package struct UncheckedRule {
  /// The name of the rule's anomaly.
  package let name: String
  package let reason: String
  /// Whether the verdict is unknown. A test that is only too short must not cost a correct node its points.
  package var isRequired = false

  /// A sentence without its first word, "The".
  package var text: String { "challenge rule \(name) was not fully checked, because \(reason)." }

  /// The rule, if a node failed all of its final operations of one function.
  static func unanswered(_ function: String, rule: String, in history: History) -> UncheckedRule? {
    let finals = history.entries(where: { $0.isClient && $0.isFinal })
    var asked: Set<String> = []
    var answered: Set<String> = []
    var errors: [String: OperationError] = [:]
    for entry in finals where entry.function == function {
      guard let node = entry.node else { continue }
      asked.insert(node)
      if entry.kind == .ok { answered.insert(node) }
      errors[node] = errors[node] ?? entry.error
    }
    let nodes: [String] = asked.subtracting(answered).sorted()
    guard !nodes.isEmpty else { return nil }
    let request = function == KafkaListings.function ? "list_committed_offsets" : function
    let error: String = errors[nodes[0]].map { " (\($0))" } ?? ""
    let reason = "no final `\(request)` succeeded on \(nodes.enumerated(limit: 4))\(error)"
    return UncheckedRule(name: rule, reason: reason, isRequired: true)
  }
}

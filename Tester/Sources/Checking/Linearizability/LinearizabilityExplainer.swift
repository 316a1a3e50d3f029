import EddyHistory
import EddyVerdicts
import EddyWire

/// Puts the findings about registers into words; ``RegisterExplanation`` does it for operations that cannot be ordered.
struct LinearizabilityExplainer {
  let history: History
  let histories: RegisterHistories

  init(_ history: History, _ histories: RegisterHistories) {
    self.history = history
    self.histories = histories
  }

  /// Acknowledged operations whose value has another form than the protocol's.
  func explain(malformed: [Int]) -> [Anomaly] {
    Anomaly.group(
      "malformed-value", .malformed, malformed,
      "\(malformed.count.grouped) operations have a value that is not [key, value]."
    ) { index in
      let completion = history[index]
      return Anomaly.Example(
        "The value of the \(completion.sentence) is malformed. "
          + "Expected: [key, value], or [key, [from, to]] for a `cas`.",
        operations: [index])
    }
  }

  static let reasonWithoutReads =
    "no read succeeded after a successful write to the same key, so linearizability was not tested."

  /// Why the verdict is unknown.
  func reason(undecided: [RegisterHistories.Register], _ limit: Int) -> String {
    guard let first = undecided.first else {
      return histories.registers.isEmpty ? "no operation took effect." : Self.reasonWithoutReads
    }
    let others =
      undecided.count > 1 ? "The search also gave up on \((undecided.count - 1).counted("other key")). " : ""
    let indefinite = first.trace.operations.count { !$0.isDefinite }
    let overlap = TraceCursor<WideSlotSet>.slotCount(of: first.trace)
    return
      """
      the linearizability search gave up on \(histories.name(of: first)) after \(limit.grouped) states. \
      Of its \(first.trace.operations.count.counted("operation")), up to \(overlap.grouped) are concurrent, \
      and \(indefinite.grouped) \(indefinite == 1 ? "has" : "have") an unknown outcome. \
      \(others)To get a verdict, use fewer clients per key or reduce the number of timeouts.
      """
  }
}

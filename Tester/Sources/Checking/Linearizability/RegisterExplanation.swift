import EddyHistory
import EddyTiming
import EddyVerdicts
import EddyWire

/// Tells a proof that a register is not linearizable: the wrong answer, the operations in the order of time, and why nothing
/// else can have made the answer right.
struct RegisterExplanation {
  let proof: RegisterProof
  let register: RegisterHistories.Register
  let history: History
  let name: String
  private let histories: RegisterHistories

  /// The greatest number of operations that are told one by one, and that are cited.
  private static let limit = (steps: 40, cited: 200)

  init(_ proof: RegisterProof, of register: RegisterHistories.Register, _ explainer: LinearizabilityExplainer)
  {
    self.proof = proof
    self.register = register
    history = explainer.history
    histories = explainer.histories
    name = explainer.histories.name(of: register)
  }

  var example: Anomaly.Example {
    // The latest operation before the wrong answer is what its node had to know.
    let ends = proof.others.map { Int(whole($0).lastEvent) }.sorted(by: >)
    let others = ends.filter { $0 < offender.completion } + ends.filter { $0 > offender.completion }
    let origin = otherOrigin
    let cited =
      [Int(offender.completion), Int(offender.invocation)] + others.prefix(Self.limit.cited) + origin.entries
    guard proof.members.count <= Self.limit.steps else { return Anomaly.Example(tooLong, operations: cited) }
    var example =
      others.isEmpty
      ? Anomaly.Example("\(answer), a value that no operation had written.", operations: cited)
      : Anomaly.Example(claim, steps: proof.members.indices.map(step), operations: cited)
    example.remarks = (others.isEmpty ? [] : conclusion) + origin.sentences
    example.figure = .registerTimeline(timeline)
    return example
  }

  /// Whether no operation of the history has anything to do with the value that was read.
  var isValueUnexplained: Bool { proof.others.isEmpty && otherOrigin.sentences.isEmpty }

  private var offender: RegisterOperation { proof.offender.operation }
  var needed: String { text(offender.expected) }
  func text(_ value: Int32) -> String { histories.text(value) }

  /// A member as the history has it.
  private func whole(_ member: RegisterProof.Member) -> RegisterOperation {
    register.trace.operations[member.index]
  }

  private func number(_ member: RegisterProof.Member) -> String { "operation \(whole(member).lastEvent)" }

  private var noun: String { offender.function == .read ? "read" : "compare-and-set" }

  /// Such as "The read of key 7 on n2 at 0.006 s (operation 5) returned 1".
  private var answer: String {
    let completion = history[Int(offender.completion)]
    let result =
      completion.foundNoKey
      ? "reported that the key does not exist"
      : offender.function == .read
        ? "returned \(needed)" : "changed the value from \(needed) to \(text(offender.written))"
    return "The \(noun) of \(name) \(completion.whereAndWhen) \(result)"
  }

  private var claim: String {
    if let successor {
      let value =
        successor.operation.changesNothing ? successor.operation.expected : successor.operation.written
      let old = offender.expected == proof.initial ? "" : ", but \(needed) was stale"
      return "\(answer)\(old). Before this \(noun) began, \(number(successor)) had already "
        + "\(successor.operation.changesNothing ? "seen" : "written") \(text(value))."
    }
    if let rival {
      return
        "\(answer), but \(number(rival)) also replaced the same value \(needed). "
        + "One of the two updates was lost."
    }
    return "\(answer), which contradicts \(proof.others.count.counted("other operation"))."
  }

  private var tooLong: String {
    let first = whole(proof.members[0])
    return
      "\(answer), which contradicts earlier operations. "
      + "There are too many possible orders to find a short proof. "
      + "The shortest proof found has \(proof.members.count.grouped) operations, "
      + "starting at operation \(first.lastEvent)."
  }
}

// MARK: - The steps

extension RegisterExplanation {
  /// A member in a sentence, with its relation in time to those before it.
  private func step(_ place: Int) -> String {
    let operation = whole(proof.members[place])
    let start = history[Int(operation.invocation)]
    let end = operation.isDefinite ? history[Int(operation.completion)] : nil
    let (expected, written) = (
      operation.observes ? text(operation.expected) : "",
      operation.function == .read ? "" : text(operation.written)
    )
    let node = start.node.map { " on \($0)" } ?? ""
    let deed =
      switch (operation.function, operation.isDefinite) {
      case (.read, _):
        "read\(node) \(end?.foundNoKey == true ? "did not find the key" : "returned \(expected)")"
      case (.write, true): "write\(node) set the value to \(written)"
      case (.write, false): "write of \(written)\(node) had an unknown outcome"
      case (.cas, true): "compare-and-set\(node) changed the value from \(expected) to \(written)"
      case (.cas, false): "compare-and-set from \(expected) to \(written)\(node) had an unknown outcome"
      }
    let earlier = proof.members[..<place].map { (whole($0).invocation, whole($0).completion) }
    return history.step(deed, (operation.invocation, operation.completion), after: earlier)
  }

  /// Why these operations are enough.
  private var conclusion: [String] {
    var sentences: [String] = []
    if successor != nil {
      sentences = suppliers.compactMap { writer in
        witness(of: writer).map {
          "The write of \(needed) by \(number(writer)) took effect before the end of \(number($0)), "
            + "which saw that value."
        }
      }
    } else if case let values = proof.possibleValues, !values.isEmpty, !values.contains(offender.expected) {
      let list = values.map(text).enumerated(limit: .max, conjunction: "or")
      sentences = [
        "In every valid order of the other operations, \(number(proof.offender)) would see \(list), not \(needed)."
      ]
    }
    let observed =
      successor != nil && sentences.isEmpty
      ? [offender.expected] : proof.members.map(\.operation).filter(\.observes).map(\.expected).uniqued()
    let cited = Set(proof.members.map(\.index))
    let areOthers = register.trace.operations.enumerated().contains {
      !$0.element.changesNothing && observed.contains($0.element.written) && !cited.contains($0.offset)
    }
    guard areOthers || observed != [proof.initial] else { return sentences }
    let values = observed.map(text).enumerated(limit: .max, conjunction: "or")
    return sentences + [
      areOthers
        ? "Every other write of \(values) had already been overwritten or began too late."
        : "No other operation writes \(values)."
    ]
  }
}

// MARK: - Patterns

extension RegisterExplanation {
  /// The members that write the value that the offender needs.
  private var suppliers: [RegisterProof.Member] {
    proof.others.filter { !$0.operation.changesNothing && $0.operation.written == offender.expected }
  }

  /// The member that saw a write's value before that write had ended; nil if there is none, or it may have seen another write.
  private func witness(of writer: RegisterProof.Member) -> RegisterProof.Member? {
    guard suppliers.count == 1, offender.expected != proof.initial else { return nil }
    return proof.others.filter {
      $0.operation.observes && $0.operation.expected == offender.expected
        && $0.operation.completion < writer.operation.completion
    }.min { $0.operation.completion < $1.operation.completion }
  }

  /// The member that shows another value after all writes of the needed one, and before the offender; nil if there is none.
  private var successor: RegisterProof.Member? {
    let written = suppliers.map { (witness(of: $0) ?? $0).operation.completion }.max() ?? -1
    return proof.others.last { member in
      let operation = member.operation
      // A compare-and-set that needs the only write of the value comes after it, whenever it began.
      let isAfter =
        written < operation.invocation
        || operation.expected == offender.expected && suppliers.count == 1
          && offender.expected != proof.initial
      return isAfter && operation.completion < offender.invocation
        && (operation.changesNothing ? operation.expected : operation.written) != offender.expected
    }
  }

  /// Another compare-and-set that replaced the only copy of the value that the offender replaces; nil if there is none.
  private var rival: RegisterProof.Member? {
    guard !offender.changesNothing, suppliers.count + (offender.expected == proof.initial ? 1 : 0) == 1 else {
      return nil
    }
    return proof.others.first {
      let operation = $0.operation
      return operation.isDefinite && operation.observes && !operation.changesNothing
        && operation.expected == offender.expected
    }
  }
}

// MARK: - Where else the value may have come from

extension RegisterExplanation {
  /// Sentences on a write of the needed value that failed or came later, or on a value in another type.
  private var otherOrigin: (sentences: [String], entries: [Int]) {
    if let failed = failedWrite {
      let reason = failed.error.map { " with \($0)" } ?? ""
      let start = history.invocation(of: failed) ?? failed
      let sentence =
        "The `\(failed.function)` invoked \(start.whereAndWhen) would have written \(needed), "
        + "but it failed\(reason). A definite failure means that the operation must have no effect."
      return ([sentence], [failed.index])
    }
    guard proof.others.isEmpty else { return ([], []) }
    let operations = register.trace.operations
    if let later = operations.first(where: { $0.written == offender.expected && !$0.changesNothing }) {
      let invocation = history[Int(later.invocation)]
      return (
        ["The first `\(invocation.function)` of \(needed) began only later, \(invocation.whereAndWhen)."],
        [invocation.index]
      )
    }
    var values = histories.arguments.values
    guard let (type, original) = values.value(offender.expected).inOtherType,
      case let id = values.id(of: original), operations.contains(where: { $0.written == id })
    else { return ([], []) }
    return (["The types differ: \(needed) is \(type), but the value written was \(original.excerpt)."], [])
  }

  /// The last write of the needed value that failed before the wrong answer. If the value has other writes too, it counts only
  /// within the time of the proof, and not if it is a compare-and-set that found another value.
  private var failedWrite: Operation? {
    var arguments = histories.arguments
    let start = proof.others.isEmpty ? 0 : Int(proof.members[0].operation.invocation)
    let ordinary = [RPCError.keyDoesNotExist().name, RPCError.preconditionFailed().name]
    return history.entries { $0.isClient && $0.kind == .fail }.filter { entry in
      guard entry.index > start, ["write", "cas"].contains(entry.function),
        proof.others.isEmpty || !ordinary.contains(entry.error?.name ?? ""),
        let invocation = history.invocation(of: entry), invocation.index < offender.completion,
        let parts = arguments.parts(of: invocation.index, in: history, isPair: entry.function == "cas")
      else { return false }
      return parts.key == register.key
        && (entry.function == "cas" ? parts.second : parts.first) == offender.expected
    }.last
  }
}

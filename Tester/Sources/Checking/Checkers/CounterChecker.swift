public import EddyHistory
public import EddyVerdicts
import EddyWire

/// Requires that every final read of a counter returns a possible sum, and every other read a sum of some adds.
///
/// A final sum is possible if it is that of all acknowledged adds and of any subset of the adds whose outcome
/// is unknown. A read at any other time may miss adds, but it returns the sum of some that had been invoked. Serves
/// counters with and without decrements. After Maelstrom's `workload/pn_counter.clj`, but stricter: it checks only
/// final reads, and an add that failed did not happen (Maelstrom's clients treat every error as an unknown outcome).
///
/// If the run did not heal its faults, a final sum only has to include the adds of its node's connected component.
///
/// In a history without final reads, the last read of each node counts if it began after every add had ended. The verdict
/// is unknown if there is no such read, or if no add is known to have taken effect.
public struct CounterChecker: Checker {
  /// The function that adds.
  public var add: String
  /// The function that reads.
  public var read: String
  /// What follows from a read that misses an acknowledged add.
  package var staleReads = StaleReads.ignored

  package enum StaleReads: Sendable {
    /// Maelstrom's counters are eventually consistent.
    case ignored
    /// They are allowed, and the verdict counts them.
    case counted
    /// As in Jepsen's `checker/counter`.
    case forbidden
  }

  /// A checker for these functions.
  public init(add: String = "add", read: String = "read") {
    self.add = add
    self.read = read
  }

  public func check(_ history: History) -> CheckResult {
    let adds = Adds(history, function: add)
    let acceptable = adds.acceptable
    let finals = FinalReads(history, read: read, after: [add])
    let reads = (finals.reads + finals.lastReads).map { history[$0.completion] }
    let expected = expectations(in: history, otherwise: (adds, acceptable))
    let malformed = reads.filter { $0.integer == nil }
    // Without a mark a read may only be the last one before the history was cut: an impossible sum is wrong even then.
    let marked = finals.areMarked ? reads : []
    let impossible = impossibleReads(in: history, besides: Set(marked.map(\.index)))
    let known = Set(impossible.map(\.read.index))
    let wrong = reads.filter { read in
      !known.contains(read.index) && read.integer.map { !expected(read).sums.contains($0) } ?? false
    }
    let shortfalls = CounterWitnesses(add: add, read: read).shortfalls(of: reads, in: history)
      .filter { shortfall in !wrong.contains { $0.index == shortfall.read.index } }
    let failed = malformed + wrong + impossible.map(\.read) + shortfalls.map(\.read)
    let stale: [StaleCounterRead] =
      staleReads == .ignored || !failed.isEmpty ? [] : StaleCounterRead.all(in: history, add: add, read: read)
    let forbidden: [StaleCounterRead] = staleReads == .forbidden ? stale : []
    let staleAnomalies = Anomaly.group(
      "stale-read", .stale, forbidden, "\(stale.count.grouped) reads missed an acknowledged add.",
      explain: \.example)
    let allowed: String? =
      stale.isEmpty ? nil : "\(stale.count.counted("stale read")) allowed (--fresh-reads forbids stale reads)"
    let rejected: [Operation] = failed + forbidden.map(\.read)
    let errors = rejected.sorted { $0.index < $1.index }
    let details: JSONObject = [
      "errors": .array(
        errors.map { ["operation": JSONValue($0.index), "value": $0.value?.decoded() ?? .null] }),
      "final-reads": .array(reads.map { $0.value?.decoded() ?? .null }),
      "acceptable": acceptable.json,
    ]
    // A node that returns no integers may cause the other anomalies, so it comes first.
    let anomalies =
      Anomaly.group(
        "malformed-read", .malformed, malformed,
        "\(malformed.count.grouped) final reads did not return an integer.",
        explain: explainMalformed)
      + Anomaly.group(
        "wrong-sum", .wrongSum, wrong,
        "\(wrong.count.grouped) of \(reads.count.grouped) final reads returned a wrong sum."
      ) { explainWrong($0, expected($0).adds, expected($0).sums, history) }
      + Anomaly.group(
        "impossible-sum", .impossibleSum, impossible,
        "\(impossible.count.grouped) reads returned a value that is not the sum of any subset of the adds invoked so far."
      ) { explainImpossible($0, history) }.beyondMaelstrom(in: history)
      + CounterWitnesses.anomalies(shortfalls)
    let isKnown = !reads.isEmpty && (adds.definiteCount > 0 || reads.contains { $0.integer != 0 })
    return CheckResult(
      !errors.isEmpty ? .invalid : isKnown ? .valid : .unknown, details: details,
      anomalies: anomalies + staleAnomalies,
      reason: reads.isEmpty
        ? "no final read succeeded, so the sum is unknown. See the reads in history.jsonl."
        : adds.count == 0 ? "nothing was added." : "no add succeeded, so the sum proves nothing.",
      needsMore: !reads.isEmpty
    ).covering(
      "\(adds.definiteCount.counted("acknowledged add")) counted",
      finals.lastReads.isEmpty ? finals.coverage : "\(reads.count.counted("read")) after the last add",
      allowed)
  }

  /// The adds that a final read must count, and their possible sums.
  private typealias Expectation = (adds: Adds, sums: IntegerRanges)

  /// What each final read must return. If faults last, that depends on the connected component of the read's node.
  private func expectations(in history: History, otherwise all: Expectation) -> (Operation) -> Expectation {
    guard let lasting = LastingFaults(history) else { return { _ in all } }
    let indices = lasting.componentIndices
    let byComponent = lasting.components.map { nodes -> Expectation in
      let adds = Adds(history, function: add, reaching: Set(nodes))
      return (adds, adds.acceptable)
    }
    return { read in read.node.flatMap { indices[$0] }.map { byComponent[$0] } ?? all }
  }

  /// A read of a sum that no adds invoked until its end can have.
  private struct ImpossibleRead {
    var read: Operation
    /// The sums that they can have.
    var sums: IntegerRanges
  }

  /// The impossible reads among those that are not final.
  private func impossibleReads(in history: History, besides finals: Set<Int>) -> [ImpossibleRead] {
    var sums = IntegerRanges(0)
    var found: [ImpossibleRead] = []
    let isAdd = history.entryLabels.map { $0.function == add }
    let isRead = history.entryLabels.map { $0.function == read }
    for index in history.indices where history.outline(of: index).isClient {
      let entry = history.outline(of: index)
      if entry.kind == .invoke, isAdd[entry.label], history.span(at: index).outcome != .fail {
        sums.formUnion(shiftedBy: history.integer(of: index) ?? 0)
      } else if entry.kind == .ok, isRead[entry.label], let sum = history.integer(of: index),
        !sums.contains(sum),
        !finals.contains(index)
      {
        found.append(ImpossibleRead(read: history[index], sums: sums))
      }
    }
    return found
  }

  private func explainImpossible(_ found: ImpossibleRead, _ history: History) -> Anomaly.Example {
    let ledger = CounterLedger(history, function: add, before: found.read)
    return Anomaly.Example(
      "The read \(found.read.whereAndWhen) returned \(found.read.shortValue), which is not the sum of any subset "
        + "of the adds invoked so far. The sum must be \(found.sums).",
      steps: ledger.sentences, operations: [found.read.index] + ledger.cited)
  }

  private func explainWrong(
    _ read: Operation, _ adds: Adds, _ acceptable: IntegerRanges, _ history: History
  ) -> Anomaly.Example {
    let unknown = adds.indefinite.count
    let status =
      adds.isPartial
      ? "may not have reached this node" : "\(unknown == 1 ? "has" : "have") an unknown outcome"
    let error = Int128(read.integer ?? 0) - adds.definiteSum
    let difference = unknown == 0 ? ", which is \(error.magnitude) too \(error < 0 ? "low" : "high")" : ""
    let zeros = adds.zeroCount == 0 ? "" : " (including \(adds.zeroCount) with amount 0)"
    let acknowledged = "\(adds.definiteCount.counted("acknowledged add"))\(zeros)"
    let expectation =
      unknown == 0
      ? "The final sum must be \(acceptable), the sum of \(acknowledged)."
      : """
      The sum of \(acknowledged) is \(adds.definiteSum). \(unknown.counted("other add")) \(status). The final \
      sum must be \(acceptable).
      """
    let hint = read.integer.flatMap { adds.hint(at: $0, history) }
    let ledger = CounterLedger(history, function: add)
    var example = Anomaly.Example(
      "The final read \(read.whereAndWhen) returned \(read.shortValue)\(difference). \(expectation)"
        + (hint?.sentence ?? ledger.remark(on: read)),
      steps: ledger.sentences, operations: [read.index] + ledger.cited + (hint.map { [$0.entry] } ?? []))
    example.concernsWholeRun = true
    return example
  }

  private func explainMalformed(_ read: Operation) -> Anomaly.Example {
    Anomaly.Example(
      "The final read \(read.whereAndWhen) returned \(read.shortValue), which is not an integer.",
      operations: [read.index])
  }
}

/// A counter's adds by their outcome.
private struct Adds {
  private(set) var definiteSum: Int128 = 0
  private(set) var definiteCount = 0
  /// The number of acknowledged adds of 0, which explanations do not list.
  private(set) var zeroCount = 0
  /// The invocations of adds with unknown outcome.
  private(set) var indefinite: [Operation] = []
  /// The invocations of adds that failed with a definite error.
  private(set) var failed: [Operation] = []

  var count: Int { definiteCount + indefinite.count + failed.count }

  /// Whether an acknowledged add counts as indefinite, because its node stayed down or cut off.
  private(set) var isPartial = false

  /// - Parameter component: The nodes whose acknowledged adds must be in the sum; nil for all nodes.
  init(_ history: History, function: String, reaching component: Set<String>? = nil) {
    for add in history.entries(of: function, .invoke) {
      switch history.span(at: add.index).outcome {
      case .ok where component?.contains(add.node ?? "") == false:
        indefinite.append(add)
        isPartial = true
      case .ok:
        let amount = add.integer ?? 0
        definiteSum += Int128(amount)
        definiteCount += 1
        if amount == 0 { zeroCount += 1 }
      case .fail: failed.append(add)
      default: indefinite.append(add)
      }
    }
  }

  var acceptable: IntegerRanges {
    indefinite.reduce(into: IntegerRanges(definiteSum)) { $0.formUnion(shiftedBy: $1.integer ?? 0) }
  }

  /// A sentence for a wrong sum that is possible if failed adds were counted, with the entry that it names; nil for any other
  /// sum.
  func hint(at sum: Int, _ history: History) -> (sentence: String, entry: Int)? {
    guard let first = failed.first(where: { $0.integer != 0 }).flatMap(history.completion) else { return nil }
    let lenient = failed.reduce(into: acceptable) { $0.formUnion(shiftedBy: $1.integer ?? 0) }
    guard lenient.contains(sum) else { return nil }
    let sentence =
      " The returned sum is possible if failed adds are counted, but an add that fails with a definite error "
      + "must not take effect. \(failed.count.counted("add")) failed, for example the \(first.sentence)."
    return (sentence, first.index)
  }
}

extension Operation {
  /// The value, if it is an integer.
  var integer: Int? {
    value.flatMap { Int($0.description) }
  }
}

extension History {
  func integer(of index: Int) -> Int? { withValue(of: index) { $0?.integer } }
}

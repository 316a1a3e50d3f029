package import EddyHistory

/// The verdict on a run, given its known failures. Exit codes, reports and the messages of a sweep follow from it alone.
///
/// Invariant: it has a gap only if it has no new failure.
package struct RunVerdict {
  /// Set by whoever ends the run.
  package enum Ending {
    case complete
    /// A failure has ended the run. The words name a check that had yet to run.
    case cutShort(missing: String?)
    case aborted(Abort)
  }

  package struct Abort {
    let signature: FailureSignature
    let reason: String
    /// The node to blame.
    let node: String?
    /// False if a broken Raft rule came first, and gives the run its verdict.
    let isDecisive: Bool

    package init(_ signature: FailureSignature, reason: String, node: String?, isDecisive: Bool = true) {
      (self.signature, self.reason, self.node, self.isDecisive) = (signature, reason, node, isDecisive)
    }
  }

  /// Why the verdict is unknown.
  package struct Gap {
    /// What the gap means for a sweep.
    package enum Weight {
      /// A checker could not decide, or the gap may be the sign of a bug.
      case undecided
      /// Most seeds must be without such a gap.
      case incomplete
      /// A known failure has caused it. One seed without it is enough.
      case excusable
    }

    package let text: String
    /// What sets a checker's reason apart from others.
    package let cause: String?
    package let weight: Weight
    /// The name of the unclear result of `--suite` that the text describes; nil for other gaps.
    package var suspicion: String?
  }

  package let newFailures: [FailureSignature]
  package let knownFailures: [FailureSignature]
  package private(set) var gap: Gap?
  /// The checks that known failures may prevent, so that a sweep can require them of some seed.
  package private(set) var hiddenChecks: [Evidence.Item] = []
  private var results: Results?
  private var ending: Ending
  private let entries: [String]

  /// - Parameters:
  ///   - results: Nil for an aborted run that was not checked.
  ///   - entries: The entries for known failures.
  ///   - hiddenChecks: What else they may hide, besides the end of the run.
  package init(
    _ results: Results?, _ ending: Ending = .complete, known entries: [String] = [],
    hiddenChecks: [Evidence.Item] = []
  ) {
    (self.results, self.ending, self.entries) = (results, ending, entries)
    let all: [FailureSignature] =
      if case .aborted(let abort) = ending {
        (results?.ofInterruptedRun(because: "").signatures ?? []) + [abort.signature]
      } else {
        results?.signatures ?? []
      }
    newFailures = all.filter { !$0.isKnown(among: entries) }
    let suspected: [FailureSignature] = results?.assertions?.suspicions.map(\.signature) ?? []
    knownFailures = (all + suspected).filter { $0.isKnown(among: entries) }
    guard newFailures.isEmpty, var rest = results else { return }
    rest.mapParts { (part: inout CheckResult) in
      guard part.validity == .invalid || !part.suspicions.isEmpty else { return }
      let reason: String? = part.suspicions.first { !$0.signature.isKnown(among: entries) }?.reason
      part = CheckResult(reason == nil ? .valid : .unknown, details: part.details, reason: reason)
    }
    let endGap: String? = knownFailures.isEmpty ? nil : Self.takeGap(of: ending, from: &rest)
    if !entries.isEmpty {
      self.hiddenChecks = [Evidence.Item(.finalChecks, need: .run, gap: endGap)] + hiddenChecks
    }
    rest.evidence.items += hiddenChecks.filter { $0.need == .everyRun }
    if let reason = rest.reason {
      gap = Gap(text: reason, cause: rest.causeOfReason, weight: rest.isIncomplete ? .incomplete : .undecided)
      gap?.suspicion = results?.assertions?.suspicions.first { reason.hasPrefix($0.reason) }?.signature.name
    } else if let reason = self.hiddenChecks.first(where: \.leavesRunUnknown)?.gap {
      gap = Gap(text: reason, cause: nil, weight: .excusable)
    }
  }

  /// Replaces the gaps that an early end explains with one sentence. Returns nil if no check is missing.
  private static func takeGap(of ending: Ending, from rest: inout Results) -> String? {
    let missing: String?
    switch ending {
    case .complete: return nil
    case .aborted: missing = "the run was aborted"
    case .cutShort(let check):
      let item: Evidence.Item? = rest.evidence.items.first(where: \.leavesRunUnknown)
      missing = check ?? item?.name ?? (rest.validity == .valid ? nil : "the checker")
    }
    rest.evidence.items.removeAll { $0.need != .everyRun }
    rest.mapParts { $0 = CheckResult(.valid, details: $0.details) }
    return missing.map {
      "a known failure ended the run before its checks were complete (\($0)). Fix it, or try other seeds."
    }
  }

  package var validity: Validity {
    assert(gap == nil || newFailures.isEmpty, "a new failure decides the verdict")
    return !newFailures.isEmpty ? .invalid : gap == nil ? .valid : .unknown
  }

  /// The abort that gives the run its verdict.
  package var abort: Abort? { if case .aborted(let abort) = ending, abort.isDecisive { abort } else { nil } }

  /// Whether the run has failed, and only in known ways.
  package var areAllKnown: Bool { !knownFailures.isEmpty && newFailures.isEmpty }

  /// The sorted names. A name is known only if all of its failures are.
  package var newNames: [String] { newFailures.map(\.name).uniqued().sorted() }
  package var knownNames: [String] { Set(knownFailures.map(\.name)).subtracting(newNames).sorted() }

  /// The rows of the run, in which those with only known failures are marked.
  package var checks: [CheckTally] {
    var rows: [CheckTally] = CheckTally.all(of: results, failure: abort.map { ($0.reason, $0.node) })
    let (known, new): ([String], [String]) = (knownNames, newNames)
    guard !known.isEmpty else { return rows }
    for (signature, reason) in results?.assertions?.suspicions ?? [] where known.contains(signature.name) {
      var row = CheckTally(.judge, id: signature.name)
      (row.count, row.failures, row.failure) = (1, 1, reason)
      rows.append(row)
    }
    // Anomalies and aborts have no rows of their own.
    let areOthersKnown: Bool = Set(new).isSubset(of: rows.compactMap(\.failureName))
    for index in rows.indices where rows[index].failures > 0 {
      let name: String = rows[index].failureName ?? ""
      rows[index].isKnown = known.contains(name) || (areOthersKnown && !new.contains(name))
    }
    return rows
  }

  /// Takes the rows of a shrunk run. The failures stay, because shrinking may lose some.
  package mutating func takeChecks(of shrunk: RunVerdict) {
    (results, ending) = (shrunk.results, shrunk.ending)
  }

  /// A note on each known failure, for a single run.
  package var notes: [Diagnostic] {
    let titles: String = newFailures.map(\.title).uniqued().enumerated(limit: 4)
    let effect =
      areAllKnown
      ? "It does not count for the exit code."
      : "The run still fails because of \(titles)."
    let others: String = newFailures.isEmpty ? "" : " It failed with \(titles)."
    return entries.map { (name: String) -> Diagnostic in
      knownFailures.contains(where: { $0.matches(known: name) })
        ? Diagnostic.note(.knownFailure, "\(name) is a known failure. \(effect)", about: name)
        : Diagnostic.note(
          .knownFailureAbsent, "the known failure \(name) did not occur in this run.\(others)", about: name)
    }
  }
}

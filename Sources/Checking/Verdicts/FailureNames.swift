package import EddyHistory

/// Everything that failed in a run, split by whether the user has listed it as a known failure.
package struct FailureNames {
  package let knownSignatures: [FailureSignature]
  package let unexpectedSignatures: [FailureSignature]
  /// The sorted names. A name is known only if all of its failures are.
  package let known: [String]
  package let unexpected: [String]
  /// The results without their failures. They are unknown if a check is missing that could have found another failure.
  package let rest: Results
  /// The same without the checks that a failure has cut off. A sweep requires them of other seeds.
  package let restInSweep: Results

  /// - Parameters:
  ///   - abort: The failure that aborted the run; nil if it was not aborted.
  ///   - listed: The entries for known failures.
  package init(of results: Results, abort: FailureSignature?, listed: [String]) {
    var rest = abort == nil ? results : results.ofInterruptedRun(because: "")
    var all: [FailureSignature] = rest.signatures
    if let abort { all.append(abort) }
    let new: [FailureSignature] = all.filter { !$0.isKnown(among: listed) }
    let newNames: [String] = new.map(\.name).uniqued().sorted()
    knownSignatures = all.filter { $0.isKnown(among: listed) }
    unexpectedSignatures = new
    known = all.map(\.name).uniqued().sorted().filter { !newNames.contains($0) }
    unexpected = newNames

    let hasEndedEarly = abort != nil || results.checks.contains { $0.kind == .service && $0.failures > 0 }
    if hasEndedEarly { rest.evidence.items.removeAll { $0.need != .everyRun } }
    rest.mapParts { part in
      if part.validity == .invalid || hasEndedEarly { part = CheckResult(.valid, details: part.details) }
    }
    restInSweep = rest
    // A service fails without an exit code only in the last checks of a run.
    let hasExit: Bool = all.contains { $0.name.hasPrefix("service ") && Int($0.status) != nil }
    if abort != nil || hasExit, let check = Self.missingCheck(in: results) {
      let gap =
        "a known failure ended the run before its checks were complete (\(check)). Try other seeds with --seeds."
      rest.evidence.add(Evidence.Item(.checker, "final checks", count: 0, need: .run, gap: gap))
    }
    self.rest = rest
  }

  /// The name of a check that the run needs and lacks. It needs only one of its final commands.
  private static func missingCheck(in results: Results) -> String? {
    let checks: [Evidence.Item] = results.evidence.items.filter { $0.kind == .command || $0.kind == .checker }
    let finals: [Evidence.Item] = checks.filter {
      $0.name.hasPrefix("eventually_") || $0.name.hasPrefix("finally_")
    }
    if let first = finals.first, finals.allSatisfy({ $0.count == 0 }) { return first.name }
    return checks.first(where: {
      $0.leavesRunUnknown || ($0.count == 0 && $0.name.hasPrefix("exit code of "))
    })?.name
  }

  /// Whether the run has failed, and only in known ways.
  package var areAllKnown: Bool { !known.isEmpty && unexpected.isEmpty }

  /// The rows of the run, in which those with only known failures are marked.
  package func marking(_ rows: [CheckTally]) -> [CheckTally] {
    guard !known.isEmpty else { return rows }
    let ofRows: [String] = rows.compactMap(\.failureName)
    // Anomalies and aborts have no rows of their own.
    let areOthersKnown = unexpected.allSatisfy { ofRows.contains($0) }
    var marked = rows
    for index in rows.indices where rows[index].failures > 0 {
      let name = rows[index].failureName ?? ""
      marked[index].isKnown = known.contains(name) || (areOthersKnown && !unexpected.contains(name))
    }
    return marked
  }

  /// A note on each known failure, for a single run.
  package func notes(on listed: [String]) -> [Diagnostic] {
    let titles: String = unexpectedSignatures.map(\.title).uniqued().enumerated(limit: 4)
    let effect =
      areAllKnown
      ? "It does not count for the exit code."
      : "The run still fails because of \(titles)."
    let others: String = unexpected.isEmpty ? "" : " It failed with \(titles)."
    return listed.map { (name: String) -> Diagnostic in
      knownSignatures.contains(where: { $0.matches(known: name) })
        ? Diagnostic.note(.knownFailure, "\(name) is a known failure. \(effect)", about: name)
        : Diagnostic.note(
          .knownFailureAbsent, "the known failure \(name) did not occur in this run.\(others)", about: name)
    }
  }
}

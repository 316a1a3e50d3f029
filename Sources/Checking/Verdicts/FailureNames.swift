package import EddyHistory

/// The names of everything that failed in a run, split by whether the user has listed them as known failures.
package struct FailureNames {
  package let known: [String]
  package let unexpected: [String]
  /// The results without their failures. They are unknown if a check is missing that could have found another failure.
  package let rest: Results

  /// - Parameters:
  ///   - abort: The kind of failure that aborted the run; nil if it was not aborted.
  ///   - listed: The names of the known failures.
  package init(of results: Results, abort: String?, listed: [String]) {
    var rest = abort == nil ? results : results.ofInterruptedRun(because: "")
    var names: [String] = rest.anomalies.map(\.name)
    if let abort { names.append(abort) }
    // A run that a failure has ended lacks its later checks and faults. A sweep requires them of other seeds.
    let hasEndedEarly = abort != nil || results.checks.contains { $0.kind == .service && $0.failures > 0 }
    if hasEndedEarly { rest.evidence.items.removeAll { $0.need != .everyRun } }
    rest.mapParts { part in
      if part.validity == .invalid, part.anomalies.isEmpty { names.append("invalid") }
      if part.validity == .invalid || hasEndedEarly { part = CheckResult(.valid, details: part.details) }
    }
    let sorted = names.uniqued().sorted()
    known = sorted.filter { listed.contains($0) }
    unexpected = sorted.filter { !listed.contains($0) }
    self.rest = rest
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
    let effect =
      areAllKnown
      ? "It does not count for the exit code."
      : "The run still fails because of \(unexpected.enumerated(limit: 4))."
    let others: String = unexpected.isEmpty ? "" : " It failed with \(unexpected.enumerated(limit: 4))."
    return listed.map { (name: String) -> Diagnostic in
      known.contains(name)
        ? Diagnostic.note(.knownFailure, "\(name) is a known failure. \(effect)", about: name)
        : Diagnostic.note(
          .knownFailureAbsent, "the known failure \(name) did not occur in this run.\(others)", about: name)
    }
  }
}

import EddyHistory
package import EddyVerdicts

/// How each assertion, command and service has fared over the seeds of a sweep, or in one run.
///
/// It does not depend on the order in which runs are added.
package struct CheckTable {
  package struct Row {
    /// That of the run to look at: the first that failed or set the record, or else the first. It is a known
    /// failure only if all failures of the row are.
    package fileprivate(set) var tally: CheckTally
    /// The seed of that run, and the command that repeats it.
    package fileprivate(set) var seed: UInt64
    package fileprivate(set) var command: String
    /// The numbers of seeds in which it has passed and failed.
    package fileprivate(set) var passed = 0
    package fileprivate(set) var failed = 0
    /// The restarts of a service in all seeds.
    fileprivate(set) var restarts = 0
    /// Whether it has passed at least once, if only in a seed in which it has also failed.
    package fileprivate(set) var hasEverPassed = false
    /// By seed, if it is a finding of `--suite`. Several failures may share its name, each with its own evidence.
    fileprivate(set) var findings: [UInt64: CheckTally] = [:]

    package var outcome: CheckTally.Outcome { failed > 0 ? .failed : passed > 0 ? .passed : .neverSeen }

    /// Whether it is an assertion or a test command that should have been seen, and was not.
    package var isMissed: Bool {
      outcome == .neverSeen && [.always, .sometimes, .reachable, .command].contains(tally.kind)
    }

    /// Whether another run is a better one to look at.
    fileprivate func yields(to other: CheckTally, of seed: UInt64) -> Bool {
      if let record = other.record, record != tally.record { return tally.isExceeded(by: record) }
      func rank(_ tally: CheckTally) -> Int {
        if tally.failures > 0 { return tally.isKnown ? 1 : 0 }
        return tally.count > 0 ? 2 : 3
      }
      return (rank(other), seed) < (rank(tally), self.seed)
    }

    /// The first failure with its seed, or why it was never seen, or the record; empty if it has passed.
    var account: String {
      if let record = tally.record { return "The best value is \(record.shortest), in seed \(seed)." }
      switch outcome {
      case .passed: return ""
      case .failed: return "Seed \(seed): \(tally.failure)"
      case .neverSeen:
        return switch tally.kind {
        case .command:
          tally.count == 0
            ? "The test command never ran."
            : "The test command was killed every time, by a fault or by the end of the run."
        case .judge: tally.count == 0 ? "No checker saw an operation." : "No run reached a verdict."
        default:
          tally.count == 0
            ? "The assertion was never evaluated." : "The assertion was evaluated but was never true."
        }
      }
    }

    var cells: [String] {
      let kind = tally.kind.label
      guard let record = tally.record else {
        let word = tally.isKnown ? "known failure" : tally.word(for: outcome)
        return [word, kind, passed.grouped, failed.grouped, tally.name(restarts: restarts)]
      }
      return ["best \(record.shortest)", kind, "", "", "\(tally.name) (seed \(seed))"]
    }
  }

  /// The command of the sweep or of the run.
  package var title = ""
  /// The words of that command after the program's name.
  package var arguments: [String] = []
  /// Why the verdict is unknown or the sweep is not complete; nil if neither is so.
  package var doubt: String?
  /// The warnings and notes, each with its label.
  package var warnings: [String] = []
  /// Whether an assertion or a test command that was never seen is a failure.
  package var requiresSeen = false
  /// The file that SARIF blames for a failure without a place, if the command names no file.
  package var fallbackFile: String?
  /// The distinct failures, with their seeds.
  package var failures: [FailureGroup] = []
  private var byKey: [CheckTally.Key: Row] = [:]

  package init() {}

  /// Adds a run, once.
  ///
  /// - Parameter times: The number of seeds that have fared like this one.
  package mutating func add(_ checks: [CheckTally], seed: UInt64, command: String, times: Int = 1) {
    for tally in checks {
      var row = byKey[tally.key] ?? Row(tally: tally, seed: seed, command: command)
      if row.yields(to: tally, of: seed) { (row.tally, row.seed, row.command) = (tally, seed, command) }
      if tally.outcome == .failed { row.failed += times }
      if tally.outcome == .passed { row.passed += times }
      if tally.passes > 0 { row.hasEverPassed = true }
      if tally.kind == .judge, tally.failureName != nil { row.findings[seed] = tally }
      row.restarts += tally.restarts
      byKey[tally.key] = row
    }
  }

  /// By kind and name.
  package var rows: [Row] { byKey.values.sorted { $0.tally.precedes($1.tally) } }

  /// The rows that can pass or fail. An unknown verdict needs the row of the checkers, even if none has run.
  var testedRows: [Row] {
    let cases = rows.filter { !$0.tally.kind.isGuidance }
    guard doubt != nil, !cases.contains(where: { $0.tally.kind == .judge }) else { return cases }
    return cases + [Row(tally: CheckTally(judging: .unknown, because: ""), seed: 0, command: "")]
  }

  /// Whether programs have asserted something, or the test has commands or services.
  package var hasChecks: Bool { rows.contains { $0.tally.kind != .judge } }

  /// Whether it fails because of assertions that were never seen.
  package var missesRequired: Bool { requiresSeen && rows.contains(where: \.isMissed) }

  func fails(_ row: Row) -> Bool {
    row.outcome == .failed ? !row.tally.isKnown : requiresSeen && row.isMissed
  }

  /// The failures that a row stands for. The checkers' row has those that no other row has.
  func failureGroups(of row: Row) -> [FailureGroup] {
    if let name = row.tally.failureName { return failures.filter { $0.signature.name == name } }
    let others: [String] = rows.compactMap(\.tally.failureName)
    return failures.filter { !others.contains($0.signature.name) }
  }

  /// What shows a failure in its first seed. Earlier versions have stored that only for `--suite`.
  func evidence(of group: FailureGroup) -> String? {
    group.evidence
      ?? byKey[CheckTally(.judge, id: group.signature.name).key]?.findings[group.seeds[0]]?.failure
  }

  static let headings = ["outcome", "kind", "passed in", "failed in", "name"]

  /// The rows that have failed, those that were never seen, those that have passed, and the records.
  var groups: [[Row]] {
    let rows = rows
    return [CheckTally.Outcome.failed, .neverSeen, .passed].map { outcome in
      rows.filter { $0.outcome == outcome && !$0.tally.kind.isGuidance }
    } + [rows.filter(\.tally.kind.isGuidance)]
  }

  /// A sentence or two on what was never seen; nil if all was.
  package var remarkOnUnseen: String? {
    let missed = rows.filter(\.isMissed)
    let commands = missed.count { $0.tally.kind == .command }
    // Without --require-seen, a command that never ran is a gap in the evidence.
    let counts = [(missed.count - commands, "assertion"), (requiresSeen ? commands : 0, "test command")]
      .filter { $0.0 > 0 }
    guard !counts.isEmpty else { return nil }
    let subject = counts.map { $0.counted($1) }.joined(separator: " and ")
    let unseen = "\(subject) \(counts.map(\.0) == [1] ? "was" : "were") never seen"
    return requiresSeen
      ? "\(unseen). The sweep fails because of --require-seen."
      : "\(unseen). This is common in a short sweep and is not a failure. Try more seeds or other faults."
  }

  /// The table for the console, without the rows that have passed uneventfully.
  ///
  /// - Parameter rest: Where the rows are for which the console has no room.
  package func lines(rest: String) -> [String] {
    guard hasChecks else { return [] }
    var shown: [[Row]] = groups
    shown[2].removeAll { $0.restarts == 0 }
    let cells: [[[String]]] = shown.map { $0.map(\.cells) }
    return CheckTally.table(Self.headings, cells, rest: rest) + [remarkOnUnseen].compactMap(\.self)
  }
}

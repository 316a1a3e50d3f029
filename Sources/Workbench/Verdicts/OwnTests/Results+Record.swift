package import EddyHistory
import EddyWire

extension Results {
  /// The results with the verdict on a run's assertions, commands and services. The same results if it has none.
  ///
  /// - Parameters:
  ///   - record: With times that count from the history's zero.
  ///   - nodes: Their names; empty for a file of lines, which has no times.
  ///   - isOwnTest: Whether programs have decided what is done. Then the checkers that assume Eddy's clients are silent.
  ///   - judge: The checker that has given ``workload``.
  package func including(_ record: TestRecord, nodes: [String], isOwnTest: Bool, judge: any Checker)
    -> Results
  {
    guard isOwnTest || !record.isEmpty else { return self }
    var results = self
    let checker = RecordChecker(record, nodes: nodes, hasServices: isOwnTest)
    (results.assertions, results.checks) = (checker.result, checker.checks)
    if isOwnTest { results.leaveClientsOut(hasJudge: !(judge is NoJudge)) }
    return results
  }

  /// Programs invoke what they like, when they like: no function has to succeed, and no node has to answer.
  private mutating func leaveClientsOut(hasJudge: Bool) {
    isOwnTest = true
    (silence, silent, advice) = (nil, nil, nil)
    stats = CheckResult(.valid, details: stats.details)
    let (count, ok) = (stats.details["count"]?.integer ?? 0, stats.details["ok-count"]?.integer ?? 0)
    isJudged = hasJudge && (ok > 0 || workload.validity == .invalid)
    guard hasJudge else {
      if count > 0 { stats.remark = "No judge saw \(count.counted("operation")): name one with --check." }
      return
    }
    guard !isJudged else {
      stats.remark = remarkOnFunctions
      return
    }
    // A judge of one's own histories says itself what it lacks.
    guard workload.validity != .unknown || workload.needsMore else { return }
    let reason =
      count == 0
      ? "no program wrote an `eddy_operation` line." : "none of \(count.counted("operation")) succeeded."
    // A template may have commands that write no operations, and a seed may draw only those.
    let isTried = checks.contains(where: \.isTried)
    workload = CheckResult(
      isTried ? .valid : .unknown, details: workload.details,
      reason: "the judge had nothing to check: \(reason)")
    if isTried { workload.remark = "The judge had nothing to check: \(reason)" }
  }

  /// A sentence on the functions that never succeeded; nil if there are none.
  private var remarkOnFunctions: String? {
    guard case .object(let functions)? = stats.details["by-f"] else { return nil }
    let names = functions.filter { $0.value["ok-count"] == 0 }.map { "`\($0.key)`" }
    return names.isEmpty ? nil : "No \(names.enumerated(limit: 6, conjunction: "or")) ever succeeded."
  }
}

extension CheckTally {
  /// The row for all that is no assertion, command or service.
  package init(judging validity: Validity, because reason: String) {
    self.init(.judge, id: "the run and its operations")
    (count, passes, failures) = (1, validity == .valid ? 1 : 0, validity == .invalid ? 1 : 0)
    if validity == .invalid { failure = reason }
  }

  /// The rows of a run, with that of its judge.
  ///
  /// - Parameter failure: Why the run could not be carried out; nil if it was.
  package static func all(of results: Results?, failure: String?) -> [CheckTally] {
    var others = results
    // A line that cannot be read leaves the run undecided.
    if others?.assertions?.validity == .invalid { others?.assertions = nil }
    let anomalies = (others?.anomalies ?? []).flatMap(\.lines).joined(separator: "\n")
    let validity = failure == nil ? others?.validity ?? .unknown : .invalid
    return (results?.checks ?? []) + [CheckTally(judging: validity, because: failure ?? anomalies)]
  }
}

package import EddyHistory
import EddyWire

extension Results {
  /// Checks a self-driven test. Its programs invoke what they like, so no function has to succeed and no node has to answer.
  ///
  /// - Parameters:
  ///   - record: Its times count from the history's zero.
  ///   - nodes: The names of the services; empty for a file of lines, which has no times.
  package init(
    selfDriven history: History, record: TestRecord, nodes: [String], net: CheckResult,
    availability: Availability?, checker: any Checker
  ) {
    self.init(
      history, net: net, stats: StatsChecker.count(history), availability: availability,
      workload: checker.check(history), clients: nil)
    add(RecordChecker(record, nodes: nodes, hasServices: true))
    describeOperations(hasJudge: !(checker is NoJudge))
  }

  /// The results of a workload, with the verdict on what its nodes have asserted.
  package func including(_ record: TestRecord, nodes: [String]) -> Results {
    var results = self
    if !record.isEmpty { results.add(RecordChecker(record, nodes: nodes, hasServices: false)) }
    return results
  }

  private mutating func add(_ checker: RecordChecker) {
    assertions = checker.result
    checks = checker.checks
  }

  private mutating func describeOperations(hasJudge: Bool) {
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

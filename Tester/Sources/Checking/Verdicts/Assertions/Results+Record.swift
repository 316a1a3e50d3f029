package import EddyHistory
import EddyWire

extension Results {
  /// Checks a self-driven test. Its programs invoke what they like, so no function has to succeed and no node has to answer.
  ///
  /// - Parameters:
  ///   - record: Its times count from the history's zero.
  ///   - nodes: The names of the services; empty for a file of lines, which has no times.
  ///   - recorded: The evidence that the run's driver has recorded; nil for a file of lines and for a run stored without it.
  package init(
    selfDriven history: History, record: TestRecord, nodes: [String], evidence recorded: Evidence?,
    net: CheckResult,
    availability: Availability?, checker: any Checker
  ) {
    self.init(
      history, net: net, stats: StatsChecker.count(history), availability: availability,
      workload: checker.check(history), clients: nil)
    statesCoverage = true
    add(RecordChecker(record, nodes: nodes, hasServices: true))
    addEvidence(recorded, history, record, nodes: nodes)
    evidence.addCommands(of: record, nodes: nodes, faults: history.faults)
    addOperations(hasChecker: !(checker is NoChecker))
    // Only the driver knows which services are setup jobs.
    for service in recorded == nil ? record.endedServices : [] {
      evidence.add(Evidence.Item(.exitCode(service: service.service(among: nodes)), need: .optional))
    }
    evidence.requireAnyCheck()
  }

  /// The results of a workload, with the verdict on what its nodes have asserted and on the run's evidence.
  ///
  /// - Parameter recorded: Nil for a history without its run.
  package func including(
    _ record: TestRecord, nodes: [String], evidence recorded: Evidence?, _ history: History
  ) -> Results {
    var results = self
    if !record.isEmpty { results.add(RecordChecker(record, nodes: nodes, hasServices: false)) }
    results.addEvidence(recorded, history, record, nodes: nodes)
    if let unread = record.notes(nodes: nodes).first(where: { $0.key.code == .unreadOperations }) {
      results.evidence.add(Evidence.Item(.checker, "--check", count: 0, need: .everyRun, gap: unread.text))
    }
    // The checkers of a workload say themselves when they have too few operations.
    if recorded != nil {
      results.evidence.add(Evidence.Item(.checker, "operations", count: okCount, need: .optional))
    }
    return results
  }

  private var okCount: Int { stats.details["ok-count"]?.integer ?? 0 }

  private mutating func add(_ checker: RecordChecker) {
    assertions = checker.result
    checks = checker.checks
  }

  /// Adds how many operations the checker of `--check` has seen.
  private mutating func addOperations(hasChecker: Bool) {
    let count = stats.details["count"]?.integer ?? 0
    isJudged = hasChecker && (okCount > 0 || workload.validity == .invalid)
    guard hasChecker else { return }
    if isJudged { addFunctionsWithoutSuccess() }
    lacksOperations = !isJudged && (workload.validity != .unknown || workload.needsMore || count == 0)
    let cause =
      count == 0
      ? "no program wrote an `eddy_operation` line." : "none of \(count.counted("operation")) succeeded."
    // A checker that has its own reason says more.
    let reason = workload.needsMore ? nil : workload.reason
    let gap = reason ?? "the checker of --check had nothing to check: \(cause)"
    let subject: String = reason != nil ? workload.cause : count == 0 ? "none" : "none-ok"
    if !isJudged { workload = CheckResult.unknown(gap, cause: subject, details: workload.details) }
    evidence.add(
      Evidence.Item(
        .checker, "operations", count: okCount, need: .run, gap: isJudged ? nil : gap,
        cause: subject))
  }

  /// A few attempts may fail by chance, and so may any number of `cas`. More leave the checker without a part of its input.
  private mutating func addFunctionsWithoutSuccess() {
    guard case .object(let functions)? = stats.details["by-f"] else { return }
    var rare: [String] = []
    for (name, counts) in functions {
      let successes: Int = counts["ok-count"]?.integer ?? 0
      guard successes > 0 || name != "cas" && counts["count"]?.integer ?? 0 >= 10 else {
        rare.append("`\(name)`")
        continue
      }
      evidence.add(
        Evidence.Item(
          .checker, "a success of `\(name)`", count: successes, need: .run,
          ifNever: "no `\(name)` ever succeeded. Let it succeed once, or do not record it."))
    }
    guard !rare.isEmpty else { return }
    stats.note = Diagnostic.note(
      .neverSucceeded, "No \(rare.enumerated(limit: 6, conjunction: "or")) ever succeeded.",
      about: rare.joined())
  }
}

extension CheckTally {
  /// The row for all that is no assertion, command or service.
  package init(judging validity: Validity, because reason: String) {
    self.init(.judge, id: Self.checkersID)
    (count, passes, failures) = (1, validity == .valid ? 1 : 0, validity == .invalid ? 1 : 0)
    if validity == .invalid { failure = reason }
  }

  /// The rows of a run, with the row of its checkers.
  ///
  /// - Parameter failure: Why the run was aborted, and the node to blame if there is one; nil if it was not aborted.
  package static func all(of results: Results?, failure: (reason: String, node: String?)?) -> [CheckTally] {
    if let (reason, node) = failure {
      // The other services have shown nothing.
      var rows = (results?.checks ?? []).filter { $0.kind != .service || $0.id == node || $0.failures > 0 }
      if let index = rows.firstIndex(where: { $0.kind == .service && $0.id == node }) {
        rows[index].count += 1
        rows[index].failures += 1
        rows[index].failure = reason
      }
      return rows + [CheckTally(judging: .invalid, because: reason)]
    }
    guard var others = results else { return [CheckTally(judging: .unknown, because: "")] }
    others.assertions = nil
    others.evidence = Evidence()
    var row = CheckTally(
      judging: others.validity, because: others.anomalies.map(\.reportText).joined(separator: "\n"))
    guard !others.isJudged, row.failures == 0 else { return others.checks + [row] }
    // No checker passes that has not run.
    row.count = 0
    row.passes = 0
    return others.checks + (others.lacksOperations || others.summary.operations != 0 ? [row] : [])
  }
}

package import EddyHistory
import EddyTiming
import EddyWire

// The part of the verdict that follows from a run's evidence.

extension Results {
  /// The gaps that leave the run unknown, those that may be signs of a bug first.
  private var gaps: [Evidence.Item] {
    let gaps = evidence.items.filter(\.leavesRunUnknown)
    return gaps.filter { $0.need == .everyRun } + gaps.filter { $0.need != .everyRun }
  }

  /// The verdict on the evidence, as in `results.json`; nil if there is none, as for a history without its run.
  var evidenceResult: CheckResult? {
    guard !evidence.isEmpty else { return nil }
    let gap = gaps.first?.gap
    var result = CheckResult(gap == nil ? .valid : .unknown, details: evidence.json, reason: gap)
    let skipped = evidence.items.filter { $0.kind == .command && $0.count == 0 && $0.gap == nil }.map(\.name)
    if !skipped.isEmpty {
      result.note = Diagnostic.note(
        .skippedCommands, "This seed did not run \(skipped.enumerated(limit: 4, conjunction: "or")).")
    }
    return result
  }

  /// Every sentence on something that was ignored, skipped or missing. A failure may end a run early, so an invalid run has
  /// none on commands, checkers and random faults.
  package var allWarnings: [Diagnostic] {
    let isInvalid = validity == .invalid
    let items = evidence.items.filter { item in
      !isInvalid || [.service, .sdk, .catalog, .input].contains(item.kind) || item.option == "fault"
    }
    var seen: Set<String> = []
    return (evidence.warnings + items.compactMap(\.warning)).filter { seen.insert($0.text).inserted }
  }

  /// ``allWarnings`` without the reason that the verdict already gives.
  package var warnings: [Diagnostic] {
    let reason = reason
    return allWarnings.filter { $0.text != reason }
  }

  /// Whether the verdict is unknown only because of gaps that other seeds of a sweep can fill.
  package var isIncomplete: Bool {
    var others = self
    others.evidence = Evidence()
    if lacksOperations { others.workload.validity = .valid }
    return others.validity == .valid && gaps.first?.need == .run
  }

  /// Adds the evidence that every kind of run has.
  ///
  /// - Parameter recorded: What the run's driver has recorded; nil if it is not known.
  mutating func addEvidence(_ recorded: Evidence?, _ history: History, _ record: TestRecord, nodes: [String])
  {
    if let recorded { evidence.add(recorded) }
    // An unknown or invalid run has a better reason.
    if validity == .valid, let outage = FinalOutage(history, isSelfDriven: clients == nil) {
      evidence.add(outage.evidence)
    }
    if validity == .valid, let gap = clients?.gapOfNode {
      evidence.add(
        Evidence.Item(.service, "last reply", count: 0, need: .everyRun, gap: gap, cause: "silent"))
    }
    if validity != .invalid, clients != nil, malformedReplies != nil {
      let gap: String =
        "some replies were malformed, so nobody has checked them. Send exactly the fields that the workload has."
      evidence.add(
        Evidence.Item(.service, "readable replies", count: 0, need: .everyRun, gap: gap, cause: "malformed"))
    }
    let unread = UnreadOutput(history).periods
    if let first = unread.first {
      let others: [String] = Array(unread.map(\.node).uniqued().dropFirst())
      let rest: String =
        others.isEmpty
        ? "so the node was not tested after that time"
        : "and later that of \(others.enumerated(limit: 4)), so those nodes were not fully tested"
      let gap =
        "Eddy stopped reading the output of \(first.node) at \(first.start.seconds), \(rest). "
        + "Print only messages on standard output, and log to standard error."
      evidence.add(Evidence.Item(.service, "output", count: 0, need: .everyRun, gap: gap, cause: "unread"))
    }
    if let gap = record.remark(on: ObservationLines.malformedLine, nodes: nodes) {
      evidence.add(
        Evidence.Item(
          .sdk, "readable lines", count: 0, need: .everyRun, gap: gap.text,
          cause: gap.key.subject.joined(separator: " ")))
    }
    let evaluations = checks.filter(\.kind.isAssertion).reduce(0) { $0 + $1.count }
    if evaluations > 0 {
      evidence.add(Evidence.Item(.checker, "assertions", count: evaluations, need: .optional))
    }
  }
}

package import EddyHistory
import EddyProcess
import EddyRaftLab
import EddySimulatedRuns
package import EddyVerdicts

/// The result of a schedule that is over.
extension ScheduleRun {
  /// A seed that is not valid.
  package struct Problem {
    package var finding: SweepFinding
    /// Nil unless its process has ended early.
    var end: Job.End?

    /// The names of a failure's anomalies, without the notes that follow them.
    var symptom: String { finding.symptom?.description ?? finding.text }
  }

  /// Why no seed can run on this machine; nil if seeds can run.
  package var abortReason: String? { sweep.abortReason }

  /// Nil if the schedule was skipped.
  package var verdict: Validity? {
    if isSkipped { return nil }
    guard sweep.earlyEnds.isEmpty else { return .invalid }
    return sweep.conclusion(isWhole: true, areDrawn: false, requiresSeen: false, needsMostSeeds: false)
      .verdict
  }

  /// The seed to look at first; nil if the schedule has passed or was skipped.
  package var problem: Problem? {
    guard let verdict, verdict != .valid else { return nil }
    if let stopIndex { return problem(of: seeds[stopIndex]) }
    let problems: [Problem] = seeds.compactMap(problem(of:))
    return problems.first { $0.finding.kind == .failing }
      ?? problems.first { $0.finding.kind == .undecided } ?? problems.first
  }

  private func problem(of seed: UInt64) -> Problem? {
    guard let end = sweep.earlyEnds[seed] else { return findings[seed].map { Problem(finding: $0) } }
    let text = end.excess == nil ? "its process exited early (\(end.exit))" : "exceeded a resource limit"
    return Problem(finding: SweepFinding(seed: seed, kind: .ended, text: text), end: end)
  }

  /// The first reason for an Unknown verdict that no other seed can remove, such as missing state lines.
  var lastingGap: SweepFinding? { seeds.compactMap { findings[$0] }.first { $0.kind == .undecided } }

  /// Why the verdict is Unknown; empty for any other verdict. A lasting gap hides the others, which it usually causes.
  fileprivate var gaps: [Diagnostic] {
    guard verdict == .unknown else { return [] }
    let gaps = sweep.tally.evidence.gaps(isWhole: true, needsCatalog: false)
    guard let finding = lastingGap ?? (gaps.isEmpty ? problem?.finding : nil) else { return gaps }
    let reason = String(finding.text.prefix { !$0.isNewline })
    let cause = evidence[finding.seed]?.evidence.cause(of: finding.text) ?? finding.cause ?? reason
    return [.warning(.missingEvidence, "in seed \(finding.seed), \(reason)", about: cause)]
  }

  /// Such as `passed   churn (10 seeds)`.
  package var line: String {
    let count = "(\(seeds.count.counted("seed"))\(sweep.tally.isReproducible ? "" : ", not reproducible"))"
    return switch verdict {
    case .valid: "passed   \(schedule.name) \(count)"
    case .unknown: "unknown  \(schedule.name) \(count)"
    case .invalid:
      "failed   \(schedule.name)" + (problem.map { " (seed \($0.finding.seed)): \($0.symptom)" } ?? "")
    case nil: "not run  \(schedule.name)"
    }
  }
}

extension [ScheduleRun] {
  /// Each reason for an Unknown verdict once, with the schedules that have it.
  package var gaps: [(reason: Diagnostic.Key, line: String)] {
    let all = flatMap { run in run.gaps.map { (schedule: run.schedule.name, key: $0.key, text: $0.text) } }
    return all.map(\.key).uniqued().map { reason in
      let same = all.filter { $0.key == reason }
      return (reason, "\(same.map(\.schedule).uniqued().enumerated(limit: 4)): \(same[0].text)")
    }
  }
}

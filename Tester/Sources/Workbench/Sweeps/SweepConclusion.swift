import EddyHistory
package import EddyReport
import EddyRun
package import EddyVerdicts

/// The verdict on a sweep, with its table and its warnings: for `eddy simulate --seeds` and for `eddy summary`.
package struct SweepConclusion {
  struct Scope {
    /// The number of seeds that were run.
    var seedCount: Int
    /// Whether every seed that was asked for has run, or was left out by `--budget`.
    var isComplete: Bool
    /// Whether those are all seeds of the sweep, and not a part.
    var isWhole: Bool
    /// Whether each seed has a plan of its own.
    var areDrawn: Bool
    var requiresSeen: Bool
    var knownFailures: [String] = []
    /// Whether most seeds must have tested enough. Otherwise one is enough.
    var needsMostSeeds = true
    var sites: [SiteTrial] = []
    var noun: String = "seed"
  }

  /// The number of warnings and of notes that the console shows.
  private static let lineLimit = (warnings: 10, notes: 8)

  package let verdict: Validity
  package var table: CheckTable
  /// The names of the faults of `--suite`, from seed 1 on.
  package var faultNames: [String] = []
  private let sites: [SiteTrial]
  /// The faults of `--suite` that the seeds leave out, in sentences.
  package var omissions: String?
  /// Whether the command that the user has typed accepts none of the flags that the lines could suggest.
  package var hasFixedFlags: Bool = false
  /// Why the sweep is unknown, if gaps in its evidence are the reason.
  let gaps: String?
  private let lines: [EvidenceSum.Line]
  private let seedCount: Int
  private let noun: String
  private let isWhole: Bool
  private let tally: SweepTally
  /// The warnings on known failures that had no effect.
  private var unused: [Diagnostic] = []

  init(_ tally: SweepTally, _ scope: Scope) {
    var missing = tally.evidence.gaps(
      isWhole: scope.isWhole && scope.isComplete, needsCatalog: scope.requiresSeen,
      isCutShort: tally.isOutOfTime
    ).map(\.text)
    if let gap = tally.budgetGap { missing.insert(gap, at: 0) }
    if let gap = tally.gap(among: scope.sites) { missing.insert(gap, at: 0) }
    if missing.isEmpty, scope.needsMostSeeds, scope.isWhole,
      let shortage = tally.shortage(among: scope.seedCount)
    {
      missing = [shortage]
    }
    // A sweep of one seed has the verdict of that seed's run.
    if scope.isWhole, scope.isComplete, scope.seedCount > 1 || tally.isOutOfTime,
      let gap = tally.gapOfDrivers(known: scope.knownFailures)
    {
      missing.append(gap)
    }
    if scope.requiresSeen, scope.seedCount > 0,
      !tally.table(of: scope.seedCount, verdict: .valid, isComplete: scope.isComplete).rows.contains(where: {
        $0.tally.kind.isAssertion || $0.tally.kind == .command
      })
    {
      missing.append("--require-seen found no assertions or test commands. Add some, or remove the flag.")
    }
    let ofSeeds = tally.verdict(on: scope.seedCount, areDrawn: scope.areDrawn)
    let verdict = Validity.merge([ofSeeds, missing.isEmpty ? .valid : .unknown])
    let more = missing.count > 3 ? ["… and \((missing.count - 3).counted("more reason"))."] : []
    gaps =
      verdict == .unknown && !missing.isEmpty ? (missing.prefix(3) + more).joined(separator: "\n  ") : nil
    lines = tally.evidence.lines
    (seedCount, noun, isWhole, sites) = (scope.seedCount, scope.noun, scope.isWhole, scope.sites)
    self.tally = tally
    table = tally.table(of: scope.seedCount, verdict: verdict, isComplete: scope.isComplete)
    table.doubt = tally.abortReason ?? gaps ?? table.doubt
    table.requiresSeen = scope.requiresSeen && scope.isComplete
    self.verdict = table.missesRequired ? .invalid : verdict
    table.warnings = lines.map(text)
    table.warnings += tally.suspicions.map { Diagnostic.note(.remark, $0.lineOfSuspicion).line }
    if tally.isOutOfTime {
      let text: String = "--budget ended the sweep after \(scope.seedCount.counted("seed"))."
      table.warnings.append(Diagnostic.note(.remark, text).line)
    }
    // Seeds that have not run may still have the failure.
    if scope.isWhole, scope.isComplete, !tally.isOutOfTime {
      unused += Self.absences(in: table, tally, scope)
    }
    table.warnings += unused.map(\.line)
  }

  /// Makes the result say which faults of `--suite` the seeds leave out.
  ///
  /// - Parameter later: The sentences on those after the last seed.
  mutating func describeOmissions(of seeds: SeedRanges, after later: String?) {
    guard !tally.suite.seeds.isEmpty, let last = seeds.ranges.last?.upperBound else { return }
    omissions = later
    let count: Int = Int(clamping: last) - seeds.count
    guard count > 0 else { return }
    let earlier = "Skipped \(count.counted("fault")) before seed \(last), which --seeds 1..\(last) includes."
    omissions = earlier.continued(with: [later ?? ""])
  }

  /// A warning for each known failure that no seed has.
  private static func absences(in table: CheckTable, _ tally: SweepTally, _ scope: Scope) -> [Diagnostic] {
    let others: [String] = table.failures.filter { !$0.isKnown }.map(\.signature.title)
    let advice =
      others.isEmpty
      ? "If the bug is fixed, remove the entry."
      : "If the bug is not fixed, compare the entry with the failures that occurred: \(others.enumerated(limit: 4))."
    let seeds = scope.seedCount.counted("seed")
    return scope.knownFailures.filter { !tally.hasFailure(matching: $0) }.map { name in
      Diagnostic.warning(
        .knownFailureAbsent, "the known failure \(name) did not occur in \(seeds). \(advice)", about: name)
    }
  }

  private func text(of line: EvidenceSum.Line) -> String {
    let first = line.seedCount < seedCount ? ", first in seed \(line.firstSeed)" : ""
    return line.diagnostic.line(scope: line.seedCount.counted("seed") + first)
  }

  /// The warnings for the console, each once.
  package var warnings: [String] {
    shown(lines.filter(\.isWarning), limit: Self.lineLimit.warnings, noun: "more warning")
      + unused.map(\.line)
  }

  /// The notes for the console, each once.
  ///
  /// - Parameter replayed: The seed that is explained next. A line that ended the reading of a node is its likely cause.
  package func notes(withRoutine: Bool, replayed: UInt64? = nil) -> [String] {
    var notes: [EvidenceSum.Line] = lines.filter {
      !$0.isWarning && (withRoutine || !$0.diagnostic.isRoutine)
    }
    let unread: [EvidenceSum.Line] = notes.filter { $0.diagnostic.key.code == .unreadLine }
    if unread.count == 1, unread[0].firstSeed == replayed { notes.removeAll { $0 == unread[0] } }
    return shown(notes, limit: Self.lineLimit.notes, noun: "more note")
  }

  private func shown(_ lines: [EvidenceSum.Line], limit: Int, noun: String) -> [String] {
    let rest =
      "… and \((lines.count - limit).counted(noun))."
      + (hasFixedFlags ? "" : " Use --junit to list them all.")
    return lines.prefix(limit).map(text) + (lines.count > limit ? [rest] : [])
  }

  package var report: SweepReport {
    // A sweep that has not run all of its seeds cannot pass.
    let shown: Validity = verdict == .valid && table.doubt != nil ? .unknown : verdict
    var report = SweepReport(table, verdict: shown, because: reason(for: shown))
    report.neverVaried = tally.neverVaried ?? []
    report.faults = tally.faults
    report.sites = SiteTable(sites, isPart: !isWhole, outcome: tally.outcome(of:))
    report.suite = tally.suite
    report.suite.names = faultNames.compactMap { SuiteFaultName($0) }
    report.suite.unknown = Set(tally.findings.filter(\.kind.isUnknown).map(\.seed))
    report.suite.omissions = omissions
    if verdict == .unknown, tally.budgetGap == nil, let first = tally.firstFinding, !first.command.isEmpty {
      report.unknown = (first.seed, first.shortCommand ?? first.command)
    }
    (report.suspicions, report.noun) = (tally.suspicions, noun)
    return report
  }

  private func reason(for shown: Validity) -> String {
    // A findings file also has the failures of batches that were interrupted.
    let seeds: String =
      max(seedCount, tally.failing).counted(noun) + (tally.isOutOfTime ? " before --budget ran out" : "")
    switch shown {
    case .valid: return "no \(table.failures.isEmpty ? "" : "new ")failures in \(seeds)."
    case .invalid:
      guard tally.failing > 0 else { return table.remarkOnUnseen ?? "" }
      let count: Int = table.failures.count(where: { !$0.isKnown })
      return "\(count.counted("distinct failure")) in \(tally.failing.grouped) of \(seeds)."
    case .unknown:
      guard verdict == .unknown, gaps == nil, let first = tally.firstFinding else { return table.doubt ?? "" }
      return "in seed \(first.seed), \(first.text)"
    }
  }
}

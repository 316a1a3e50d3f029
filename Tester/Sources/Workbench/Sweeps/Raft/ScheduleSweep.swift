package import EddyHistory
import EddyProcess
package import EddyRaftLab
import EddySimulatedRuns
package import EddyVerdicts

/// The seeds of one schedule, each in a separate job, with the verdict that `eddy simulate --seeds` gives them.
///
/// The result does not depend on the order in which the jobs end.
package final class ScheduleSweep {
  /// A seed that is not valid.
  package struct Problem {
    package var finding: SweepFinding
    package var end: Job.End

    /// The names of a failure's anomalies, without the notes that follow them.
    package var symptom: String { finding.symptom?.description ?? finding.text }

    /// Whether the node was only too slow or too wasteful.
    var isMissedLimit: Bool {
      guard case .anomalies(let names)? = finding.symptom else { return false }
      return names.allSatisfy { RaftLimit(rawValue: $0) != nil }
    }
  }

  /// The number of spare seeds that a schedule gets, unless the user has chosen its seeds.
  package static let spareSeedCount = 20

  package let schedule: RaftSchedule
  /// Whether a missed limit costs only separate points. Later seeds then still run, because they may break a safety rule.
  package let isSeparate: Bool
  private var seeds: [UInt64]
  /// Added one at a time while a required situation has not occurred, so that a correct node does not fail by chance.
  private var spareSeeds: ArraySlice<UInt64>
  /// The flags of `eddy simulate` without a seed, and the program.
  private let arguments: [String]

  private var startedCount = 0
  private var running: Set<Int> = []
  /// The index of the first seed known to end the sweep.
  private var stopIndex: Int?
  /// By the index of the seed.
  private var problemsByIndex: [Int: Problem] = [:]
  /// By seed, for the findings that report a gap in the evidence.
  private var causes: [UInt64: String] = [:]
  private var tally = SweepTally()
  /// Why no seed can run on this machine; nil if seeds can run.
  package var abortReason: String? { tally.abortReason }
  /// The total time of the jobs.
  package private(set) var duration = Duration.zero
  /// Whether an earlier schedule has failed, so that this schedule has no result.
  package var isSkipped = false

  package init(
    _ schedule: RaftSchedule, seeds: [UInt64], spareSeeds: [UInt64], arguments: [String],
    isSeparate: Bool = false
  ) {
    (self.schedule, self.seeds, self.arguments, self.isSeparate) = (schedule, seeds, arguments, isSeparate)
    self.spareSeeds = spareSeeds[...]
  }

  // MARK: Running

  package var hasStopped: Bool { stopIndex != nil }
  var isOver: Bool { !needs(startedCount) && !running.contains(where: needs) }

  private func needs(_ index: Int) -> Bool { !isSkipped && index <= stopIndex ?? seeds.count - 1 }

  /// The arguments of `eddy` that run one seed and store the run.
  package func command(for seed: UInt64, flags: [String] = []) -> [String] {
    ["simulate", "--seed", "\(seed)"] + flags + arguments
  }

  /// The job of the next seed; nil if no more seeds are needed.
  func nextJob(flags: [String], bounds: Job.Bounds?, then: @escaping () -> Void) -> Job? {
    guard needs(startedCount) else { return nil }
    let (index, seed) = (startedCount, seeds[startedCount])
    startedCount += 1
    running.insert(index)
    var reports: [JobMessage] = []
    return Job(
      arguments: ["simulate", "--seeds", "\(seed)..\(seed)"] + flags + arguments, bounds: bounds,
      isNeeded: { self.needs(index) }, reported: { reports.append($0) },
      ended: { end in
        guard !end.wasCanceled else { return }
        assert(self.running.contains(index), "a job ends once")
        self.running.remove(index)
        self.take(reports, end, at: index)
        self.addSpareSeedIfNeeded()
        then()
      })
  }

  private func take(_ reports: [JobMessage], _ end: Job.End, at index: Int) {
    duration += end.duration
    // Only one finding of a seed counts for the verdict.
    var finding: SweepFinding?
    var hasRun = false
    for message in reports {
      switch message {
      case .finding(let found) where found.kind != .doubtful: finding = found
      case .ran: hasRun = true
      default: tally.add(message)
      }
    }
    if end.excess != nil || !hasRun {
      let text = end.excess == nil ? "its process exited early (\(end.exit))" : "exceeded a resource limit"
      finding = SweepFinding(seed: seeds[index], kind: .ended, text: text)
    }
    guard let finding else { return }
    tally.add(.finding(finding))
    for case .evidence(let run) in reports { causes[finding.seed] = run.evidence.cause(of: finding.text) }
    let problem = Problem(finding: finding, end: end)
    problemsByIndex[index] = problem
    if finding.kind.isUnknown || isSeparate && problem.isMissedLimit { return }
    stopIndex = min(index, stopIndex ?? index)
  }

  private func addSpareSeedIfNeeded() {
    guard isOver, verdict == .unknown, lastingGap == nil, let seed = spareSeeds.popFirst() else { return }
    seeds.append(seed)
  }

  // MARK: The result, once the sweep is over

  private var problems: [Problem] { problemsByIndex.sorted { $0.key < $1.key }.map(\.value) }

  private var conclusion: SweepConclusion {
    SweepConclusion(
      tally,
      .init(
        seedCount: seeds.count, isComplete: true, isWhole: true, areDrawn: false, requiresSeen: false,
        needsMostSeeds: false))
  }

  /// Nil if the schedule was skipped.
  package var verdict: Validity? { isSkipped ? nil : conclusion.verdict }

  /// The seed to look at first; nil if the schedule has passed or was skipped.
  package var problem: Problem? {
    guard let verdict, verdict != .valid else { return nil }
    if let stopIndex { return problemsByIndex[stopIndex] }
    let problems = problems
    return problems.first { $0.finding.kind == .failing }
      ?? problems.first { $0.finding.kind == .undecided } ?? problems.first
  }

  /// The first reason for an Unknown verdict that no other seed can remove, such as missing state lines.
  package var lastingGap: SweepFinding? { problems.map(\.finding).first { $0.kind == .undecided } }

  /// Why the verdict is Unknown; empty for any other verdict. A lasting gap hides the others, which it usually causes.
  var gaps: [Diagnostic] {
    guard verdict == .unknown else { return [] }
    let gaps = tally.evidence.gaps(isWhole: true, needsCatalog: false)
    guard let finding = lastingGap ?? (gaps.isEmpty ? problem?.finding : nil) else { return gaps }
    let reason = String(finding.text.prefix { !$0.isNewline })
    let cause = causes[finding.seed] ?? finding.cause ?? reason
    return [.warning(.missingEvidence, "in seed \(finding.seed), \(reason)", about: cause)]
  }

  /// Such as `passed   churn (10 seeds)`.
  package var line: String {
    let count = "(\(seeds.count.counted("seed"))\(tally.isReproducible ? "" : ", not reproducible"))"
    return switch verdict {
    case .valid: "passed   \(schedule.name) \(count)"
    case .unknown: "unknown  \(schedule.name) \(count)"
    case .invalid:
      "failed   \(schedule.name)" + (problem.map { " (seed \($0.finding.seed)): \($0.symptom)" } ?? "")
    case nil: "not run  \(schedule.name)"
    }
  }
}

extension [ScheduleSweep] {
  /// Each reason for an Unknown verdict once, with the schedules that have it.
  package var gaps: [(reason: Diagnostic.Key, line: String)] {
    let all = flatMap { sweep in
      sweep.gaps.map { (schedule: sweep.schedule.name, key: $0.key, text: $0.text) }
    }
    return all.map(\.key).uniqued().map { reason in
      let same = all.filter { $0.key == reason }
      return (reason, "\(same.map(\.schedule).uniqued().enumerated(limit: 4)): \(same[0].text)")
    }
  }
}

import EddyHistory
package import EddyRaftLab
import EddySimulatedRuns
import EddyVerdicts

/// Runs a schedule of the Raft lab as a ``SeedSweep`` with one process per seed, up to the first failure.
///
/// The first failure is that in the order of the schedules and their seeds, whichever process ends first.
package final class ScheduleRun {
  /// The number of spare seeds that a schedule gets, unless the user has chosen its seeds.
  package static let spareSeedCount = 20

  package let schedule: RaftSchedule
  /// Whether a missed limit costs only separate points. Later seeds then still run, because they may break a safety rule.
  let isSeparate: Bool
  /// The flags of `eddy simulate` without a seed, and the program.
  private let arguments: [String]
  /// The schedule before it in its step.
  private let previous: ScheduleRun?
  let sweep: SeedSweep
  /// The seeds of ``sweep``, in the order in which they start.
  private(set) var seeds: [UInt64]
  /// Added one at a time while a required situation has not occurred, so that a correct node does not fail by chance.
  private var spareSeeds: ArraySlice<UInt64>
  /// The index of the first seed known to end the schedule. It only decreases, so a canceled seed is never needed again.
  private(set) var stopIndex: Int?
  /// The one finding of each seed that counts for the verdict.
  private(set) var findings: [UInt64: SweepFinding] = [:]
  private(set) var evidence: [UInt64: SeedEvidence] = [:]

  package init(
    _ schedule: RaftSchedule, after previous: ScheduleRun?, seeds: [UInt64], spareSeeds: [UInt64],
    arguments: [String], isSeparate: Bool = false, bounds: Job.Bounds? = nil,
    runTest: @escaping Job.TestRunner
  ) {
    (self.schedule, self.previous, self.isSeparate) = (schedule, previous, isSeparate)
    (self.seeds, self.spareSeeds, self.arguments) = (seeds, spareSeeds[...], arguments)
    // The caller's queue decides how many jobs run at a time.
    sweep = SeedSweep(seeds: SeedRanges(seeds.map { $0...$0 }), mayGrow: true, jobs: .max, isPinned: true) {
      let range: String = "\($0.seeds.lowerBound)..\($0.seeds.upperBound)"
      let pin: [String] = $0.processor.map { ["--processor", "\($0)"] } ?? []
      return runTest(["simulate", "--seeds", range] + pin + arguments)
    }
    sweep.urgent = seeds[...]
    sweep.bounds = bounds
    sweep.received = { [weak self] in self?.take($0) }
    sweep.changed = { [weak self] _ in self?.advance() }
  }

  /// Whether an earlier schedule has failed, so that this schedule has no result.
  package var isSkipped: Bool { previous.map { $0.hasStopped || $0.isSkipped } ?? false }
  var hasStopped: Bool { stopIndex != nil }
  /// Whether all seeds that it needs have run.
  package var isOver: Bool { nextSeed == nil && !sweep.running.contains(where: needs) }

  /// The job for a slot of a ``JobQueue``; nil if no more seeds are needed.
  package func nextJob(in slot: Int) -> Job? {
    guard let seed = nextSeed, var job = sweep.nextBatch(of: (seed...seed, []), in: slot) else { return nil }
    job.isNeeded = { self.needs(seed) }
    return job
  }

  /// The arguments of `eddy` that run one seed and store the run.
  package func command(for seed: UInt64, flags: [String] = []) -> [String] {
    ["simulate", "--seed", "\(seed)"] + flags + arguments
  }

  private var nextSeed: UInt64? { sweep.urgent.first.flatMap { needs($0) ? $0 : nil } }

  private func needs(_ seed: UInt64) -> Bool {
    !isSkipped && stopIndex.map { seeds[...$0].contains(seed) } ?? true
  }

  private func take(_ message: JobMessage) {
    if case .evidence(let run) = message, !run.evidence.warnings.isEmpty { evidence[run.seed] = run }
    guard case .finding(let finding) = message, finding.kind != .doubtful else { return }
    findings[finding.seed] = finding
    if !finding.kind.isUnknown, !(isSeparate && finding.isMissedLimit) { stop(at: finding.seed) }
  }

  private func stop(at seed: UInt64) {
    guard let index = seeds.firstIndex(of: seed) else { preconditionFailure("a job runs only its own seed") }
    stopIndex = min(index, stopIndex ?? index)
  }

  private func advance() {
    // Any order
    for seed in sweep.earlyEnds.keys { stop(at: seed) }
    guard isOver, verdict == .unknown, lastingGap == nil, let seed = spareSeeds.popFirst() else { return }
    seeds.append(seed)
    sweep.append(seed)
  }
}

extension SweepFinding {
  /// Whether the node was only too slow or too wasteful.
  fileprivate var isMissedLimit: Bool {
    guard case .anomalies(let names)? = symptom else { return false }
    return names.allSatisfy { RaftLimit(rawValue: $0) != nil }
  }
}

extension [ScheduleRun] {
  /// The next job of a step's schedules; nil if all jobs have started.
  package func nextJob(in slot: Int) -> Job? {
    for schedule in self {
      if let job = schedule.nextJob(in: slot) { return job }
    }
    return nil
  }
}

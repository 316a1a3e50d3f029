package import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyRunner
import EddySimulatedRuns
package import EddyTiming
package import EddyVerdicts

/// Runs a range of seeds in batches, and adds up what they find. Each batch is a process of its own; `jobs` of them run
/// at a time.
///
/// A batch is a fork, so it inherits the prepared test. It reports each seed that it has run, with a ``SweepFinding`` if
/// the seed fails or is in doubt. If its process ends early, its current seed counts as a failure too, and another
/// process goes on after that seed.
package final class SeedSweep {
  /// The work of one fork.
  package struct Batch {
    package let seeds: ClosedRange<UInt64>
    /// The seeds whose plans these seeds may take; see ``SweepGuide``.
    package let plans: [UInt64]
    package let processor: Int32?
    /// The runs that earlier batches have stored, in any order.
    package var keptRuns: [KeptRun] = []
    /// The failures that earlier batches have found.
    package var failures: Set<FailureSignature> = []
  }

  /// The seeds of a batch, and those of them that are left for a process.
  private typealias Rest = (batch: ClosedRange<UInt64>, seeds: ClosedRange<UInt64>)

  private static let largestBatch: UInt64 = 50
  /// A run of programs takes so long that the start of a process for a few of them does not count. Small batches show
  /// progress, and an interrupted sweep loses little.
  private static let largestBatchOfPrograms: UInt64 = 5
  /// The check of a saved crash state is much shorter.
  private static let largestBatchOfStates: UInt64 = 20

  /// Read once, so that sweeps that share a queue agree: the list begins with whichever CPU this process runs on.
  private static let allowedProcessors: [Int32] = System.allowedProcessors

  private let runBatch: (Batch) -> Int32
  /// Those that it began with, and those that they have led to.
  package private(set) var seeds: SeedRanges
  /// Those with which all shards began.
  private let whole: SeedRanges
  /// Whether a failure or an error has ended the sweep, apart from the running batches.
  private var isEnding: Bool = false
  /// The seeds that no batch has begun.
  private var waiting: SeedRanges
  /// What is left of batches whose processes have ended early.
  private var rests: [Rest] = []
  private let recorder: SweepRecorder?
  private let jobs: Int
  /// Whether each job and its programs keep to one processor.
  private let isPinned: Bool
  /// The CPU of each job. Empty if the jobs choose their own: a single job takes whichever CPU is free when a run starts.
  private let processors: [Int32]
  private var finished = 0
  /// The seeds that running batches have finished. They count only for the progress line until their batch ends.
  private var finishedInBatches = 0
  /// The latest progress of each running seed that is slow, by the first seed of its batch.
  private var slowSeeds: [UInt64: String] = [:]
  /// With ``endsAtFailure``, the failing seed at which each batch stops.
  private var firstFailure: [ClosedRange<UInt64>: UInt64] = [:]
  /// The findings that were not taken yet.
  private var findings: FindingQueue = FindingQueue()
  private var repeated: RepeatedFailure
  private(set) var tally = SweepTally()
  /// The first seed of each process that is running.
  private(set) var running: Set<UInt64> = []
  /// How each process ended that did not finish its seeds and was not canceled, by the seed that it was at.
  private(set) var earlyEnds: [UInt64: Job.End] = [:]
  /// The total time of the processes that were not canceled.
  private(set) var duration: Duration = .zero
  /// Nil unless the guidance of programs chooses plans.
  private var guide: SweepGuide?
  /// The signal that interrupted the sweep; nil if none did.
  package private(set) var interruption: Signal?
  /// The seed that had been running longest when the batches were stopped.
  package private(set) var stopped: (seed: UInt64, start: Instant)?
  package var pace: SweepPace = SweepPace()

  /// Why a batch could not run its seeds, for a reason that is not theirs; nil if all could.
  package var abortReason: String? { tally.abortReason }

  /// Whether no more seeds are begun once one has failed.
  package var endsAtFailure = false
  /// Whether it runs one test to find out if that is flaky. It then ends if its first seeds all fail in the same way.
  package var seeksFlakiness: Bool = false
  /// Whether the other jobs wait for the first batch, which will probably end the sweep.
  package var runsFirstAlone: Bool = false
  /// The seeds to run first, in this order. A guided sweep must keep its own.
  package var urgent: ArraySlice<UInt64> = []
  /// The runs that the batches have stored, by seed.
  package private(set) var keptRuns: [UInt64: KeptRun] = [:]
  /// The names of the known failures. The batches match them, and the sweep points out those that never occur.
  package var knownFailures: [String] = []
  package var sites: [SiteTrial] = []
  /// What the summary and the verdict call a seed.
  package var noun: String = "seed"
  /// The command that repeats the run of a seed, which may take one of these plans; nil if there is none.
  package var command: (_ seed: UInt64, _ plans: [UInt64]) -> String? = { _, _ in nil }
  /// Called when the sweep has progressed, or may have findings to take.
  package var changed: (SeedSweep) -> Void = { _ in }
  /// Called with each message of a batch.
  var received: (JobMessage) -> Void = { _ in }
  /// What each process may use. One that uses more fails at its seed.
  var bounds: Job.Bounds?

  /// - Parameters:
  ///   - whole: The seeds of all shards, if it is one.
  ///   - mayGrow: Whether seeds may lead to further ones.
  ///   - isPinned: Whether each job keeps to one processor, as it does with programs.
  ///   - isGuided: Whether later seeds take the plans that hold records.
  ///   - recorder: Writes the findings to a file, and knows those of an earlier sweep that was interrupted.
  ///   - runBatch: Called in each fork. Prints its messages on standard output, and returns its exit code.
  package init(
    seeds: SeedRanges, of whole: SeedRanges? = nil, mayGrow: Bool = false, jobs: Int, isPinned: Bool,
    isGuided: Bool = false,
    recorder: SweepRecorder? = nil, runBatch: @escaping (Batch) -> Int32
  ) {
    let jobs = mayGrow ? jobs : min(jobs, seeds.count)
    precondition(jobs > 0, "a sweep needs a job and a seed")
    self.runBatch = runBatch
    let whole: SeedRanges = whole ?? seeds
    let seeds: SeedRanges = seeds.adding((recorder?.earlier?.added ?? []).filter { !whole.contains($0) })
    (self.seeds, self.whole) = (seeds, whole)
    self.isPinned = isPinned
    processors = isPinned && jobs > 1 ? Self.allowedProcessors : []
    self.jobs = jobs
    self.recorder = recorder
    // Listed seeds must each run as they do alone.
    guide = isGuided ? seeds.contiguous.map(SweepGuide.init) : nil
    let done = recorder?.earlier?.done ?? SeedRanges()
    waiting = done.missing(from: seeds)
    finished = done.count
    repeated = RepeatedFailure(among: seeds)
    let earlier: [SweepFinding] = (recorder?.earlier?.findings ?? []).filter { done.contains($0.seed) }
    for finding in earlier.sorted(by: { $0.seed < $1.seed }) {
      findings.add(finding, of: nil, at: pace.now())
      tally.add(.finding(finding))
      repeated.add(finding)
    }
    for run in recorder?.earlier?.runs ?? [] where done.contains(run.seed) {
      tally.add(.checks(run))
      guide?.add(run)
    }
    for run in recorder?.earlier?.evidence ?? [] where done.contains(run.seed) { tally.add(.evidence(run)) }
  }

  /// Whether every seed was run, or left out by `--budget`.
  package var isComplete: Bool { finished == seeds.count || tally.isOutOfTime }

  /// - Parameters:
  ///   - isWhole: Whether the seeds are not a part of a larger sweep.
  ///   - areDrawn: Whether each seed has a plan of its own.
  ///   - needsMostSeeds: Whether most seeds must have tested enough. Otherwise one is enough.
  package func conclusion(isWhole: Bool, areDrawn: Bool, requiresSeen: Bool, needsMostSeeds: Bool = true)
    -> SweepConclusion
  {
    SweepConclusion(
      tally,
      .init(
        seedCount: finished, isComplete: isComplete, isWhole: isWhole, areDrawn: areDrawn,
        requiresSeen: requiresSeen, knownFailures: knownFailures, needsMostSeeds: needsMostSeeds,
        sites: sites,
        noun: noun
      ))
  }

  private var isNotFlaky: Bool { seeksFlakiness && repeated.isEstablished }

  /// Says that the first seeds all fail in the same way; nil if they do not.
  package var remarkOnFirstSeeds: String? {
    guard repeated.isEstablished else { return nil }
    let start: String = "The first \(RepeatedFailure.seedCount) seeds all fail in the same way"
    return seeksFlakiness
      ? "\(start), so this is not flaky. Check that it passes without Eddy."
      : "\(start). Later seeds that do so are not listed."
  }

  /// Whether threads or processes of one command have run side by side, or a timer was late.
  package var hasVaried: Bool { tally.neverVaried != [Evidence.everyOrder] }

  /// What the seeds have found, in their order.
  package var allFindings: [SweepFinding] { tally.findings.sorted { $0.seed < $1.seed } }

  /// The seed to look at first; nil if there is none.
  package var first: UInt64? { tally.firstFinding?.seed }

  /// Whether the first failing seed was aborted.
  package var beginsWithAbort: Bool {
    if case .failure? = tally.firstFinding?.symptom { true } else { false }
  }

  package func hasEndedProcess(_ seed: UInt64) -> Bool {
    tally.findings.contains { $0.seed == seed && $0.kind == .ended }
  }

  /// Records what no batch reports, such as the cause of a failure, also for `eddy summary`.
  package func add(_ message: JobMessage) {
    tally.add(message)
    recorder?.append(message)
  }

  /// Adds a seed, which runs in a process of its own.
  func append(_ seed: UInt64) {
    precondition(!seeds.contains(seed), "a seed runs once")
    (seeds, waiting) = (seeds.adding([seed]), waiting.adding([seed]))
    urgent.append(seed)
  }

  /// The plans that a seed may take; see ``SweepGuide``.
  package func plans(for seed: UInt64) -> [UInt64] { guide?.plans(for: seed) ?? [] }

  /// The figures of the sweep, such as `50 seeds, 19 failing`, or `20 of 50 seeds, 3 failing` if it is not complete.
  package var summary: String {
    let left = seeds.count - finished
    let count = left == 0 ? "" : "\(finished) of "
    // Parallel jobs, and a sweep that was resumed, can find more than one failure.
    let stop = tally.failing == 1 ? "stopped at the first failure; " : "stopped after a failure; "
    var cause = endsAtFailure && interruption == nil && abortReason == nil ? stop : ""
    if isNotFlaky { cause = "stopped after the same failure in each; " }
    if tally.isOutOfTime { cause = "stopped by --budget; " }
    let rest = left == 0 ? "" : " (\(cause)\(left) \(noun)\(left == 1 ? " was" : "s were") not run)"
    return "\(count)\(seeds.count) \(noun)\(seeds.count == 1 ? "" : "s"), \(tally.summary)\(rest)"
  }

  /// Such as `20/50 seeds done, 3 failing; about 9 s left`, followed by the progress of the lowest slow seed.
  package var progress: String {
    let counts = "\(finished + finishedInBatches)/\(seeds.count) \(noun)s done, \(tally.summary)"
    let slow: String? = slowSeeds.keys.min().flatMap { slowSeeds[$0] }
    let parts: [String?] = [counts, pace.timeLeft(for: seeds.count - finished - finishedInBatches), slow]
    return parts.compactMap(\.self).joined(separator: "; ")
  }

  /// Takes the findings that are ready to be shown; see ``FindingQueue``. An incomplete run gets no line of its own.
  package func takeFindings() -> [SweepFinding] {
    findings.take(at: pace.now()).filter { $0.kind != .incomplete && !repeated.isRepeated(by: $0) }
  }

  /// Runs all batches, or until a signal or the budget ends them. No process is left.
  package func run() throws {
    changed(self)
    defer {
      findings.endAllBatches()
      changed(self)
    }
    if runsFirstAlone {
      var first: Job? = nextBatch(of: (seeds.bounds, []), in: 0)
      interruption = try JobQueue(atOnce: 1) { _ in first.take() }.run(until: pace.deadline)
    }
    if guide == nil, interruption == nil { try run((seeds.bounds, [])) }
    while interruption == nil, !pace.isOutOfTime, let round = guide?.nextRound() { try run(round) }
    if pace.isOutOfTime, !isComplete, interruption == nil, abortReason == nil {
      add(.outOfTime(gap: budgetGap))
    }
  }

  /// Why a sweep that the budget has just ended cannot pass; nil if it can.
  var budgetGap: String? {
    let none: String? = pace.count == 0 ? "no seed finished within --budget." : nil
    guard let (seed, start) = stopped, let deadline = pace.deadline,
      none != nil || pace.suggestsHang(deadline - start)
    else { return none }
    return """
      \(none ?? "a seed may be hanging. The slowest seed that finished took \(pace.longest.short).")
        Seed \(seed) was stopped after \((deadline - start).short). Raise --budget, or run it alone:
        \(command(seed, plans(for: seed)) ?? "--seed \(seed)")
      """
  }

  private func run(_ round: SweepGuide.Round) throws {
    let queue = try JobQueue(atOnce: jobs) { self.nextBatch(of: round, in: $0) }
    // The wait for a seed can run out while no batch reports anything.
    queue.everySecond { if !self.findings.isEmpty { self.changed(self) } }
    interruption = try queue.run(until: pace.deadline)
  }

  /// Removes and returns the seeds of a round for the next process; nil if none is left.
  private func takeSeeds(of round: ClosedRange<UInt64>) -> Rest? {
    if let rest = rests.popLast() { return rest }
    while guide == nil, let single = urgent.popFirst().map({ $0...$0 }) {
      guard waiting.contains(single.lowerBound) else { continue }
      waiting = SeedRanges([single]).missing(from: waiting)
      return Rest(single, single)
    }
    guard let first = waiting.ranges.first?.lowerBound, first <= round.upperBound else { return nil }
    // The batches of other jobs run to their end after a failure, and the seeds of programs take long.
    let ofPrograms: UInt64 =
      sites.last?.isState == true ? Self.largestBatchOfStates : Self.largestBatchOfPrograms
    let largest = !isPinned ? Self.largestBatch : endsAtFailure ? 1 : ofPrograms
    // Each job gets several batches, so that the last one does not delay the end for long.
    let size = max(1, min(largest, UInt64((guide == nil ? seeds.count : round.count) / jobs / 4)))
    return waiting.takeFirst(min(size - 1, round.upperBound - first) + 1).map { Rest($0, $0) }
  }

  /// The job for a slot of a ``JobQueue``; nil if all seeds of the round have started.
  func nextBatch(of round: SweepGuide.Round, in slot: Int) -> Job? {
    guard !pace.isOutOfTime, !isNotFlaky, let rest = takeSeeds(of: round.seeds) else { return nil }
    let processor: Int32? = processors.isEmpty ? nil : processors[slot % processors.count]
    var last: UInt64?
    var start: Instant = pace.now()
    findings.startSeed(of: rest.batch, at: start)
    running.insert(rest.seeds.lowerBound)
    return Job(
      .batch(
        Batch(
          seeds: rest.seeds, plans: round.plans, processor: processor, keptRuns: Array(keptRuns.values),
          failures: tally.signatures),
        run: runBatch),
      bounds: bounds,
      reported: { message in
        if case .ran(let seed) = message, rest.seeds.contains(seed) {
          self.finishedInBatches += 1
          self.pace.finishSeed(startedAt: start)
          (last, start) = (seed, self.pace.now())
          self.findings.startSeed(of: rest.batch, at: start)
        }
        self.take(message, of: rest.batch)
      },
      ended: { self.end(rest, after: last, at: start, $0) })
  }

  private func take(_ message: JobMessage, of batch: ClosedRange<UInt64>) {
    tally.add(message)
    received(message)
    switch message {
    case .finding(let finding):
      findings.add(finding, of: batch, at: pace.now())
      // Crash states are not a sample of seeds.
      if sites.isEmpty { repeated.add(finding) }
      if endsAtFailure, finding.kind == .failing { firstFailure[batch] = finding.seed }
      if endsAtFailure, finding.kind == .failing || finding.kind == .ended {
        (waiting, isEnding) = (SeedRanges(), true)
      }
      recorder?.append(message)
    case .checks(let run):
      guide?.add(run)
      recorder?.append(message)
    case .kept(let run): keptRuns[run.seed] = run
    case .evidence: recorder?.append(message)
    case .aborted:
      (waiting, rests, isEnding) = (SeedRanges(), [], true)
    case .next(let next, let areUrgent):
      let new: [UInt64] = next.filter { !seeds.contains($0) && !whole.contains($0) }
      seeds = seeds.adding(new)
      if !isEnding { waiting = waiting.adding(new) }
      urgent = areUrgent ? next.alternating(with: Array(urgent))[...] : urgent + next
      recorder?.append(message)
    case .stage(.slow(let progress)): slowSeeds[batch.lowerBound] = progress
    case .ran: slowSeeds[batch.lowerBound] = nil
    case .explained, .done, .outOfTime, .stage, .stored: break
    }
    changed(self)
  }

  /// Takes the end of a process. Its exit code does not say whether it has run all seeds: a node's code may call `exit`.
  ///
  /// - Parameter last: The last seed that it has run; nil if none. The next seed began at `time`.
  private func end(_ rest: Rest, after last: UInt64?, at time: Instant, _ end: Job.End) {
    defer { changed(self) }
    running.remove(rest.seeds.lowerBound)
    if !end.wasCanceled { duration += end.duration }
    finishedInBatches -= last.map { (rest.seeds.lowerBound...$0).count } ?? 0
    // The bounds count for a whole process, so none of its seeds has stayed within them.
    let last: UInt64? = end.excess == nil ? last : nil
    let count = last.map { (rest.seeds.lowerBound...$0).count } ?? 0
    finished += count
    slowSeeds[rest.batch.lowerBound] = nil
    if let last, last == rest.seeds.upperBound || endsAtFailure && last == firstFailure[rest.batch] {
      // A resumed sweep retries a seed whose process has ended.
      if rest.seeds == rest.batch { recorder?.append(.done(rest.batch.lowerBound...last)) }
    } else if end.wasCanceled {
      if time <= stopped?.start ?? time { stopped = (rest.seeds.lowerBound + UInt64(count), time) }
      if let last, pace.isOutOfTime { recorder?.append(.done(rest.seeds.lowerBound...last)) }
    } else {
      let seed = last.map { $0 + 1 } ?? rest.seeds.lowerBound
      earlyEnds[seed] = end
      guard abortReason == nil else { return findings.end(rest.batch) }
      let replay = command(seed, plans(for: seed))
      let text = ["seed \(seed)", "its process exited early (\(end.exit))", replay].compactMap(\.self)
      var finding = SweepFinding(seed: seed, kind: .ended, text: text.joined(separator: ": "))
      finding.shortCommand = replay
      take(.finding(finding), of: rest.batch)
      finished += 1
      if seed < rest.seeds.upperBound, !endsAtFailure {
        return rests.append((rest.batch, (seed + 1)...rest.seeds.upperBound))
      }
    }
    findings.end(rest.batch)
  }
}

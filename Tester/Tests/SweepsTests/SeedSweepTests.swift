import EddyCheckers
import EddyProcess
import EddyReport
import EddyRunner
import EddySimulatedRuns
import EddyTiming
import Foundation
import TesterSupport
import Testing

@testable import EddySweeps

/// Live sweeps, resumed sweeps and their summaries. No process runs: the tests play the jobs.
@Suite(.threaded) final class SeedSweepTests {
  private let path = TestPath.temporary().path
  /// One job runs them in four batches of three.
  private let seeds = SeedRanges([1...12])
  private var seconds: Int = 0

  deinit { try? FileManager.default.removeItem(atPath: path) }

  private func makeSweep(_ arguments: [String] = ["simulate"]) throws -> SeedSweep {
    let title = SweepFile.Title(
      arguments: arguments, areDrawn: false, seeds: seeds, part: seeds, inputs: Fingerprint([:]))
    let recorder = try SweepRecorder(path: path, title)
    let sweep = SeedSweep(seeds: seeds, jobs: 1, isPinned: false, recorder: recorder) { _ in 0 }
    sweep.pace.now = { [unowned self] in Instant(nanoseconds: seconds * 1_000_000_000) }
    sweep.pace.start = Instant.zero
    return sweep
  }

  private func startJobs(of sweep: SeedSweep) -> [Job] {
    var jobs: [Job] = []
    while let job = sweep.nextBatch(of: (seeds.bounds, []), in: 0) { jobs.append(job) }
    return jobs
  }

  private func seeds(of job: Job) -> ClosedRange<UInt64> {
    if case .batch(let batch, _) = job.work { batch.seeds } else { 0...0 }
  }

  private func ranges(of jobs: [Job]) -> [String] {
    jobs.map(seeds(of:)).map { "\($0.lowerBound)..\($0.upperBound)" }
  }

  private func play(_ job: Job, failing: [UInt64] = [], text: String = "lost") {
    for seed in seeds(of: job) {
      let finding = SweepFinding(seed: seed, kind: .failing, text: text, symptom: .anomalies(["lost"]))
      if failing.contains(seed) { job.reported(.finding(finding)) }
      job.reported(.ran(seed))
    }
    job.ended(Job.End(exit: .code(0)))
  }

  private func takeSeeds(from sweep: SeedSweep) -> [UInt64] { sweep.takeFindings().map(\.seed) }

  private func verdict(of sweep: SeedSweep) -> Validity {
    sweep.conclusion(isWhole: true, areDrawn: false, requiresSeen: false).verdict
  }

  private func summary() throws -> SweepSummary { SweepSummary.summaries(of: [try SweepFile(path: path)])[0] }

  @Test(arguments: [[0, 1, 2, 3], [3, 2, 1, 0], [2, 0, 3, 1]], ["", "Valid; a, b\n{\"done\":[1,99]}"])
  func neitherTheOrderNorTheTextOfResultsMatters(order: [Int], text: String) throws {
    let sweep = try makeSweep()
    let jobs = startJobs(of: sweep)
    var shown: [UInt64] = []
    for index in order {
      play(jobs[index], failing: [2, 7, 12], text: text)
      shown += takeSeeds(from: sweep)
    }
    expectEqual(shown, [2, 7, 12])
    expectEqual(sweep.first, 2)
    expectEqual(sweep.summary, "12 seeds, 3 failing")
    expectEqual(verdict(of: sweep), .invalid)
    try expectEqual(summary().lines.first, "12 seeds, 3 failing")
  }

  @Test func aFindingWaitsOnlyForEarlierSeeds() throws {
    let sweep = try makeSweep()
    let jobs = startJobs(of: sweep)
    play(jobs[1], failing: [4])
    jobs[0].reported(.finding(SweepFinding(seed: 1, kind: .failing, text: "lost")))
    jobs[0].reported(.ran(1))
    expectEqual(takeSeeds(from: sweep), [1])
    // Seed 3 gets another process.
    jobs[0].ended(Job.End(exit: .code(9)))
    expectEqual(takeSeeds(from: sweep), [2])
    for job in startJobs(of: sweep) { play(job, failing: [3]) }
    expectEqual(takeSeeds(from: sweep), [3, 4])
  }

  @Test func aSeedHoldsBackLaterFindingsForTenSeconds() throws {
    let sweep = try makeSweep()
    let jobs = startJobs(of: sweep)
    play(jobs[2], failing: [7])
    play(jobs[1], failing: [4])
    seconds = 9
    // Seed 2 never ends.
    jobs[0].reported(.ran(1))
    jobs[3].reported(.ran(10))
    seconds = 18
    expectEqual(takeSeeds(from: sweep), [])
    seconds = 19
    expectEqual(takeSeeds(from: sweep), [4, 7])
  }

  @Test(arguments: [false, true]) func aFindingAlsoWaitsForASeedThatBeganLongAgo(ends: Bool) throws {
    let sweep = try makeSweep()
    let jobs = startJobs(of: sweep)
    seconds = 60
    play(jobs[1], failing: [4])
    seconds = 69
    expectEqual(takeSeeds(from: sweep), [])
    if ends { play(jobs[0], failing: [1]) } else { seconds = 70 }
    expectEqual(takeSeeds(from: sweep), ends ? [1, 4] : [4])
  }

  @Test func aStoppedBatchHoldsBackNothing() throws {
    let sweep = try makeSweep()
    let jobs = startJobs(of: sweep)
    play(jobs[1], failing: [4])
    expectEqual(takeSeeds(from: sweep), [])
    jobs[0].ended(Job.End(wasStopped: true))
    expectEqual(takeSeeds(from: sweep), [4])
  }

  @Test func aCrashedBatchFailsOneSeedAndIsRetriedOnResuming() throws {
    let sweep = try makeSweep()
    let jobs = startJobs(of: sweep)
    jobs[0].reported(.ran(1))
    jobs[0].ended(Job.End(exit: .code(9)))
    let rest = startJobs(of: sweep)
    expectEqual(ranges(of: rest), ["3..3"])
    for job in jobs.dropFirst() { play(job) }
    for job in rest { play(job) }
    expectEqual(takeSeeds(from: sweep), [2])
    expectEqual(sweep.summary, "12 seeds, 1 failing")

    let resumed = try makeSweep()
    let retries = startJobs(of: resumed)
    expectEqual(ranges(of: retries), ["1..3"])
    for job in retries { play(job) }
    expectEqual(verdict(of: resumed), .valid)
    try expectEqual(summary().lines, ["12 seeds, 0 failing"])
  }

  @Test func aResumedSweepCountsEachFindingOnce() throws {
    let jobs = startJobs(of: try makeSweep())
    play(jobs[1], failing: [5])
    // As an earlier version wrote it, without a symptom.
    jobs[0].reported(.finding(SweepFinding(seed: 1, kind: .failing, text: "lost")))
    jobs[0].ended(Job.End(wasStopped: true))

    let resumed = try makeSweep()
    let rest = startJobs(of: resumed)
    expectEqual(ranges(of: rest), ["1..3", "7..9", "10..12"])
    for job in rest { play(job, failing: [1]) }
    expectEqual(takeSeeds(from: resumed), [5, 1])
    expectEqual(resumed.summary, "12 seeds, 2 failing")
    try expectEqual(summary().lines.first, "12 seeds, 2 failing")
  }

  @Test func anArgumentOfTheNodesDoesNotMakeASwarm() throws {
    let arguments = ["simulate", "--bin", "my node", "--", "--swarm"]
    let jobs = startJobs(of: try makeSweep(arguments))
    jobs[0].reported(.finding(SweepFinding(seed: 1, kind: .undecided, text: "")))
    for job in jobs { play(job) }
    let conclusion = try summary().conclusion(requiresSeen: false)
    expectEqual(conclusion.verdict, .unknown)
    let log = SARIFLog(version: "1", quote: { $0 }, locate: { $0 == "my node" ? $0 : nil })
    expectContains(log.text(of: [conclusion.table]), "my%20node")
  }

  @Test func aSummaryOfOneSeedSaysSoInTheSingular() throws {
    let text = """
      {"sweep":"eddy simulate -w echo","version":"0.2.0","seeds":[1,1],"part":[1,1]}
      {"done":[1,1]}
      """
    try text.write(toFile: path, atomically: true, encoding: .utf8)
    try expectEqual(summary().lines, ["1 seed, 0 failing"])
  }

  @Test func anOldFileGetsItsOptionsFromItsCommand() throws {
    let text = """
      {"sweep":"eddy simulate --bin 'my node' --swarm","version":"0.2.0","seeds":[1,2],"part":[1,2]}
      {"seed":1,"kind":"silent","text":"no answer"}
      {"done":[1,2]}
      """
    try text.write(toFile: path, atomically: true, encoding: .utf8)
    try expectEqual(summary().lines, ["2 seeds, 0 failing, 1 unknown", "1 × unknown seed 1: no answer"])
    let conclusion = try summary().conclusion(requiresSeen: false)
    expectEqual(conclusion.verdict, .valid)
    expectEqual(conclusion.table.arguments, ["simulate", "--bin", "my node", "--swarm"])
  }

  @Test func urgentSeedsRunFirstAndOnce() throws {
    let sweep = try makeSweep()
    sweep.urgent = [8, 99]
    let jobs: [Job] = startJobs(of: sweep)
    expectEqual(ranges(of: jobs), ["8..8", "1..3", "4..6", "7..7", "9..11", "12..12"])
    for job in jobs { play(job, failing: [2, 8]) }
    expectTrue(sweep.isComplete)
    expectEqual(takeSeeds(from: sweep), [8, 2])
  }

  @Test(arguments: [false, true]) func batchesStaySmallUntilTheBudgetEnds(runsPrograms: Bool) {
    let many = SeedRanges([1...1_000_000])
    let sweep = SeedSweep(seeds: many, jobs: 1, isPinned: runsPrograms) { _ in 0 }
    sweep.pace.now = { [unowned self] in Instant(nanoseconds: seconds * 1_000_000_000) }
    sweep.pace.deadline = Instant(nanoseconds: 10_000_000_000)
    var jobs: [Job] = []
    for time in [0, 9, 10] {
      seconds = time
      if let job = sweep.nextBatch(of: (many.bounds, []), in: 0) { jobs.append(job) }
    }
    let expected: [String] = runsPrograms ? ["1..5", "6..10"] : ["1..50", "51..100"]
    expectEqual(ranges(of: jobs), expected)
  }

  @Test func theProgressShowsTheTimeLeft() throws {
    let sweep = try makeSweep()
    seconds = 60
    play(startJobs(of: sweep)[0])
    expectEqual(sweep.progress, "3/12 seeds done, 0 failing; about 3 min left")
    sweep.pace.deadline = Instant(nanoseconds: 80_000_000_000)
    expectSuffix(sweep.progress, "about 20 s left")
  }

  /// Seed 1 takes 10 s, and seed 2 does not end.
  @Test(arguments: [5, 15, 100]) func aBudgetPassesOnlyIfASeedFinishedAndNoneHangs(budget: Int) throws {
    let sweep = try makeSweep()
    sweep.pace.deadline = Instant(nanoseconds: budget * 1_000_000_000)
    let first: Job? = sweep.nextBatch(of: (seeds.bounds, []), in: 0)
    seconds = 10
    if budget > 10 { first?.reported(.ran(1)) }
    seconds = budget
    first?.ended(Job.End(wasStopped: true))
    expectEmpty(startJobs(of: sweep))
    sweep.add(.outOfTime(gap: sweep.budgetGap))
    expectTrue(sweep.isComplete)
    expectContains(sweep.summary, "of 12 seeds, 0 failing (stopped by --budget; ")
    let expected: Validity = budget == 15 ? .valid : .unknown
    let merged: SweepConclusion = try summary().conclusion(requiresSeen: false)
    expectEqual(verdict(of: sweep), expected)
    expectEqual(merged.verdict, expected)
    let hasError: Bool = merged.table.doubt != nil
    expectEqual(hasError, expected == .unknown)

    let rest: [Job] = startJobs(of: try makeSweep())
    expectEqual(ranges(of: rest)[0], budget > 10 ? "2..4" : "1..3")
    play(rest[0])
    expectTrue(try !summary().isComplete)
    for job in rest.dropFirst() { play(job) }
    try expectEqual(summary().conclusion(requiresSeen: false).verdict, .valid)
  }

  @Test func theProgressNamesASlowSeedUntilItEnds() throws {
    let sweep = try makeSweep()
    let jobs = startJobs(of: sweep)
    jobs[1].reported(.stage(.slow(progress: "seed 4: waiting for cache")))
    jobs[0].reported(.stage(.slow(progress: "seed 1: waiting for db")))
    expectEqual(sweep.progress, "0/12 seeds done, 0 failing; seed 1: waiting for db")
    play(jobs[0])
    expectEqual(sweep.progress, "3/12 seeds done, 0 failing; seed 4: waiting for cache")
    jobs[1].reported(.ran(4))
    expectEqual(sweep.progress, "4/12 seeds done, 0 failing")
  }
}

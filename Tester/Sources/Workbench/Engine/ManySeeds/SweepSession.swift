import EddyCheckers
import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyReport
import EddyRun
import EddyRunner
import EddyServices
import EddySimulatedRuns
import EddySweeps

/// Runs the seeds of a sweep in forks, and hands what they have found to ``SweepEnding``.
struct SweepSession {
  private let test: PreparedTest
  private let observer: any TestObserver
  /// Runs none of the seeds. It shows and stores the runs that fail.
  private let session: SimulationSession

  init(_ test: PreparedTest, _ observer: any TestObserver) {
    precondition(test.request.isSweep && test.ending == nil, "a sweep needs seeds that can run")
    self.test = test
    self.observer = observer
    session = SimulationSession(test: test, observer: observer, isSweep: true)
  }

  private var request: TestRequest { test.request }
  private var runner: Runner { test.runner }

  func run() throws -> TestResult {
    let (seeds, urgent): (SeedRanges, [UInt64]) = try test.source.select(for: test, observer)
    try readInactiveServices()
    var part: SeedRanges = seeds
    if let shard = request.sweep.part {
      guard let own = shard.seeds(of: seeds) else { return try concludeEmpty(shard, of: seeds) }
      part = own
    }
    test.source.beginSweep(of: part.count, observer)
    let (recorder, warnings) = try test.openFindings(of: part, among: seeds, observer)
    let printer = FindingPrinter(
      observer, sites: test.planner.sites, namesSeeds: request.project.crash == nil)
    let sweep: SeedSweep = try runBatches(of: part, among: seeds, first: urgent, recorder, printer)
    if let problem = recorder?.problem {
      observer.print(UnwrittenFiles.error(.findingsNotWritten, "cannot write all findings: \(problem)"))
    }
    return try SweepEnding(of: sweep, part: part, among: seeds, warnings: warnings, printer, session)
      .conclude()
  }

  /// Reads the services that a seed may start with `eddy-ctl`, before the project's files can change.
  private func readInactiveServices() throws {
    guard let project = runner.target.project, !project.test.composition.inactiveGroups.isEmpty else {
      return
    }
    if let pipe = project.words.first(where: { FileSystem.info(of: $0)?.kind == .fifo }) {
      throw FileProblem(
        "--seeds cannot read a project with inactive profiles from a pipe (\(pipe)). Save it to a file first."
      )
    }
    // An error matters only to a seed that needs them.
    _ = try? runner.wholeTarget()
  }

  /// Runs the seeds in forks, and prints their findings meanwhile.
  private func runBatches(
    of seeds: SeedRanges, among whole: SeedRanges, first: [UInt64], _ recorder: SweepRecorder?,
    _ printer: FindingPrinter
  ) throws
    -> SeedSweep
  {
    let sweep = SeedSweep(
      seeds: seeds, of: whole, mayGrow: test.source.mayAddSeeds,
      jobs: request.jobCount, isPinned: test.hasPrograms,
      isGuided: request.swarmMode == .search && test.hasPrograms, recorder: recorder
    ) { batch in SeedBatch.runAndReport(batch, isOnly: seeds.count == 1, of: session).exitCode }
    sweep.endsAtFailure = request.sweep.endsAtFailure
    // With these flags, every seed has delays, and they may hit a race each time.
    sweep.seeksFlakiness = test.planner.runsOneTest && !request.has(.delayThreads) && !request.has(.nemesis)
    sweep.runsFirstAlone = sweep.endsAtFailure && test.source.hasSuspects
    sweep.pace.deadline = runner.deadline.take()
    sweep.urgent = first[...]
    sweep.knownFailures = test.knownFailures
    sweep.sites = test.planner.sites?.trials ?? []
    sweep.noun = request.seedNoun
    sweep.command = { try? test.plan(of: $0, among: $1).command }
    var progress = ProgressLine(observer, isQuiet: request.logs.quiet)
    sweep.changed = { sweep in
      for finding in sweep.takeFindings() { printer.show(finding) }
      progress.update("sweeping: \(sweep.progress)")
    }
    defer { observer.clear() }
    do { try sweep.run() } catch let error as JobQueue.NotStarted {
      observer.print(.error(.jobNotStarted, "\(error)"))
    }
    return sweep
  }

  /// A shard without seeds passes only if nobody could know the number of seeds in advance.
  private func concludeEmpty(_ shard: SweepPart, of seeds: SeedRanges) throws -> TestResult {
    guard let reason = test.source.reasonForEmptyShard else {
      throw UsageError(
        "--part: part \(shard.number)/\(shard.count) is empty, because there are only \(seeds.count) seeds")
    }
    // `eddy summary` takes a file from each shard.
    _ = try test.openFindings(of: SeedRanges(), among: seeds, observer)
    return Self.concludeWithoutSeeds(.valid, reason, request, observer)
  }

  /// Reports the verdict of a sweep that ends before its first seed, and writes its reports.
  static func concludeWithoutSeeds(
    _ verdict: Validity, _ reason: String, _ request: TestRequest, _ observer: any TestObserver
  ) -> TestResult {
    var table = CheckTable()
    (table.title, table.arguments) = (ThisProgram.command(request.arguments), request.arguments)
    table.add([CheckTally(judging: verdict, because: reason)], seed: 0, command: "")
    table.doubt = verdict == .valid ? nil : reason
    request.reports.write([table], observer)
    observer.report("0 \(request.seedNoun)s, 0 failing")
    for line in SweepReport(table, verdict: verdict, because: reason).verdictLines { observer.report(line) }
    return TestResult(TestVerdict(verdict))
  }
}

extension TestRequest {
  /// What the output calls one run of its sweep.
  fileprivate var seedNoun: String { project.crash == nil ? "seed" : "crash state" }
}

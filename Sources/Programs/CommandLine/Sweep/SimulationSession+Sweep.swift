import ArgumentParser
import EddyCheckers
import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyProcessCluster
import EddyReport
import EddyRun
import EddyRunner
import EddySimulation
import EddyStore

/// A range of seeds: `--seeds`.
extension SimulationSession {
  /// Runs the seeds in other processes, or in this one if it is such a process. Then repeats the first run that fails, and
  /// keeps its files.
  func runSweep(_ seeds: ClosedRange<UInt64>) throws {
    if logs.batch {
      let code = try sweepHere(seeds)
      throw code
    }
    let part = try part(of: seeds)
    let recorder = try recorder(of: part, seeds)
    let sweep = SeedSweep(
      ThisProgram.arguments, seeds: part,
      jobs: flags.simulation.jobs ?? System.processorCount, isPinned: hasPrograms,
      isGuided: flags.simulation.search && hasPrograms, console: console, recorder: recorder)
    sweep.endsAtFailure = flags.simulation.untilFailure
    sweep.command = { try? plan(of: $0, among: $1).command }
    try sweep.run()
    if let problem = recorder?.problem { console.print("The file of findings is not complete: \(problem)") }
    let choosesFaults = flags.simulation.isDrawn && flags.run.nemesis == nil && flags.run.fault.isEmpty
    if flags.run.staleSeqKv, !choosesFaults, try !planner.plan().kills {
      console.report("Note: --stale-seq-kv had no effect, because no node was killed. Add --nemesis kill.")
    }
    console.report(sweep.summary)
    var table = sweep.table(areDrawn: flags.simulation.isDrawn)
    (table.title, table.summary) = (ThisProgram.command(ThisProgram.arguments), sweep.summary)
    table.requiresSeen = command.coverage.requireSeen && sweep.isComplete
    command.reports.write([table], console)
    defer { show(table, of: part) }
    if let signal = sweep.interruption {
      console.print("The sweep was interrupted by signal \(signal).")
      throw ExitCode(interruptedBy: signal)
    }
    let verdict = sweep.verdict(areDrawn: flags.simulation.isDrawn)
    guard verdict != .valid else {
      if let note = noteOnFailingRun { console.report(note) }
      if !sweep.isComplete { throw ExitCode.notCarriedOut }
      if table.missesRequired { throw ExitCode(.invalid) }
      return
    }
    if let seed = sweep.first {
      try repeatRun(plan(of: seed, among: sweep.guide?.plans(for: seed) ?? []))
    }
    throw ExitCode(table.missesRequired ? .invalid : verdict)
  }

  /// The plan of a seed: its own, or one that is drawn from another of these seeds. See ``SweepGuide``.
  private func plan(of seed: UInt64, among plans: [UInt64]) throws
    -> SimulationPlan
  {
    var plan = try planner.plan(seed: SweepGuide.planSeed(of: seed, among: plans))
    plan.options.seed = seed
    return plan
  }

  /// Prints the table and writes its page, if the sweep has assertions, commands or services.
  private func show(_ table: CheckTable, of seeds: ClosedRange<UInt64>) {
    guard table.hasChecks else { return }
    console.report("\nThe sweep: \(table.summary)")
    for line in table.lines(rest: "the page") { console.report(line) }
    let path =
      "\(command.store)/sweeps/\(CalendarTime(System.wallClockNow))-\(seeds.lowerBound)-\(seeds.upperBound).html"
    do throws(Errno) {
      try FileSystem.makeDirectories("\(command.store)/sweeps")
      try FileSystem.replace(path, with: table.html, isSynchronized: false)
      console.report("Page of the sweep: \(path)")
    } catch {
      console.report("The sweep has no page: \(path): \(error)")
    }
  }

  /// Repeats the run of a seed that was not valid, and keeps its files. Throws the exit code of a run that broke off.
  private func repeatRun(_ plan: SimulationPlan) throws {
    do {
      try runOnce(plan)
    } catch let code as ExitCode where code == .success {
      console.report(
        """
        Seed \(plan.options.seed) failed in the sweep, but not when it was repeated. So the run depends on more than its \
        seed, such as files that several runs at the same time have in common. Try --jobs 1 or --verify.
        """)
    } catch let code as ExitCode where code.rawValue <= Validity.unknown.exitCode {}
  }

  /// The seeds that this process is to run.
  private func part(of seeds: ClosedRange<UInt64>) throws -> ClosedRange<UInt64> {
    guard let part = flags.simulation.part else { return seeds }
    guard let own = part.seeds(of: seeds) else {
      throw ValidationError("--part: \(seeds.count) seeds have no part \(part.number)/\(part.count)")
    }
    return own
  }

  private func recorder(of part: ClosedRange<UInt64>, _ seeds: ClosedRange<UInt64>) throws -> SweepRecorder? {
    guard let path = flags.simulation.findings else { return nil }
    let arguments = SeedSweep.withoutSweep(ThisProgram.arguments, or: ["--store"])
    let title = SweepFile.Title(command: ThisProgram.command(arguments), seeds: seeds, part: part)
    do throws(SweepFile.Problem) { return try SweepRecorder(path: path, title) } catch {
      throw FileProblem("--findings: \(error)")
    }
  }

  /// A note on given flags that are for the first failing run of a sweep in which no run fails; nil without such
  /// flags.
  private var noteOnFailingRun: String? {
    let given = [("--transcript", flags.simulation.transcript), ("--edn", flags.run.edn)].filter(\.1).map(\.0)
    guard !given.isEmpty else { return nil }
    return
      "Note: \(given.joined(separator: " and ")) had no effect: a sweep repeats and stores only the first run "
      + "that fails, and none did."
  }

  /// Runs seeds one after the other, and prints each finding at once. Returns the exit code.
  ///
  /// A fork runs them. If a seed ends it, another fork goes on behind that seed.
  private func sweepHere(_ seeds: ClosedRange<UInt64>) throws -> ExitCode {
    var (next, code) = (seeds.lowerBound, ExitCode.success)
    while true {
      // The fork may end before it has begun a run.
      TrapGuard.shared.seed = next
      switch try runner.inFork({ try sweep(next...seeds.upperBound).rawValue }) {
      case nil: return try sweep(next...seeds.upperBound) == .success ? code : ExitCode(1)
      case .exited(let status): return status == 0 ? code : ExitCode(status)
      case .trapped(let trap):
        _ = try report(on: runner.run(planner.plan(seed: TrapGuard.shared.seed), RunSettings(trap: trap)))
      case .crashed(_, let reason):
        let replay = try planner.plan(seed: TrapGuard.shared.seed).command
        console.pass(
          SweepFinding(
            seed: TrapGuard.shared.seed, kind: .failing, text: "eddy crashed: \(reason)", command: replay
          )
          .json)
      }
      console.pass(SeedSweep.receipt(for: TrapGuard.shared.seed))
      code = ExitCode(1)
      if TrapGuard.shared.seed == seeds.upperBound { return code }
      next = TrapGuard.shared.seed + 1
    }
  }

  private func sweep(_ seeds: ClosedRange<UInt64>) throws -> ExitCode {
    var code = ExitCode.success
    for seed in seeds {
      TrapGuard.shared.seed = seed
      do {
        if try report(on: runner.run(plan(of: seed, among: command.keptPlan))) { code = ExitCode(1) }
      } catch let error as ValidationError {
        // The flags may not fit the plan that this seed draws.
        console.pass(SweepFinding(seed: seed, kind: .undecided, text: "not run: \(error).").json)
      }
      console.pass(SeedSweep.receipt(for: seed))
    }
    return code
  }

  /// Prints the findings of a seed's run. Returns whether it fails.
  private func report(on outcome: SimulationOutcome) -> Bool {
    func pass(_ kind: SweepFinding.Kind, _ text: String, _ command: String = "") {
      console.pass(
        SweepFinding(seed: outcome.plan.options.seed, kind: kind, text: text, command: command).json)
    }
    if !outcome.results.checks.isEmpty {
      let seed = outcome.plan.options.seed
      let checks = CheckTally.all(of: outcome.results, failure: outcome.failure.map { "\($0)" })
      let planSeed = SweepGuide.planSeed(of: seed, among: command.keptPlan)
      console.pass(
        SeedChecks(seed: seed, planSeed: planSeed, command: outcome.plan.command, checks: checks).json)
    }
    if let doubts = outcome.reproducibility?.doubts { pass(.doubtful, doubts.replacing("\n", with: " ")) }
    if let doubt = outcome.doubt { pass(.undecided, doubt, outcome.plan.command) }
    guard let symptom = outcome.symptom else { return false }
    // A program may have crashed because of what it was refused.
    let notes = outcome.failure == nil ? [] : outcome.reproducibility?.remarks ?? []
    let run = outcome.run
    let disk =
      outcome.failure == nil
      ? outcome.results.briefCause(in: run.disks.since(run.origin), run.history, nodes: run.options.nodes)
      : nil
    pass(
      .failing, (["\(symptom)"] + [disk].compactMap(\.self) + notes).joined(separator: "; "),
      outcome.plan.command)
    return true
  }
}

import ArgumentParser
import EddyCheckers
import EddyEngine
import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyProcessCluster
import EddyRaftLab
import EddyRun
import EddyRunner
import EddySweeps

/// `eddy challenge raft-3`: runs steps of the Raft lab, and prints their verdicts.
struct RaftChallenge {
  /// The most seeds for one schedule.
  static let seedLimit = 1_000_000
  /// The most reasons that are shown for an Unknown verdict.
  private static let gapLimit = 4

  let command: ChallengeCommand
  let steps: [RaftStep]
  let console: Console

  func list() {
    for step in steps {
      for schedule in schedules(of: step) {
        let name = steps.count > 1 ? "\(step.name)/\(schedule.name)" : schedule.name
        let line = ThisProgram.command(["simulate"] + arguments(of: schedule, in: step))
        console.pass("\(name)\t\(seeds(of: schedule).count)\t\(line)")
      }
    }
  }

  /// Runs the steps up to the first failure. Throws the exit code unless all schedules pass.
  func run() throws {
    try checkPrograms()
    try Runner.checkMachine()
    var firstUnknown: RaftStep?
    var shownGaps: Set<Diagnostic.Key> = []
    for step in steps {
      if step.number != steps[0].number { console.report("") }
      let sweeps = try sweep(step)
      let verdict = Validity.merge(sweeps.compactMap(\.verdict))
      record(verdict, of: step)
      if let failed = sweeps.first(where: { $0.verdict == .invalid }), let problem = failed.problem {
        throw ExitCode(try explain(problem.finding.seed, of: failed, in: step))
      }
      if verdict == .unknown {
        firstUnknown = firstUnknown ?? step
        reportGaps(of: sweeps, in: step, shown: &shownGaps)
      } else if let name = command.schedule {
        console.report("\nSchedule \(name) passed. To solve \(step.name), run all of its schedules.")
        return console.report("Next: \(commandLine(for: step))")
      } else if !isWhole(step) {
        console.report("\nAll seeds passed. To solve \(step.name), run it without --seeds.")
      } else {
        console.report("\nChallenge \(step.name) is solved.")
      }
    }
    guard let next = firstUnknown ?? RaftStep.all.first(where: { $0.number - 1 == steps.last?.number }) else {
      return console.report("Next: run 'eddy challenge' to see the status of all challenges")
    }
    console.report("Read: \(next.chapterToRead)\nNext: \(commandLine(for: next))")
    if firstUnknown != nil { throw ExitCode(.invalid) }
  }

  private func checkPrograms() throws {
    guard let bin = command.bin else { return }
    for workload in steps.flatMap(schedules).map(\.workload).uniqued() {
      do {
        _ = try Program(ofNodes: [bin.replacing("{workload}", with: workload)], arguments: [])
      } catch {
        throw ValidationError("\(error)")
      }
    }
  }

  private func sweep(_ step: RaftStep) throws -> [ScheduleRun] {
    console.report("Challenge \(step.name): \(step.title)")
    var runs: [ScheduleRun] = []
    for schedule in schedules(of: step) {
      runs.append(
        ScheduleRun(
          schedule, after: runs.last, seeds: Array(seeds(of: schedule)), spareSeeds: spareSeeds(of: schedule),
          arguments: arguments(of: schedule, in: step), runTest: JobConsole.runTest))
    }
    var unreported: ArraySlice<ScheduleRun> = runs[...]
    let queue = try JobQueue(atOnce: command.jobs ?? System.processorCount) { slot in
      while let run = unreported.first, run.isOver {
        unreported.removeFirst()
        if !run.isSkipped, run.abortReason == nil { console.report(run.line) }
      }
      if let current = unreported.first { console.show("running  \(current.schedule.name)") }
      return runs.nextJob(in: slot)
    }
    defer { console.clear() }
    if let signal = try queue.run() { throw ExitCode(.interrupted(signal)) }
    if let reason = runs.compactMap(\.abortReason).first {
      console.print(.error(.sweepAborted, reason))
      throw ExitCode(.aborted)
    }
    return runs
  }

  /// Whether every schedule of a step runs, with at least its usual number of seeds.
  private func isWhole(_ step: RaftStep) -> Bool {
    command.schedule == nil && step.schedules.allSatisfy { seeds(of: $0).count >= $0.seedCount }
  }

  private func record(_ verdict: Validity, of step: RaftStep) {
    // A part of a step can only show that the step is not solved.
    guard isWhole(step) || verdict == .invalid else { return }
    do {
      try RaftProgress(store: command.store).record(verdict, of: step)
    } catch {
      console.print(.warning(.progressNotRecorded, "cannot record the result in \(command.store): \(error)"))
    }
  }

  /// Replays a failing seed as a stored run, which prints its explanation. Returns the step's verdict.
  private func explain(_ seed: UInt64, of sweep: ScheduleRun, in step: RaftStep) throws -> TestVerdict {
    let words: [String] = sweep.command(
      for: seed, flags: command.storeFlags + command.verboseFlags + command.shrinkFlags)
    let own: [String] = challengeWords(
      for: step, flags: ["--schedule", sweep.schedule.name] + command.environmentFlags)
    let request = try TestRequest(parsing: words, origin: .raftStep(own))
    let verdict: TestVerdict = try TestEngine.runInFork(request, observer: Console()).verdict
    switch verdict {
    case .invalid, .aborted: break
    case .valid, .unknown:
      console.report(
        .warning(
          .failureNotReplayed,
          """
          seed \(seed) failed at first, but not when it was replayed.
            The run depends on more than its seed, for example on files that concurrent runs share.
          """))
    case .rejected, .interrupted, .exited: return verdict
    }
    console.report("Read: \(step.chapterToRead)")
    console.report(
      "Invalid: challenge \(step.name) is not solved. The schedule \(sweep.schedule.name) failed with seed \(seed)."
    )
    return verdict == .aborted ? .aborted : .invalid
  }

  private func reportGaps(of sweeps: [ScheduleRun], in step: RaftStep, shown: inout Set<Diagnostic.Key>) {
    let gaps = sweeps.gaps.filter { shown.insert($0.reason).inserted }
    let ending = gaps.isEmpty ? ", for the reasons above." : ": no seed failed, but evidence is missing."
    console.report("\nChallenge \(step.name) has an unknown result\(ending)")
    for gap in gaps.prefix(Self.gapLimit) { console.report("  \(gap.line)") }
    if gaps.count > Self.gapLimit {
      console.report("  … and \((gaps.count - Self.gapLimit).counted("more reason")).")
    }
    if !gaps.isEmpty, let sweep = sweeps.first(where: { $0.problem != nil }), let problem = sweep.problem {
      console.report("replay: \(ThisProgram.command(sweep.command(for: problem.finding.seed)))")
    }
  }

  // MARK: Command lines

  private func schedules(of step: RaftStep) -> [RaftSchedule] {
    step.schedules.filter { command.schedule == nil || $0.name == command.schedule }
  }

  private func seeds(of schedule: RaftSchedule) -> ClosedRange<UInt64> {
    command.seeds ?? 1...UInt64(schedule.seedCount)
  }

  private func spareSeeds(of schedule: RaftSchedule) -> [UInt64] {
    command.seeds == nil ? (1...ScheduleRun.spareSeedCount).map { UInt64(schedule.seedCount + $0) } : []
  }

  private func arguments(of schedule: RaftSchedule, in step: RaftStep) -> [String] {
    let program = command.bin.map {
      NodeCommand(bins: [$0], arguments: step.nodeArguments(command.arguments))
    }
    return schedule.arguments(electionTimeout: command.electionTimeout ?? RaftStep.standardElectionTimeout)
      + command.environmentFlags + (program?.replacing("{workload}", with: schedule.workload).words ?? [])
  }

  /// The command that runs a whole step with this command's program.
  private func commandLine(for step: RaftStep) -> String {
    ThisProgram.command(
      challengeWords(for: step, flags: command.environmentFlags + command.jobFlags + command.storeFlags))
  }

  private func challengeWords(for step: RaftStep, flags: [String]) -> [String] {
    let timeout = command.electionTimeout.map { ["--election-timeout", "\($0)"] } ?? []
    let program = NodeCommand(bins: [command.bin].compactMap(\.self), arguments: command.arguments)
    return ["challenge", step.name] + timeout + flags + program.words
  }
}

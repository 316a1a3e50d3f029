import EddyReport
import EddyRun
import EddySweeps
import EddyText
import EddyWire

/// Grades a task whose runs each earn a share of the points.
final class ChallengeGrader: TaskGrader {
  /// If this many runs in a row exceed the time limit, the submission hangs, and the later runs earn no points.
  private static let timeoutLimit = 2

  private let task: GradePlan.Task
  private let setup: GradingSetup
  private var startedCount = 0
  /// The number of runs, from the first, that count.
  private var neededCount: Int
  /// By the index of the seed.
  private var finished: [Int: Grade.Run] = [:]
  /// The seeds whose next run has not started, with their result so far.
  private var waiting: [Int: (stage: SeedStage, earlier: Grade.Run)] = [:]

  init(_ task: GradePlan.Task, _ setup: GradingSetup) {
    (self.task, self.setup, neededCount) = (task, setup, task.seeds.count)
  }

  func nextJob(in slot: Int) -> Job? {
    if let index = waiting.keys.min(), index < neededCount,
      let (stage, earlier) = waiting.removeValue(forKey: index)
    {
      return job(at: index, stage, after: earlier)
    }
    guard startedCount < neededCount else { return nil }
    startedCount += 1
    let drawsTiming: Bool = arguments(at: 0, .drawnTiming) != arguments(at: 0, .plain)
    return job(at: startedCount - 1, drawsTiming ? .drawnTiming : .plain, after: nil)
  }

  private func job(at index: Int, _ stage: SeedStage, after earlier: Grade.Run?) -> Job {
    var job = GradedRun.job(arguments(at: index, stage), bounds: bounds(of: stage), run: setup.runTest) {
      [self] run in
      let result: Grade.Run = result(of: run, at: index, stage, after: earlier)
      let mayOnlyBeSlow: Bool =
        run.end.obstacle == nil && run.results.map(RunFigures.init)?.mayOnlyBeSlow == true
      let next: SeedStage? = stage.next(
        hasPassed: result.problem == nil, mayOnlyBeSlow: mayOnlyBeSlow, hasFaults: !task.faultFlags.isEmpty)
      if let next { waiting[index] = (next, result) } else { finish(result, at: index) }
    }
    job.isNeeded = { index < self.neededCount }
    return job
  }

  private func bounds(of stage: SeedStage) -> Job.Bounds {
    var bounds: Job.Bounds = setup.bounds
    guard setup.isRealTime else { return bounds }
    // The plan's time does not include the wait for unanswered requests.
    if !task.restrictions.isEmpty { bounds.time += Double(LoopWatch.longestWait.components.seconds) }
    // It was chosen for the first run, which may be shorter.
    if stage == .faults, let text = GradePlan.value(of: ["--time-limit"], in: task.faultFlags) {
      bounds.time += TimeText.number(text) ?? 0
    }
    return bounds
  }

  /// The result of a seed after one more run.
  private func result(of run: GradedRun, at index: Int, _ stage: SeedStage, after earlier: Grade.Run?)
    -> Grade.Run
  {
    var result: Grade.Run = result(of: run, at: index, limits: stage == .faults ? [:] : task.limits)
    guard let earlier else { return result }
    if stage == .plain {
      result.figures.append("Rerun without added latency, because too few requests succeeded with it.")
    } else if let problem = run.problem {
      result.problem = "In a second run, with added partitions: \(problem)"
      result.figures = earlier.figures + run.notes
    } else {
      result = earlier
    }
    result.seconds = seconds(of: earlier, and: run)
    return result
  }

  private func seconds(of earlier: Grade.Run, and run: GradedRun) -> Double {
    let sum: Double = earlier.seconds + run.end.duration.gradedSeconds
    return (sum * 1000).rounded() / 1000
  }

  private func finish(_ run: Grade.Run, at index: Int) {
    finished[index] = run
    let hang = (0..<neededCount).first { first in
      (first..<first + Self.timeoutLimit).allSatisfy { finished[$0]?.obstacle == Grade.Obstacle.timedOut }
    }
    if let hang { neededCount = hang + Self.timeoutLimit }
  }

  var results: [Grade.Run]? {
    let runs = (0..<neededCount).compactMap { finished[$0] }
    guard runs.count == neededCount else { return nil }
    return runs
      + (neededCount..<task.seeds.count).map { index in
        Grade.Run(
          challenge: task.name, seed: task.seeds[index], points: task.pointsPerRun,
          problem: "Not run, because \(Self.timeoutLimit) runs in a row exceeded the time limit.",
          command: ThisProgram.command(arguments(at: index, .drawnTiming)), seconds: 0, obstacle: .timedOut)
      }
  }

  private func arguments(at index: Int, _ stage: SeedStage) -> [String] {
    task.command(seed: task.seeds[index], isRealTime: setup.isRealTime, drawsTiming: stage == .drawnTiming)
      + (stage == .faults ? task.faultFlags : []) + ["--store", setup.store]
      + setup.program.replacing("{workload}", with: task.workload).words
  }

  private func result(of run: GradedRun, at index: Int, limits: [Challenge.Figure: Challenge.Limit])
    -> Grade.Run
  {
    var result = Grade.Run(
      challenge: task.name, seed: task.seeds[index], points: task.pointsPerRun, problem: run.problem,
      command: run.command, seconds: run.end.duration.gradedSeconds, obstacle: run.end.obstacle)
    let figures = run.results.map { RunFigures(results: $0) }
    for figure in Challenge.Figure.allCases {
      guard let limit = limits[figure], let figures else { continue }
      let line = figure.comparison(figures[figure], with: limit)
      result.figures.append(line)
      if !limit.isMet(by: figures[figure]), result.problem == nil {
        result.problem = "Missed a limit: \(line)"
      }
    }
    if let directory = run.directory, let results = run.results {
      result.figures += SlowestValue(ofRun: directory, results: results, limits: limits)?.lines ?? []
    }
    result.figures += run.notes
    result.page = run.page
    return result
  }
}

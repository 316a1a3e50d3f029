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
  /// The runs that have passed, and whose run with further faults has not started.
  private var passed: [Int: Grade.Run] = [:]
  /// The runs that may only have been too slow for their drawn timing, and whose rerun without it has not started.
  private var slow: [Int: Grade.Run] = [:]

  init(_ task: GradePlan.Task, _ setup: GradingSetup) {
    (self.task, self.setup, neededCount) = (task, setup, task.seeds.count)
  }

  func nextJob(in slot: Int) -> Job? {
    if let index = passed.keys.min(), index < neededCount, let first = passed.removeValue(forKey: index) {
      return faultyJob(at: index, after: first)
    }
    if let index = slow.keys.min(), index < neededCount {
      return firstJob(at: index, replacing: slow.removeValue(forKey: index))
    }
    guard startedCount < neededCount else { return nil }
    startedCount += 1
    return firstJob(at: startedCount - 1)
  }

  private func firstJob(at index: Int, replacing slowRun: Grade.Run? = nil) -> Job {
    let words = arguments(at: index, drawsTiming: slowRun == nil)
    let hasAddedDelays = words != arguments(at: index, drawsTiming: false)
    var job = GradedRun.job(words, bounds: bounds) { [self] run in
      var first = result(of: run, at: index, limits: task.limits)
      if hasAddedDelays, run.end.obstacle == nil, run.results.map(RunFigures.init)?.mayOnlyBeSlow == true {
        slow[index] = first
        return
      }
      if let slowRun {
        first.seconds = seconds(of: slowRun, and: run)
        first.figures.append("Rerun without added latency, because too few requests succeeded with it.")
      }
      if first.problem == nil, !task.faultFlags.isEmpty {
        passed[index] = first
      } else {
        finish(first, at: index)
      }
    }
    job.isNeeded = { index < self.neededCount }
    return job
  }

  /// The plan's time does not include the wait for unanswered requests.
  private var bounds: Job.Bounds {
    var bounds: Job.Bounds = setup.bounds
    if setup.isRealTime, !task.restrictions.isEmpty {
      bounds.time += Double(LoopWatch.longestWait.components.seconds)
    }
    return bounds
  }

  private func faultyJob(at index: Int, after first: Grade.Run) -> Job {
    var bounds = bounds
    // The plan's time was chosen for the first run, which may be shorter.
    if setup.isRealTime, let text = GradePlan.value(of: ["--time-limit"], in: task.faultFlags) {
      bounds.time += TimeText.number(text) ?? 0
    }
    let words = arguments(at: index, drawsTiming: false, adding: task.faultFlags)
    var job = GradedRun.job(words, bounds: bounds) { [self] run in
      var both = first
      if let problem = run.problem {
        both = result(of: run, at: index, limits: [:])
        both.problem = "In a second run, with added partitions: \(problem)"
        both.figures = first.figures + run.notes
      }
      both.seconds = seconds(of: first, and: run)
      finish(both, at: index)
    }
    job.isNeeded = { index < self.neededCount }
    return job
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
          command: ThisProgram.command(arguments(at: index)), seconds: 0, obstacle: .timedOut)
      }
  }

  private func arguments(at index: Int, drawsTiming: Bool = true, adding flags: [String] = []) -> [String] {
    task.command(seed: task.seeds[index], isRealTime: setup.isRealTime, drawsTiming: drawsTiming)
      + flags + ["--store", setup.store]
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

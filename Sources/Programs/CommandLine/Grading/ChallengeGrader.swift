import EddyReport
import EddyRun
import EddySweeps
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
  private var finished: [Int: (result: Grade.Run, isTimedOut: Bool)] = [:]

  init(_ task: GradePlan.Task, _ setup: GradingSetup) {
    (self.task, self.setup, neededCount) = (task, setup, task.seeds.count)
  }

  func nextJob(in slot: Int) -> Job? {
    guard startedCount < neededCount else { return nil }
    let index = startedCount
    startedCount += 1
    var job = GradedRun.job(arguments(at: index), bounds: setup.bounds) { [self] run in
      finished[index] = (result(of: run, at: index), run.end.isTimedOut && run.end.finding == nil)
      let hang = (0..<neededCount).first { first in
        (first..<first + Self.timeoutLimit).allSatisfy { finished[$0]?.isTimedOut == true }
      }
      if let hang { neededCount = hang + Self.timeoutLimit }
    }
    job.isNeeded = { index < self.neededCount }
    return job
  }

  var results: [Grade.Run]? {
    let runs = (0..<neededCount).compactMap { finished[$0]?.result }
    guard runs.count == neededCount else { return nil }
    return runs
      + (neededCount..<task.seeds.count).map { index in
        Grade.Run(
          challenge: task.name, seed: task.seeds[index], points: task.pointsPerRun,
          problem: "Not run, because \(Self.timeoutLimit) runs in a row exceeded the time limit.",
          command: ThisProgram.command(arguments(at: index)), seconds: 0, obstacle: .timedOut)
      }
  }

  private func arguments(at index: Int) -> [String] {
    task.command(seed: task.seeds[index], isRealTime: setup.isRealTime) + ["--store", setup.store]
      + setup.program.replacing("{workload}", with: task.workload).words
  }

  private func result(of run: GradedRun, at index: Int) -> Grade.Run {
    var result = Grade.Run(
      challenge: task.name, seed: task.seeds[index], points: task.pointsPerRun, problem: run.problem,
      command: run.command, seconds: run.end.duration.gradedSeconds, obstacle: run.end.obstacle)
    let figures = run.results.map { RunFigures(results: $0) }
    for figure in Challenge.Figure.allCases {
      guard let limit = task.limits[figure], let figures else { continue }
      let line = figure.comparison(figures[figure], with: limit)
      result.figures.append(line)
      if !limit.isMet(by: figures[figure]), result.problem == nil {
        result.problem = "Missed a limit: \(line)"
      }
    }
    result.figures += run.notes
    result.page = run.page
    return result
  }
}

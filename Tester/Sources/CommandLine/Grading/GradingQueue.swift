import ArgumentParser
import EddyCheckers
import EddyEngine
import EddyHistory
import EddyReport
import EddySweeps

/// Runs the tasks of all submissions, several jobs at a time, and prints each result.
struct GradingQueue {
  let plan: GradePlan
  let jobCount: Int
  let console: Console
  /// Receives a submission's grade before the first job, and whenever it changes.
  let progressed: (Grade) -> Void

  /// Returns the results of each submission, in the order of the plan.
  func run(_ submissions: [(name: String, path: String, setup: GradingSetup)]) throws -> [[Grade.Run]] {
    defer { console.clear() }
    let pending = plan.entries.map {
      $0.runs(with: .notGraded, "Grading was stopped before this challenge ended.")
    }
    var results: [[[Grade.Run]]] = submissions.map { _ in pending }
    func publish(_ index: Int) {
      progressed(Grade(submission: submissions[index].name, runs: Array(results[index].joined())))
    }
    for index in submissions.indices { publish(index) }
    var built = Array(submissions.indices)
    if let build = plan.build {
      var unbuilt = submissions.indices
      try runJobs { _ in
        guard let index = unbuilt.popFirst() else { return nil }
        console.show("building \(submissions[index].name.onOneLine)")
        return build.job(for: submissions[index].path, variables: submissions[index].setup.buildVariables) {
          feedback in
          built.removeAll { $0 == index }
          results[index] = plan.entries.map { $0.runs(with: .didNotBuild, feedback) }
          publish(index)
          console.print("\(submissions[index].name.onOneLine): \(Grade.Obstacle.didNotBuild.rawValue)")
        }
      }
    }
    var waiting = 0..<built.count * plan.entries.count
    var active: [(submission: Int, entry: Int, grader: any TaskGrader)] = []
    try runJobs { slot in
      active.removeAll { submission, entry, grader in
        guard let runs = grader.results else { return false }
        results[submission][entry] = runs
        publish(submission)
        for run in runs {
          console.print("\(submissions[submission].name.onOneLine), \(run.title): \(run.status)")
        }
        return true
      }
      console.show(
        "graded \(waiting.lowerBound - active.count) of \(waiting.upperBound.counted("challenge"))")
      for task in active {
        if let job = task.grader.nextJob(in: slot) { return job }
      }
      guard let index = waiting.popFirst() else { return nil }
      let (submission, entry) = (built[index / plan.entries.count], index % plan.entries.count)
      let grader: any TaskGrader =
        switch plan.entries[entry] {
        case .task(let task): ChallengeGrader(task, submissions[submission].setup)
        case .step(let step): StepGrader(step, submissions[submission].setup)
        }
      active.append((submission, entry, grader))
      return grader.nextJob(in: slot)
    }
    return results.map { Array($0.joined()) }
  }

  private func runJobs(_ next: @escaping (_ slot: Int) -> Job?) throws {
    let queue = try JobQueue(atOnce: jobCount, next: next)
    if let signal = try queue.run() { throw ExitCode(.interrupted(signal)) }
  }
}

extension GradePlan.Entry {
  /// Its results if it does not run.
  func runs(with obstacle: Grade.Obstacle, _ problem: String) -> [Grade.Run] {
    func run(_ name: String, _ seed: UInt64?, _ points: Double) -> Grade.Run {
      Grade.Run(
        challenge: name, seed: seed, points: points, problem: problem, command: "", seconds: 0,
        obstacle: obstacle)
    }
    switch self {
    // Students must not learn the seeds from a run that has not taken place.
    case .task(let task): return [run(task.name, nil, task.pointsPerRun * Double(task.seeds.count))]
    case .step(let step):
      let main = run(step.name, nil, step.points)
      guard let points = step.limitPoints else { return [main] }
      return [main, run("\(step.name) limits", nil, points)]
    }
  }
}

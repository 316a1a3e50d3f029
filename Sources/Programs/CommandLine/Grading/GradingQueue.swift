import ArgumentParser
import EddyCheckers
import EddyHistory
import EddyReport
import EddySweeps

/// Runs the tasks of all submissions, several jobs at a time, and prints each result.
struct GradingQueue {
  let plan: GradePlan
  let jobCount: Int
  let console: Console

  /// Returns the results of each submission, in the order of the plan.
  func run(_ submissions: [(name: String, setup: GradingSetup)]) throws -> [[Grade.Run]] {
    var results = submissions.map { _ in plan.entries.map { _ in [Grade.Run]() } }
    var waiting = 0..<submissions.count * plan.entries.count
    var active: [(submission: Int, entry: Int, grader: any TaskGrader)] = []
    let queue = try JobQueue(atOnce: jobCount) { slot in
      active.removeAll { submission, entry, grader in
        guard let runs = grader.results else { return false }
        results[submission][entry] = runs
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
      let (submission, entry) = index.quotientAndRemainder(dividingBy: plan.entries.count)
      let grader: any TaskGrader =
        switch plan.entries[entry] {
        case .task(let task): ChallengeGrader(task, submissions[submission].setup)
        case .step(let step): StepGrader(step, submissions[submission].setup)
        }
      active.append((submission, entry, grader))
      return grader.nextJob(in: slot)
    }
    defer { console.clear() }
    if let signal = try queue.run() { throw ExitCode(interruptedBy: signal) }
    return results.map { Array($0.joined()) }
  }
}

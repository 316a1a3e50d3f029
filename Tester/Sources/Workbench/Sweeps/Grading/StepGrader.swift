import EddyCheckers
import EddyHistory
import EddyRaftLab
package import EddyReport
import EddyRun

/// Grades a step of the Raft lab. Its points require that all seeds pass. Only the seeds that cost points are stored.
package final class StepGrader: TaskGrader {
  /// Points that are earned as a whole.
  private struct Part {
    var name: String
    var points: Double
    var schedules: [ScheduleRun]

    /// The schedule that costs the points; nil if all have passed.
    var cause: ScheduleRun? {
      schedules.first { $0.verdict == .invalid } ?? schedules.first { $0.verdict != .valid }
    }
  }

  private let step: GradedStep
  private let setup: GradingSetup
  private var schedules: [ScheduleRun] = []
  /// The stored runs by the name of their schedule; nil while a run is in progress.
  private var replays: [String: GradedRun?] = [:]

  package init(_ step: GradedStep, _ setup: GradingSetup) {
    (self.step, self.setup) = (step, setup)
    let program = NodeCommand(
      bins: setup.program.bins, arguments: step.lab.nodeArguments(setup.program.arguments))
    for (index, schedule) in step.lab.schedules.enumerated() {
      let words: [String] = program.replacing("{workload}", with: schedule.workload).words
      schedules.append(
        ScheduleRun(
          schedule, after: schedules.last, seeds: step.seeds[index], spareSeeds: step.spareSeeds[index],
          arguments: step.flags(of: schedule) + words,
          isSeparate: schedule.isLimit && step.limitPoints != nil,
          bounds: setup.bounds, runTest: setup.runTest))
    }
  }

  package func nextJob(in slot: Int) -> Job? {
    guard schedules.allSatisfy(\.isOver) else { return schedules.nextJob(in: slot) }
    guard let (name, arguments) = missingReplays.first else { return nil }
    replays[name] = .some(nil)
    return GradedRun.job(arguments, bounds: setup.bounds, run: setup.runTest) { self.replays[name] = $0 }
  }

  package var results: [Grade.Run]? {
    guard schedules.allSatisfy(\.isOver), missingReplays.isEmpty, replays.values.allSatisfy({ $0 != nil })
    else {
      return nil
    }
    return parts.map(result)
  }

  private var parts: [Part] {
    // A schedule with separate points stops only at a failure that is more than a missed limit.
    let required = schedules.filter {
      !$0.isSeparate || ($0.hasStopped || $0.lastingGap != nil) && !$0.isSkipped || $0.verdict == .unknown
    }
    // A node that is fast because it is wrong earns nothing.
    let isSafe = required.allSatisfy { $0.verdict == .valid }
    let limits = step.limitPoints.map {
      Part(
        name: "\(step.name) limits", points: $0,
        schedules: isSafe ? schedules.filter(\.isSeparate) : required)
    }
    return [Part(name: step.name, points: step.points, schedules: required)] + [limits].compactMap(\.self)
  }

  /// A seed whose job was stopped or has died is not replayed, because that would happen again.
  private var missingReplays: [(schedule: String, arguments: [String])] {
    parts.compactMap(\.cause).compactMap { cause in
      guard !replays.keys.contains(cause.schedule.name), let finding = cause.problem?.finding,
        finding.kind != .ended
      else { return nil }
      return (
        cause.schedule.name, cause.command(for: finding.seed, flags: ["--quiet", "--store", setup.store])
      )
    }
  }

  private func result(of part: Part) -> Grade.Run {
    var result = Grade.Run(
      challenge: part.name, seed: nil, points: part.points, problem: nil, command: "",
      seconds: part.schedules.reduce(Duration.zero) { $0 + $1.sweep.duration }.gradedSeconds)
    result.figures = part.schedules.map(\.line)
    guard let cause = part.cause else { return result }
    let replay = replays[cause.schedule.name] ?? nil
    result.problem = explanation(of: cause, in: part, replay)
    result.command = cause.problem.map { ThisProgram.command(cause.command(for: $0.finding.seed)) } ?? ""
    result.obstacle = cause.problem?.end?.obstacle
    if replay?.end.obstacle == .didNotStart { result.obstacle = .didNotStart }
    result.page = replay?.page
    result.figures += (replay?.notes ?? []) + ["Read: \(step.lab.chapter)"]
    return result
  }

  private func explanation(of cause: ScheduleRun, in part: Part, _ replay: GradedRun?) -> String {
    if cause.verdict == .unknown {
      return "The result is unknown: " + part.schedules.gaps.map(\.line).joined(separator: "\n")
    }
    guard let problem = cause.problem else { return "Not run, because an earlier schedule failed." }
    guard let replay else {
      return problem.end?.excessExplanation ?? cause.abortReason
        ?? GradedRun.complaint(in: problem.end?.lines ?? [])
    }
    if let anomaly = replay.summary?.anomalies.first, let explanation = anomaly.explanation {
      let causes = (replay.summary?.likelyCauses ?? []).map { "Likely cause: \($0)" }
      return (["\(anomaly.name): \(explanation)"] + causes).joined(separator: "\n")
    }
    return replay.problem
      ?? "The run failed (\(problem.symptom)), but passed when it was replayed. It depends on more than its seed."
  }
}

import EddyCheckers
import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyReport
import EddyRun
import EddyStore
import EddyTiming

/// A run of a submission, and what it is worth.
struct GradedRun {
  /// The submission's name and path.
  var name, path: String
  var task: GradePlan.Task
  var seed: UInt64
  /// Nil until the run has stored its files.
  var receipt: RunReceipt?

  /// - Parameter arguments: Those of `eddy` with which it ran.
  func judge(_ run: Job.End, arguments: [String]) -> Grade.Run {
    let text = run.lines.joined(separator: "\n")
    let figures = receipt.flatMap { try? ResultsReader.read($0.directory) }.map(RunFigures.init)
    let (explanation, causes) = (figures?.summary.explanation, figures?.summary.likelyCauses ?? [])
    var problem: String? = run.excess
    if problem == nil {
      switch (run.exit, figures?.validity) {
      case (.code(0), .valid?): problem = nil
      case (.code(1), _): problem = explanation ?? text
      case (.code(2), _):
        problem = "It is not known whether it is right: \(explanation ?? "too little happened to judge it.")"
      default:
        // Of an error in the arguments, the reason.
        let reason =
          text.split(separator: "\nUsage:").first.map(String.init) ?? "It printed nothing."
        problem = reason.shortened(to: 2_000)
      }
    }
    if run.excess == nil {
      problem = problem.map { (causes.map { "Likely cause: \($0)" } + [$0]).joined(separator: "\n") }
    }
    let command = receipt?.command ?? (["eddy"] + arguments).map(\.shellQuoted).joined(separator: " ")
    let seconds = Double(run.duration.nanoseconds / 1_000_000) / 1000
    var result = Grade.Run(
      challenge: task.name, seed: seed, points: task.pointsPerRun, problem: problem,
      command: command,
      seconds: seconds)
    for figure in Challenge.Figure.allCases {
      guard let limit = task.limits[figure], let figures else { continue }
      let line = figure.comparison(figures[figure], with: limit)
      result.figures.append(line)
      if !limit.isMet(by: figures[figure]), result.problem == nil {
        result.problem = "A limit is missed: \(line)"
      }
    }
    let hasPage = receipt.flatMap { try? FileSystem.length(of: "\($0.directory)/index.html") } != nil
    result.page = (hasPage ? receipt : nil).map {
      "./" + $0.directory.split(separator: "/").suffix(2).joined(separator: "/") + "/index.html"
    }
    return result
  }
}

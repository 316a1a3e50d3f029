import EddyHistory

/// What a submission has got for each run of a plan.
package struct Grade {
  /// Why a run does not show whether the submission is right. A teacher reviews these by hand.
  package enum Obstacle: String, CaseIterable, Sendable {
    case didNotBuild = "did not build"
    case didNotStart = "did not start"
    case timedOut = "timed out"
    case notGraded = "not graded"
  }

  /// A run: a challenge, and a seed. Or all seeds of a Raft step, which earn their points together.
  package struct Run {
    package var challenge: String
    /// Nil for a Raft step, and for a challenge that has not run.
    package var seed: UInt64?
    package var points: Double
    /// What keeps it from its points, in a sentence or more; nil if nothing does.
    package var problem: String?
    package var obstacle: Obstacle?
    /// The figures of the run that have a limit, each with its limit; the schedules of a step; and notes.
    package var figures: [String] = []
    /// The page of the run, relative to that of the submission; nil if there is none.
    package var page: String?
    /// The command that repeats it; empty if there is none.
    package var command: String
    /// The time that it took, in seconds.
    package var seconds: Double

    package init(
      challenge: String, seed: UInt64?, points: Double, problem: String?, command: String, seconds: Double,
      obstacle: Obstacle? = nil
    ) {
      (self.challenge, self.seed, self.points, self.problem) = (challenge, seed, points, problem)
      (self.command, self.seconds, self.obstacle) = (command, seconds, obstacle)
    }

    /// Such as `3b, seed 7`.
    package var title: String { challenge + (seed.map { ", seed \($0)" } ?? "") }

    package var status: String { problem == nil ? "passed" : obstacle?.rawValue ?? "failed" }
  }

  package let submission: String
  package let runs: [Run]
  /// Where the submission is, and what tells its plan from others; nil in files that do not say it.
  package let path, planDigest: String?
  /// Whether it was graded by another plan than the latest of its table.
  package var isOfOtherPlan = false

  package init(submission: String, runs: [Run], path: String? = nil, planDigest: String? = nil) {
    (self.submission, self.runs, self.path, self.planDigest) = (submission, runs, path, planDigest)
  }

  /// Whether both were graded by one plan, as far as that is known.
  package func hasPlan(of other: Grade) -> Bool {
    if let planDigest, let others = other.planDigest { return planDigest == others }
    return runs.elementsEqual(other.runs) {
      $0.challenge == $1.challenge && $0.seed == $1.seed && $0.points == $1.points
    }
  }

  /// The points of the runs without a problem.
  package var points: Double { Self.sum(runs.filter { $0.problem == nil }) }
  /// The points of all runs.
  package var possible: Double { Self.sum(runs) }

  /// To the cent: shares of points such as 10/3 add up to whole ones.
  private static func sum(_ runs: [Run]) -> Double {
    (runs.reduce(0) { $0 + $1.points } * 100).rounded() / 100
  }

  /// Such as `7.5 of 10`.
  var score: String {
    "\(points.shortest) of \(possible.shortest)\(isOfOtherPlan ? ", graded with a different plan" : "")"
  }

  /// Each obstacle of its runs once, in words.
  var obstacles: [String] {
    Obstacle.allCases.filter { obstacle in runs.contains { $0.obstacle == obstacle } }.map(\.rawValue)
  }

  /// The grade for one challenge alone.
  func part(for challenge: String) -> Grade {
    Grade(submission: submission, runs: runs.filter { $0.challenge == challenge })
  }

  /// How many runs of a challenge have passed, such as `2 of 3 runs`, and whether all have.
  func tally(of challenge: String) -> (text: String, isPassed: Bool) {
    let own = part(for: challenge).runs
    let passed = own.count { $0.problem == nil }
    if own.count == 1, own[0].seed == nil { return (own[0].status, passed == 1) }
    let words: [String] = ["\(passed) of \(own.count) runs"] + part(for: challenge).obstacles
    return own.isEmpty ? ("not run", false) : (words.joined(separator: ", "), passed == own.count)
  }
}

// MARK: - For other tools

extension [Grade] {
  /// The name of each challenge once, in order.
  var challenges: [String] {
    var known: Set<String> = []
    return flatMap(\.runs).map(\.challenge).filter { known.insert($0).inserted }
  }

  /// A file of JUnit's form, which most services for continuous integration show: a suite for each submission, a case for
  /// each run.
  package var junit: String {
    let suites = map { grade in
      let cases = grade.runs.map { run -> JUnitFile.Case in
        let label = run.obstacle == nil ? "" : "\(run.status): "
        return JUnitFile.Case(
          name: run.title, className: grade.submission, seconds: run.seconds,
          problem: run.problem.map { (.failure, "\(label)\($0)\n\(run.command)") })
      }
      return (grade.submission, cases)
    }
    return JUnitFile(name: "eddy grade", suites: suites).text
  }
}

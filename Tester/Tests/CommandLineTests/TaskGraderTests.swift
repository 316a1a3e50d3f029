import EddyProcess
import EddyRaftLab
import EddyReport
import EddySimulatedRuns
import Foundation
import TesterSupport
import Testing

@testable import EddyCommandLine
@testable import EddySweeps

/// How the results of jobs become points. No process runs: the tests play the jobs.
@Suite(.threaded) struct TaskGraderTests {
  private static var setup: GradingSetup {
    GradingSetup(
      program: NodeCommand(bins: ["./{workload}"], arguments: []), store: "store", bounds: .init(),
      isRealTime: false, runTest: { _ in 0 })
  }
  private static let timeout = Job.End(wasStopped: true, excess: .time(1))

  private func step(_ fields: String = "", plan: String = #""seeds": [1, 2]"#) throws -> GradedStep {
    let plan = try GradePlan(#"{\#(plan), "challenges": [{"challenge": "raft-1", "points": 10\#(fields)}]}"#)
    return try require(plan.steps.first)
  }

  /// Starts all jobs at once and ends them in reverse order.
  ///
  /// - Parameter findings: Those of each schedule whose `isLimit` is `inLimits`.
  private func grade(_ step: GradedStep, inLimits: Bool, _ findings: [SweepFinding]) throws -> [Grade.Run] {
    let grader = StepGrader(step, Self.setup)
    let cases = zip(step.lab.schedules, step.seeds).flatMap { schedule, seeds in seeds.map { (schedule, $0) }
    }
    let jobs = cases.compactMap { _ in grader.nextJob(in: 0) }
    for ((schedule, seed), job) in zip(cases, jobs).reversed() {
      for finding in findings where finding.seed == seed && schedule.isLimit == inLimits {
        job.reported(.finding(finding))
      }
      job.reported(.ran(seed))
      job.ended(Job.End())
    }
    while let replay = grader.nextJob(in: 0) { replay.ended(Job.End(exit: .code(1), lines: ["explanation"])) }
    return try require(grader.results)
  }

  private func failures(_ names: [String]) -> [SweepFinding] {
    zip(1..., names).map {
      SweepFinding(seed: $0, kind: .failing, text: "any; text", symptom: .anomalies([$1]))
    }
  }

  @Test(arguments: ["", "too-slow", "two-leaders", "too-slow; a, b\n{\"ran\":1}"])
  func onlyAMissedLimitLeavesThePointsOfTheStep(text: String) throws {
    func statuses(_ symptoms: [Symptom?]) throws -> [String] {
      let findings = symptoms.enumerated().map {
        SweepFinding(seed: UInt64($0.offset + 1), kind: .failing, text: text, symptom: $0.element)
      }
      return try grade(step(#", "limit-points": 2"#), inLimits: true, findings).map(\.status)
    }
    try expectEqual(statuses([]), ["passed", "passed"])
    try expectEqual(statuses([.anomalies(["needless-election", "too-slow"])]), ["passed", "failed"])
    try expectEqual(statuses([.anomalies(["too-slow", "two-leaders"])]), ["failed", "failed"])
    try expectEqual(statuses([.anomalies(["too-slow"]), .anomalies(["two-leaders"])]), ["failed", "failed"])
    try expectEqual(statuses([.failure(kind: "crashed")]), ["failed", "failed"])
    try expectEqual(statuses([nil]), ["failed", "failed"])
  }

  @Test func withoutLimitPointsAMissedLimitCostsTheStep() throws {
    try expectEqual(grade(step(), inLimits: true, failures(["too-slow"])).map(\.problem), ["explanation"])
  }

  @Test func theFirstFailureDoesNotDependOnWhichJobEndsFirst() throws {
    let step = try step(#", "limit-points": 2"#)
    let results = try grade(step, inLimits: false, failures(["two-votes", "two-leaders"]))
    let first = try require(step.lab.schedules.first { !$0.isLimit })
    expectEqual(
      results[0].figures.filter { $0.hasPrefix("failed") }, ["failed   \(first.name) (seed 1): two-votes"])
    expectSuffix(results[0].command, "--bin ./lin-kv")
    expectEqual(results[1].problem, results[0].problem)
  }

  @Test func anUncheckedLimitScheduleCostsTheStep() throws {
    let gap = SweepFinding(seed: 1, kind: .undecided, text: "a state line is unreadable.")
    try expectEach(grade(step(#", "limit-points": 2"#), inLimits: true, [gap])) { $0.problem != nil }
  }

  @Test func aMissedLimitDoesNotHideAnUncheckedSeed() throws {
    let findings = failures(["too-slow"]) + [SweepFinding(seed: 2, kind: .undecided, text: "unreadable.")]
    try expectNotNil(grade(step(#", "limit-points": 2"#), inLimits: true, findings)[0].problem)
  }

  @Test func oneSeedCanSupplyTheEvidenceOfASchedule() throws {
    let gaps = [1, 2].map { SweepFinding(seed: $0, kind: .incomplete, text: "no rivals.") }
    try expectEqual(grade(step(), inLimits: false, [gaps[0]])[0].problem, nil)
    let problem = try require(try grade(step(), inLimits: false, gaps)[0].problem)
    expectPrefix(problem, "The result is unknown: ")
    expectEqual(problem.ranges(of: "no rivals").count, 1)
  }

  @Test(arguments: [(SweepFinding.Kind.incomplete, "passed", 3), (.undecided, "unknown", 1)])
  func spareSeedsRunOnlyIfTheyCanHelp(kind: SweepFinding.Kind, status: String, count: UInt64) throws {
    let sweep = ScheduleRun(
      RaftStep.all[0].schedules[0], after: nil, seeds: [1], spareSeeds: [2, 3, 4], arguments: []
    ) { _ in 0 }
    var seed: UInt64 = 0
    while let job = sweep.nextJob(in: 0) {
      seed += 1
      if seed < 3 { job.reported(.finding(SweepFinding(seed: seed, kind: kind, text: "a gap"))) }
      job.reported(.ran(seed))
      job.ended(Job.End())
    }
    expectEqual(seed, count)
    expectPrefix(sweep.line, status)
  }

  /// The seeds of a secret are not in ascending order.
  @Test func aFailureCancelsOnlyTheSeedsAfterIt() throws {
    let run = ScheduleRun(
      RaftStep.all[0].schedules[0], after: nil, seeds: [7, 9, 3, 1], spareSeeds: [], arguments: []
    ) { _ in 0 }
    let jobs: [Job] = (0..<3).compactMap { run.nextJob(in: $0) }
    jobs[1].ended(Self.timeout)
    expectEqual(jobs.map { $0.isNeeded() }, [true, true, false])
    expectNil(run.nextJob(in: 0))
    expectEqual(run.isOver, false)
    jobs[0].reported(.ran(7))
    jobs[0].ended(Job.End())
    expectTrue(run.isOver)
    expectSuffix(run.line, "(seed 9): exceeded a resource limit")
  }

  @Test func aHangingSubmissionDoesNotRunEverySeed() throws {
    let task = try GradePlan(#"{"runs": 9, "challenges": [{"challenge": "1", "points": 1}]}"#).tasks[0]
    let graders: [any TaskGrader] = [
      StepGrader(try step(#", "limit-points": 2"#), Self.setup), ChallengeGrader(task, Self.setup),
    ]
    for (grader, expected) in zip(graders, [1, 2]) {
      var count = 0
      while let job = grader.nextJob(in: 0) {
        count += 1
        job.ended(Self.timeout)
      }
      expectEqual(count, expected)
      try expectEach(require(grader.results)) { $0.problem != nil }
    }
  }

  @Test(arguments: [true, false]) func aSeedMustAlsoPassWithPartitions(survives: Bool) throws {
    let directory = TestPath.temporary()
    try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: directory) }
    let results = """
      {"valid?": true, "net": {"servers": {"msgs-per-op": 9}}, "workload": {"stable-latencies": {"0.5": 1, "1": 2}}}
      """
    try Data(results.utf8).write(to: directory.appending(path: "results.json"))
    let task = try GradePlan(#"{"runs": 1, "challenges": [{"challenge": "3d", "points": 4}]}"#).tasks[0]
    let grader = ChallengeGrader(task, Self.setup)
    while let job = grader.nextJob(in: 0) {
      let passes = survives || !job.arguments.contains("partition")
      if passes { job.reported(.stored(directory: directory.path, command: "")) }
      job.ended(Job.End(exit: .code(passes ? 0 : 1), lines: ["lost"]))
    }
    let runs = try require(grader.results)
    let problem: String? = survives ? nil : "In a second run, with added partitions: lost"
    expectEqual(runs.map(\.points), [4])
    expectEqual(runs.map(\.problem), [problem])
  }

  /// Ends a job after two seconds, with too few successful requests.
  private func endAsSlow(_ job: Job) throws {
    let folder = try ProjectFolder(services: "")
    try folder.write(
      "results.json",
      #"{"valid?": false, "liveness": {"valid?": true}, "workload": {"anomalies": [{"name": "rarely-ok"}]}}"#)
    job.reported(.stored(directory: folder.url.path, command: ""))
    withExtendedLifetime(folder) { job.ended(Job.End(exit: .code(1), duration: .seconds(2))) }
  }

  @Test func aSlowSeedHasOneRerunAndTheTimeOfBothRuns() throws {
    let task = try GradePlan(#"{"runs": 1, "challenges": [{"challenge": "3a", "points": 1}]}"#).tasks[0]
    let grader = ChallengeGrader(task, Self.setup)
    for drawsTiming in [true, false] {
      let job = try require(grader.nextJob(in: 0))
      expectEqual(job.arguments.contains("--draw-timing"), drawsTiming)
      try endAsSlow(job)
    }
    let runs = try require(grader.results)
    expectEqual(runs.map(\.seconds), [4])
  }

  @Test func aSlowSeedHasNoRerunIfEarlierSeedsHang() throws {
    let task = try GradePlan(#"{"runs": 3, "challenges": [{"challenge": "3a", "points": 1}]}"#).tasks[0]
    let grader = ChallengeGrader(task, Self.setup)
    let jobs: [Job] = task.seeds.compactMap { _ in grader.nextJob(in: 0) }
    try endAsSlow(jobs[2])
    for job in jobs.prefix(2) { job.ended(Self.timeout) }
    expectEqual(grader.nextJob(in: 0)?.arguments, nil)
  }

  @Test func aSecretGivesEachScheduleOtherSeeds() throws {
    let steps = try ["a", "b"].map { try step(plan: #""secret": "\#($0)""#) }
    expectEqual(steps[0].seeds.map(\.count), steps[0].lab.schedules.map(\.seedCount))
    let seeds = steps.flatMap(\.seeds).joined()
    expectEqual(Set(seeds).count, seeds.count)
  }

  @Test(arguments: [
    (#""raft""#, "list each step"), (#""raft-1", "limits": {}"#, "does not apply"),
    (#""raft-1", "election-timeout": 0"#, "must be from"), (#""raft-1", "limit-points": -1"#, "must be from"),
    (#""raft-5", "limit-points": 1"#, "has no limits"), (#""3a", "limit-points": 1"#, "applies only"),
    (#""3a", "election-timeout": 300"#, "applies only"),
  ])
  func aFieldThatCannotApplyIsRejected(fields: String, reason: String) {
    let error = #expect(throws: GradePlan.Problem.self) {
      try GradePlan(#"{"challenges": [{"points": 1, "challenge": \#(fields)}]}"#)
    }
    expectContains(error?.description, reason)
  }

  @Test func theExamplePlanHasAllSteps() throws {
    let plan = try GradePlan(String(contentsOfFile: Files.example("Raft/plan.json"), encoding: .utf8))
    expectEqual(plan.steps.map(\.name), RaftStep.all.map(\.name))
    expectTrue(plan.hasExampleSecret)
  }

  @Test func linKVForbidsServicesAndSoIsAnotherPlan() throws {
    let plan = try GradePlan(
      #"{"runs":1,"challenges":[{"challenge":"lin-kv","points":2},{"challenge":"3d","points":1}]}"#)
    expectEqual(
      plan.tasks.map { $0.command(seed: 1, isRealTime: false).contains("--no-services") }, [true, false])
    expectNotEqual(plan.digest, "91c41f84aea28ec6", "the digest of this plan when services were allowed")
  }
}

extension GradePlan {
  var tasks: [Task] { entries.compactMap { if case .task(let task) = $0 { task } else { nil } } }
  var steps: [GradedStep] { entries.compactMap { if case .step(let step) = $0 { step } else { nil } } }
}

extension Job {
  fileprivate var arguments: [String] { if case .test(let words, _) = work { words } else { [] } }
}

import EddyCheckers
import EddyHistory
import EddyReport
import EddyRun
import EddyServices
import EddySimulatedRuns
import Foundation
import TesterSupport
import Testing

@testable import EddySweeps

/// The cells of Tester/Tests/Scripts/Verdicts/table.txt that need no process. `make verdict-tests` checks all cells with real ones.
@Suite(.threaded) struct VerdictTableTests {
  private static let programs: [String: FakeProgram] = [
    "failure": .exits(1, after: 1), "loop+fail": .exits(1, after: 1),
    "crash": FakeProgram(seconds: 1, signal: 6),
    "hang": FakeProgram(seconds: 1e6), "deadlock": FakeProgram(isDeadlocked: true),
  ]
  private static let commands = ["run": "singleton_driver_a", "test": "serial_driver_a"]

  private func project(_ start: String, _ ending: String) -> FakeProject {
    let program = Self.programs[ending] ?? .exits(after: 1)
    let db: FakeProgram = ending.contains("loop") || ending == "abort" ? .exits(1) : .endless
    var project = FakeProject(
      services: ["test", "db"], [Self.commands[start] ?? "test": [program], "db": [db]])
    project.test.composition.services[1].restart = ending == "abort" ? .no : .always
    if ending == "start-loop" || ending == "abort" {
      project.test.composition.services[1].healthCheck = HealthCheck(["true"])
      project.test.composition.services[0].dependencies = [.init(on: "db", .healthy)]
    }
    if start == "until" { project.test.until = 0 }
    if start == "bin" { project.test = ServiceTest(programs: [("test", "test")]) }
    return project
  }

  /// The columns `run`, `sweep`, `shards`, `junit` and `replay` for a project per seed.
  private func cells(_ projects: [FakeProject], known: [String], flags: [String: String] = [:]) throws
    -> [String]
  {
    let outcomes = try projects.enumerated().map { index, original in
      var project = original
      project.test.composition.knownFailures = known
      return try project.run(["seed": "\(index + 1)", "time-limit": "3"].merging(flags) { $1 })
    }
    let messages = outcomes.flatMap {
      let evidence = SeedEvidence(seed: $0.plan.options.seed, evidence: $0.results.evidence, notes: [])
      return SeedReport($0, known: known).messages(with: evidence)
    }
    let stored = try messages.reversed().map {
      try require(JSONFields(Array($0.json.utf8)).flatMap { JobMessage($0) })
    }
    let sweeps = [messages, stored].map { messages in
      var tally = SweepTally()
      for message in messages { tally.add(message) }
      let scope = SweepConclusion.Scope(
        seedCount: projects.count, isComplete: true, isWhole: true, areDrawn: false, requiresSeen: false,
        knownFailures: known)
      return code(SweepConclusion(tally, scope).verdict)
    }
    let verdict = outcomes[0].verdict(known: known)
    let report = [verdict.table(seed: 1, command: "eddy")].junit
    let junit = report.contains("<failure") ? "fail" : report.contains("<error") ? "error" : "pass"
    return [code(verdict.validity)] + sweeps + [junit, code(outcomes[0].verdict().validity)]
  }

  private func code(_ validity: Validity) -> String {
    validity == .valid ? "0" : validity == .invalid ? "1" : "2"
  }

  static let starts = ["bin", "job", "until", "run", "test"]

  func rows(of starts: [String]) throws -> [[String]] {
    let text = try String(
      contentsOf: TestPath.root.appending(path: "Tester/Tests/Scripts/Verdicts/table.txt"), encoding: .utf8)
    return text.split(separator: "\n").map { $0.split(separator: " ").map(String.init) }.filter {
      starts.contains($0[0])
    }
  }

  /// Most endings have four rows, so an odd step takes turns among them.
  @Test func everySeventhRowHasItsVerdicts() throws {
    let rows = try rows(of: Self.starts)
    try expectVerdicts(of: stride(from: 0, to: rows.count, by: 7).map { rows[$0] })
  }

  func expectVerdicts(of rows: [[String]]) throws {
    expectGreater(rows.count, 0)
    for row in rows {
      let start = row[0]
      let own = Self.commands[start].map { "command \($0) in test" } ?? "service test"
      let name = ["loop": "service db", "start-loop": "service db", "abort": "not started"][row[1]] ?? own
      let projects = (1...4).map { project(start, $0 == 1 || row[2] == "all" ? row[1] : "pass") }
      let expected = row[4...8].map { $0 == "255" ? "1" : $0 }
      let flags = start == "bin" ? ["check": "none"] : [:]
      try expectEqual(cells(projects, known: row[3] == "yes" ? [name] : [], flags: flags), expected, "\(row)")
    }
  }

  private static let failed = "FAILED t.py::test_old"
  private static let runners: [String: FakeProgram] = [
    "passes": .exits(), "ends": .exits(1, failed, "1 failed, 1 passed in 0.01s"),
    "stops": .exits(1, failed, "!!!!!!!! stopping after 1 failures !!!!!!!!", "1 failed in 0.01s"),
    "hides": .exits(1, failed, "2 failed in 0.01s"),
  ]

  @Test(arguments: [
    ("ends ends ends", "0 0 0 pass 1"), ("stops stops stops", "2 2 2 error 1"),
    ("stops stops passes", "2 0 0 error 1"),
    ("stops stops ends", "2 0 0 error 1"), ("hides ends passes", "2 2 2 error 1"),
  ]) func knownTestsMustAccountForAWholeRun(seeds: String, expected: String) throws {
    let projects = try seeds.split(separator: " ").map {
      FakeProject(["singleton_driver_a": [try require(Self.runners[String($0)])]])
    }
    let found = try cells(projects, known: ["command singleton_driver_a in client: test_old"])
    expectEqual(found.joined(separator: " "), expected)
  }

  @Test func aKnownFailureDoesNotPassAJobThatWasAtWork() throws {
    let project = FakeProject(
      services: ["job", "db"], ["job": [.exits(1, after: 2)], "db": [.exits(1, after: 1)]])
    try expectEqual(cells([project, project], known: ["service db"]), ["2", "2", "2", "error", "1"])
  }

  @Test(arguments: [(0.5, "2"), (2.5, "0")]) func aFaultMayDelayALongJob(seconds: Double, sweep: String)
    throws
  {
    let projects = [seconds, 4].map { seconds in
      var project = FakeProject(services: ["job", "db"], ["job": [.exits(after: seconds)]])
      project.test.composition.services[0].dependencies = [.init(on: "db", .started)]
      return project
    }
    try expectEqual(cells(projects, known: [], flags: ["fault": "pause db 0.1..0.2"])[1], sweep)
  }

  @Test func aKnownFailureOfTheFirstCommandTestsNothing() throws {
    let project = FakeProject(["first_a": [.exits(1)], "parallel_driver_b": [.exits()]])
    try expectEqual(
      cells([project, project], known: ["command first_a in client"]), ["2", "2", "2", "error", "1"])
  }

  @Test func aKnownFailureOfTheAwaitedServiceHidesNoHealthCheck() throws {
    var project = FakeProject(
      services: ["test", "db"], ["test": [.exits(1, after: 2)], "check-db": [.exits(), .exits(1)]])
    project.test.until = 0
    try expectEqual(cells([project], known: ["service test"]), ["2", "2", "2", "error", "1"])
  }
}

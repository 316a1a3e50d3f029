import EddyCheckers
import EddyHistory
import EddyRun
import EddyServices
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

extension SimulationOutcome {
  /// The names of the commands that were started, each once.
  var commandNames: [String] { run.testRecord.commands.map(\.name).uniqued() }

  var unknownReason: String { results.reason ?? "" }
  var warningText: String { results.warnings.map(\.text).joined(separator: "\n") }
}

/// When the commands of a self-driven test run, on fake hosts.
@Suite(.threaded) struct LifecycleTests {
  @Test(arguments: [#"{"status": "complete"}"#, #""complete""#])
  func commandsWaitForAServiceThatReportsItsSetupLate(report: String) throws {
    var project = FakeProject([
      "client": [.saysSetup(after: 200, report)], "check-client": [.exits()],
      "singleton_driver_a": [.exits()],
    ])
    project.test.isOnlySetup = true
    let trial = try project.run()
    expectTrue(trial.isSetupSaid)
    expectEmpty(trial.commandNames)
    project.test.isOnlySetup = false
    project.test.awaitsSetup = true
    let outcome = try project.run()
    expectEqual(outcome.results.validity, .valid)
    expectEqual(outcome.run.testRecord.commands.map(\.start), [.zero + .seconds(200)])
  }

  @Test(arguments: [["client", "db"], ["client", "db", "cache"]])
  func onlyAServerWithoutAHealthCheckGetsANoteOnSetup(services: [String]) throws {
    let project = FakeProject(services: services, ["check-db": [.exits()], "singleton_driver_a": [.exits()]])
    let hasNote = try project.run().notes.contains { $0.text.contains("for setup") }
    expectEqual(hasNote, services.contains("cache"))
  }

  @Test func aWatchLearnsWhichServiceIsAwaitedAndCanEndTheRun() throws {
    let project = FakeProject(services: ["client", "db"], ["check-db": [.exits()]])
    var seen: [String?] = []
    let watch: (String?) -> Bool = { awaited in
      seen.append(awaited)
      return false
    }
    let hosts = FakeHosts(project.test.composition.services, project.programs)
    _ = try project.plan().run(project.test, on: hosts, watch: watch)
    expectEqual(seen, ["db to become healthy"])
  }

  @Test func aSetupThatIsAwaitedInVainLeavesTheRunUnknown() throws {
    var project = FakeProject(["singleton_driver_a": [.exits()]])
    project.test.awaitsSetup = true
    try expectContains(project.run().unknownReason, "--init-timeout")
  }

  @Test func aReportOfTheSetupAfterTheTestHasBegunGetsAWarning() throws {
    let project = FakeProject([
      "client": [.saysSetup(after: 10)], "check-client": [.exits()], "parallel_driver_a": [.exits()],
    ])
    try expectContains(project.run().warningText, "only after the test had begun. Raise --init-timeout")
  }

  @Test(arguments: [(0, Validity.valid), (1, .invalid)])
  func aSingletonRunsToItsEndAfterTheTimeLimit(code: Int, verdict: Validity) throws {
    let project = FakeProject([
      "singleton_driver_a": [.exits(code, after: 3_000)], "eventually_b": [.exits()],
    ])
    let outcome = try project.run()
    expectEqual(outcome.results.validity, verdict)
    expectEqual(outcome.run.testRecord.commands.last?.start, outcome.run.origin + .seconds(3_000))
  }

  @Test func aSingletonThatNeverEndsLeavesTheRunUnknown() throws {
    let outcome = try FakeProject(["singleton_driver_a": [.endless], "eventually_b": [.exits()]]).run()
    expectContains(outcome.unknownReason, "--time-limit")
    expectTrue(!outcome.results.isIncomplete)
  }

  @Test func aSingletonThatOutlivesTheFaultsGetsAWarning() throws {
    let project = FakeProject(services: ["client", "db"], ["singleton_driver_a": [.exits(after: 100)]])
    try expectContains(
      project.run(["fault": "kill db 1..2"]).warningText, "singleton_driver_a kept running without faults")
  }

  @Test func aSingletonThatAFaultKillsLeavesTheRunIncomplete() throws {
    let project = FakeProject(["singleton_driver_a": [.exits(after: 5)], "eventually_b": [.exits()]])
    let outcome = try project.run(["fault": "kill client 1..2"])
    expectContains(outcome.unknownReason, "exclude_from_faults")
    expectTrue(outcome.results.isIncomplete)
  }

  @Test(arguments: ["eventually_b", "finally_b"])
  func aDriverThatHangsAfterEarlierRunsOfItHaveEndedLeavesTheRunUnknown(last: String) throws {
    let project = FakeProject(["parallel_driver_a": [.exits(), .exits(), .endless], last: [.exits()]])
    let outcome = try project.run()
    expectContains(outcome.unknownReason, "It may be hanging")
    expectTrue(!outcome.results.isIncomplete)
    expectEqual(outcome.commandNames.contains(last), last.hasPrefix("eventually"))
  }

  @Test func anEventuallyKillsTheDriversThatAreNotSlow() throws {
    let project = FakeProject(["parallel_driver_a": [.exits(after: 3)], "eventually_b": [.exits()]])
    let outcome = try project.run(["rate": "5"])
    let commands = outcome.run.testRecord.commands
    expectEqual(outcome.results.validity, .valid)
    expectAny(commands) { $0.ending == .killed }
    expectEqual(commands.last?.start, outcome.run.origin + .seconds(20))
  }

  @Test func aFinallyRunsOnlyIfNoCommandWasKilled() throws {
    let project = FakeProject(["parallel_driver_a": [.exits(after: 2)], "finally_b": [.exits(1)]])
    try expectEqual(project.run(["rate": "5"]).results.validity, .invalid)
    let outcome = try project.run(["rate": "5", "fault": "kill client 5..6"])
    expectContains(outcome.unknownReason, "finally_b in client did not run")
    expectTrue(outcome.results.isIncomplete)
  }

  @Test func anEventuallyDoesNotMakeUpForAFinallyThatAKillPrevents() throws {
    let project = FakeProject([
      "parallel_driver_a": [.exits(after: 2)], "finally_b": [.exits(1)], "eventually_c": [.exits()],
    ])
    let outcomes = try (1...8).map {
      try project.run(["rate": "5", "fault": "kill client 5..6", "seed": "\($0)"])
    }
    expectEach(outcomes) { $0.commandNames.last == "eventually_c" }
    expectEach(outcomes) { $0.unknownReason.contains("finally_b in client did not run") }
  }

  @Test(arguments: ["eventually_b", "finally_b"]) func theLastCommandNeedsADriverThatHasStarted(last: String)
    throws
  {
    let outcome = try FakeProject(["parallel_driver_a": [.exits()], last: [.exits(1)]]).run([
      "operations": "0"
    ])
    expectEmpty(outcome.commandNames)
    expectContains(outcome.unknownReason, "no driver command started")
  }

  @Test func aTemplateWithoutDriversStillRunsItsLastCommand() throws {
    let outcome = try FakeProject(["eventually_b": [.exits()]]).run()
    expectEqual(outcome.results.validity, .valid)
    expectContains(outcome.warningText, "has no driver")
  }

  @Test func aLastCommandWhoseServiceHasExitedLeavesTheRunUnknown() throws {
    let project = FakeProject([
      "client": [.exits(after: 10)], "check-client": [.exits()], "parallel_driver_a": [.exits(after: 0)],
      "eventually_b": [.exits(1)],
    ])
    try expectContains(project.run().unknownReason, "its service had exited")
  }

  @Test func aValidRunSaysWhichDriversItsSeedDidNotChoose() throws {
    let project = FakeProject([
      "singleton_driver_a": [.exits()], "singleton_driver_b": [.exits()],
    ])
    #expect(
      try project.run().results.conclusion.contains(
        /^Valid.* This seed did not run singleton_driver_[ab] in client/))
  }
}

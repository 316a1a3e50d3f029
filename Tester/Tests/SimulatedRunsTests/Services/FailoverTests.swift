import EddyCheckers
import EddyHistory
import EddyRun
import EddyServices
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

/// `--no-heal` in a Compose test, on fake hosts.
@Suite(.threaded) struct FailoverTests {
  private static let quiet = FakeProgram(seconds: 6, lines: [(3, #"{"eddy_stop_faults": "30"}"#)])
  private static let restart = FakeProgram(seconds: 25, calls: ["ps", "ps", "restart a"])

  private func makeProject(driver: FakeProgram = .exits(after: 6), last: FakeProgram = .exits())
    -> FakeProject
  {
    var last: FakeProgram = last
    last.packets = [(0.01, 1)]
    var project = FakeProject(
      services: ["client", "a", "b"],
      ["singleton_driver_x": [driver], "eventually_x": [last], "check-a": [.exits()], "check-b": [.exits()]])
    project.test.composition.groups = project.test.composition.services.enumerated().map {
      ServiceGroup(name: $1.name, nodes: [$0])
    }
    project.test.composition.services[1].restart = .always
    return project
  }

  private func run(_ project: FakeProject, _ fault: String) throws -> SimulationOutcome {
    try project.run(["no-heal": "yes", "fault": fault])
  }

  /// The services that do not run when the final command of a valid run starts.
  private func lost(in project: FakeProject, _ flags: [String: String]) throws -> [Int] {
    let hosts = FakeHosts(project.test.composition.services, project.programs)
    let outcome = try project.plan(flags.merging(["no-heal": "yes"]) { $1 }).run(project.test, on: hosts)
    expectEqual(outcome.results.validity, .valid, "\(outcome.results.conclusion)")
    let last: CommandRun = try require(outcome.run.testRecord.commands.last)
    expectLess(last.start, .zero + .seconds(55))
    expectLess(outcome.run.now, last.end + .seconds(10))
    return [0, 1, 2].filter { !hosts.runs($0, at: last.start) }
  }

  @Test(arguments: [
    ["fault": "kill a 2.."], ["fault": "stop a 15.."], ["fault": "pause a 2..", "long-pause": "5"],
    ["fault": "kill a 2..; kill b 3..99"], ["fault": "kill a 2..; recreate b 3.."],
    ["fault": "kill a 2..; recreate a 3..4"], ["fault": "kill b 1..2; on restart in b: kill a"],
    ["fault": "kill a 0..", "nemesis": "pause", "nemesis-interval": "0.5"],
    ["fault": "kill a 2..; kill b 3..", "without-faults": "1"],
  ])
  func onlyScriptedFaultsWithoutAnEndLast(flags: [String: String]) throws {
    try expectEqual(lost(in: makeProject(), flags), [1])
  }

  @Test func slowDNSLastsEvenForTheClient() throws {
    let outcome = try run(makeProject(), "kill a 2..; dns 2..")
    expectEqual(outcome.run.lastingRecords.map(\.fault), [.kill, .dns])
  }

  @Test func aRerunWithoutTheFaultPasses() throws {
    try expectEqual(lost(in: makeProject(), ["fault": "kill a 2..", "without-faults": "0"]), [])
  }

  @Test(arguments: [quiet, restart])
  func anInterruptedFaultResumesBeforeTheFinalCommand(program: FakeProgram) throws {
    try expectEqual(lost(in: makeProject(driver: program), ["fault": "kill a 2.."]), [1])
    try expectContains(
      run(makeProject(last: program), "kill a 2..").unknownReason, "the test ended the fault")
  }

  @Test func aLossWaitsForTheRollout() throws {
    var project: FakeProject = makeProject(driver: .exits(after: 30))
    let service: ServiceDefinition = project.test.composition.services[1]
    project.test.composition.services[1].previous = PreviousVersion(program: service.program)
    try expectEqual(lost(in: project, ["fault": "kill a 0.."]), [1])
  }

  @Test(arguments: [("a", true), ("b", false)])
  func onlyTheLostServiceMayBeUnhealthy(name: String, isValid: Bool) throws {
    var project: FakeProject = makeProject()
    project.programs["check-\(name)"] = [.exits(), .exits(1)]
    try expectEqual(run(project, "partition a|others 2..").results.validity == .valid, isValid)
  }

  @Test(arguments: [("a", true), ("b", false)])
  func ofTwoEqualSidesOnlyTheDeclaredOneIsLost(name: String, isValid: Bool) throws {
    var project: FakeProject = makeProject()
    project.test.composition.lossGroups = [LossGroup(any: 1, of: ["a"])]
    project.programs["check-\(name)"] = [.exits(), .exits(1)]
    try expectEqual(
      run(project, "kill a 2..; partition a|b 2..").results.text.contains("was unhealthy"), !isValid)
  }

  @Test func aLossWithoutACheckIsUnknown() throws {
    let short = FakeProject(services: ["client", "a"], ["singleton_driver_x": [.exits()]])
    try expectContains(run(short, "kill a 2..").unknownReason, "no check ran")
    try expectContains(run(makeProject(), "pause client 2..").unknownReason, "the test runs in that service")
    try expectContains(run(makeProject(), "kill client 9..").unknownReason, "the test runs in that service")
  }

  @Test func aFailureNamesTheLostServices() throws {
    let results: Results = try run(makeProject(last: .exits(1)), "partition a|others 2..; kill b 3..").results
    expectEqual(results.validity, .invalid)
    expectContains(results.text, "a was still cut off, and b was still down")
  }
}

import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyRun
import EddyServices
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

/// A suite of 4 s sends message 0 to api at 1 s, and api sends the messages 1 and 2 to db at 2 s.
private struct FakeSuite {
  var project: FakeProject
  var flags: [String: String] = ["time-limit": "1"]
  var scene: SuiteScene

  /// - Parameter codes: The exit code of each pass, or nil if it hangs.
  init(_ fault: SuiteScene.Fault?, codes: [Int?] = [0]) {
    let passes: [FakeProgram] = codes.map { (code: Int?) -> FakeProgram in
      FakeProgram(seconds: code == nil ? nil : 4, code: code ?? 0, packets: [(1, 1)])
    }
    var api = FakeProgram.saysSetup(after: 2)
    api.packets = [(4, 2), (4, 2)]
    scene = SuiteScene(fault: fault)
    project = FakeProject(
      services: ["client", "api", "db"],
      ["singleton_driver_a": passes, "api": [api, .endless], "check-db": [.exits(after: 0)]])
    project.test.composition.services[2].healthCheck?.interval = .seconds(300)
    project.test.composition.services[2].healthCheck?.startPeriod = .seconds(2)
    project.test.composition.services[2].healthCheck?.startInterval = .seconds(1)
  }

  func run() throws -> (outcome: SimulationOutcome, hosts: FakeHosts) {
    var plan = try project.plan(flags)
    plan.options.suite = scene
    let hosts = FakeHosts(project.test.composition.services, project.programs)
    return (plan.run(project.test, on: hosts), hosts)
  }
}

extension SimulationOutcome {
  /// The faults and then the passes, in whole seconds.
  fileprivate var course: String {
    func period(_ name: String, _ start: Instant, _ end: Instant) -> String {
      "\(name) \(start.nanoseconds / 1_000_000_000)..\(end.nanoseconds / 1_000_000_000)"
    }
    var parts: [String] = run.history.faults.map { period($0.record.label, $0.start, $0.end ?? .zero) }
    for command in run.testRecord.since(run.origin).commands {
      parts.append(period(command.pass?.rawValue ?? "", command.start, command.end))
    }
    return parts.joined(separator: ", ")
  }
}

@Suite(.threaded) struct SuitePhaseTests {
  private static let outage = "0..20, test 0..4, test 5..9, test 10..14, recovery 50..54"
  private static let courses: [(SuiteScene.Fault?, String)] = [
    (nil, "test 0..4, recovery 34..38"),
    (.outage("db", isPartition: false), "kill db \(outage)"),
    (.outage("db", isPartition: true), "partition (scripted) \(outage)"),
    (.cut(message: 1), "reset 2..2, test 0..34, recovery 64..68"),
    (.killReceiver(message: 1), "kill db 2..12, test 0..34, recovery 64..68"),
    (.killSender(message: 1), "kill api 2..3, test 0..34, recovery 64..68"),
    (.hold(message: 1), "test 0..34, recovery 64..68"),
    (.interrupt(message: 0), "test 0..1, recovery 31..35"),
  ]

  @Test(arguments: courses) func aSceneTakesItsCourseWithoutAWarning(fault: SuiteScene.Fault?, course: String)
    throws
  {
    let outcome = try FakeSuite(fault).run().outcome
    expectEqual(outcome.course, course)
    expectEqual(outcome.results.validity, .valid)
    expectEmpty(outcome.results.warnings)
  }

  @Test func aResetHitsOnlyItsWrite() throws {
    let (outcome, hosts) = try FakeSuite(.cut(message: 1)).run()
    let messages = Array(outcome.run.network.journal.records(since: .zero))
    let lost: [Int] = messages.filter { $0.received.isEmpty }.map { $0.id }
    expectEqual(lost, [1])
    expectEqual(hosts.resets.count, 1)
    expectEqual(hosts.timeFlows, [.stopped, .behind, .normal])
  }

  @Test func aFailedBaselineEndsAtOnce() throws {
    try expectEqual(FakeSuite(nil, codes: [1]).run().outcome.course, "test 0..4")
  }

  @Test func aPassHasALimitWithoutItsHoldAndRecoveryHasThreeAttempts() throws {
    var suite = FakeSuite(.hold(message: 1), codes: [nil, 1])
    suite.scene.passLimit = .seconds(10)
    suite.scene.extraWait = .seconds(300)
    let outcome = try suite.run().outcome
    expectEqual(outcome.course, "test 0..40, recovery 370..374, recovery 375..379, recovery 380..384")
    expectEqual(outcome.run.testRecord.commands.first?.ending, .overdue)
  }

  @Test func theHoldWaitsForASlowStarterButNotForItsInterval() throws {
    var suite = FakeSuite(.killReceiver(message: 1))
    let failures = [FakeProgram](repeating: .exits(1, after: 0), count: 10)
    suite.project.programs["check-db"] =
      [FakeProgram.exits(after: 0)] + failures + [FakeProgram.exits(after: 0)]
    try expectEqual(suite.run().outcome.course, "kill db 2..12, test 0..62, recovery 92..96")
  }

  @Test(arguments: ["check-db", "db"]) func aServiceThatNeverComesBackFails(program: String) throws {
    var suite = FakeSuite(.killReceiver(message: 1))
    suite.project.test.composition.services[2].restart = .always
    let first: FakeProgram = program == "db" ? .endless : .exits()
    suite.project.programs[program] = [first, .exits(1, after: 0.01)]
    try expectEqual(suite.run().outcome.results.validity, .invalid)
  }

  @Test(arguments: [true, false]) func anExitDuringTheFaultNeedsARestartPolicy(hasPolicy: Bool) throws {
    var suite = FakeSuite(.killReceiver(message: 1))
    suite.project.programs["api"]?[0].seconds = 5
    suite.project.programs["api"]?[0].code = 1
    if hasPolicy { suite.project.test.composition.services[1].restart = .always }
    let expected: Validity = hasPolicy ? .valid : .invalid
    try expectEqual(suite.run().outcome.results.validity, expected)
  }

  @Test func aFaultWhoseWriteNeverComesLeavesTheRunUnknown() throws {
    try expectContains(FakeSuite(.killSender(message: 3)).run().outcome.unknownReason, "never started")
  }

  @Test func theSeedChangesNothing() throws {
    func messages(seed: String) throws -> [MessageRecord] {
      var suite = FakeSuite(nil)
      suite.flags = ["seed": seed, "latency-dist": "exponential", "link-spread": "50"]
      return Array(try suite.run().outcome.run.network.journal.records(since: .zero))
    }
    try expectEqual(messages(seed: "2"), messages(seed: "3"))
  }
}

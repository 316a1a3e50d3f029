import EddyCheckers
import EddyHistory
import EddyRun
import EddyServices
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

/// What eddy-ctl does, on fake hosts.
@Suite(.threaded) struct ControlTests {
  private typealias Run = (outcome: SimulationOutcome, hosts: FakeHosts)

  /// The driver makes one call each second from time 1 on, and exits at time 9.
  private func makeProject(_ calls: String...) -> FakeProject {
    var driver = FakeProgram.exits(after: 9)
    driver.calls = calls
    return FakeProject(
      services: ["client", "db", "api"], ["check-db": [.exits(after: 0)], "singleton_driver_a": [driver]])
  }

  private func run(_ project: FakeProject, faults: [String] = []) throws -> Run {
    var plan = try project.plan(["time-limit": "20"])
    plan.options.script = try faults.map { try ScriptedFault(parsing: $0) }
    let hosts = FakeHosts(project.test.composition.services, project.programs)
    return (plan.run(project.test, on: hosts), hosts)
  }

  /// The seconds of the test at which a service started.
  private func starts(of node: Int, in result: Run) -> [Int] {
    let times: [Instant] = result.hosts.startTimes[node] ?? []
    let offsets: [Int] = times.map { ($0 - result.outcome.run.origin).nanoseconds }
    return offsets.filter { $0 > 0 }.map { $0 / 1_000_000_000 }
  }

  @Test(arguments: ["stop db", "kill db", "kill -s TERM db", "down db"])
  func aStoppedServiceStaysDownAndIsNoFailure(call: String) throws {
    var project = makeProject(call, "ps --services")
    project.test.composition.services[1].restart = .always
    let result = try run(project, faults: ["kill db 0.1..0.2", "kill db,api 3..4"])
    expectEqual(starts(of: 1, in: result), [0])
    expectEqual(result.hosts.replies, [ControlReply(), ControlReply(stdout: "client\napi\n")])
    expectEqual(result.outcome.results.validity, .valid)
    expectEqual(result.outcome.run.faultNumbers, [0, nil, 1])
  }

  @Test func anActionAndAFaultOfTheSameKindKeepTheirOwnIntervals() throws {
    let result = try run(makeProject("kill db", "start db"), faults: ["kill db 0.5..5"])
    let faults = result.outcome.run.history.faults
    let ends: [Instant?] = [Instant.zero + .seconds(5), Instant.zero + .seconds(2)]
    expectEqual(faults.map(\.record.isByTest), [false, true])
    expectEqual(faults.map(\.end), ends)
    expectEqual(starts(of: 1, in: result), [5])
    let actions: [String] = result.outcome.run.testRecord.observations.compactMap(\.action)
    expectEqual(actions, ["eddy-ctl kill db", "eddy-ctl start db"])
  }

  @Test(arguments: [("stop", "kill"), ("stop", "pause"), ("pause", "pause")])
  func aFaultOnAStoppedServiceIsNoEvidence(verb: String, fault: String) throws {
    let result = try run(makeProject("\(verb) db"), faults: ["\(fault) db 3..4"])
    expectContains(result.outcome.unknownReason, "the test kept db stopped")
  }

  @Test(arguments: ["restart db", "restart --no-deps db"])
  func aRestartReachesDependentsExceptTheCaller(call: String) throws {
    var project = makeProject(call)
    for node in [0, 2] {
      project.test.composition.services[node].dependencies = [.init(on: "db", .healthy)]
      project.test.composition.services[node].restartsWith = ["db"]
    }
    let result = try run(project)
    let expected: [Int] = call == "restart db" ? [2] : []
    expectEqual(starts(of: 2, in: result), expected)
    expectEqual(result.hosts.replies, [ControlReply()])
  }

  @Test func aFaultOfTheTestNeedsAnEffect() throws {
    let result = try run(makeProject("fault reset", "heal"))
    expectContains(result.outcome.unknownReason, "`eddy-ctl fault reset` had no effect")
  }

  @Test func onlyUnpauseEndsAPauseOfTheTest() throws {
    let result = try run(
      makeProject("pause", "unpause api", "ps -q --status paused"), faults: ["pause db 4..5"])
    expectEqual(result.hosts.pausedNodes, [1])
    expectEqual(result.hosts.replies.last, ControlReply(stdout: "db\n"))
  }

  @Test func aCallProceedsIfTheStartupWaitsForItsCaller() throws {
    var project = makeProject()
    var job = FakeProgram.exits(after: 5)
    job.calls = ["restart db"]
    project.programs["api"] = [job]
    project.test.composition.services[0].dependencies = [
      .init(on: "api", .completedSuccessfully), .init(on: "db", .healthy),
    ]
    let result = try run(project)
    let restart: Instant = try require(result.hosts.startTimes[1]?.dropFirst().first)
    expectLess(restart, Instant.zero + Duration.seconds(5))
    expectEqual(result.outcome.results.validity, .valid)
  }

  @Test func aServiceThatNeverStartsGetsNoFaultAndNoResult() throws {
    var project = makeProject()
    project.test.composition.onDemand = [2]
    let outcome = try project.run(["nemesis": "pause", "nemesis-interval": "0.2"])
    let victims: [String] = outcome.run.history.faults.flatMap { $0.record.victims }
    let rows: [String] = outcome.results.checks.map { $0.id }
    expectContains(victims, "db")
    expectLacks(victims, "api")
    expectContains(rows, "db")
    expectLacks(rows, "api")
  }

  @Test func upStartsAnInactiveServiceAfterItsDependency() throws {
    var project = makeProject("up -d --wait api")
    project.test.composition.onDemand = [1, 2]
    project.test.composition.services[2].dependencies = [.init(on: "db", .healthy)]
    let result = try run(project)
    expectEqual(result.hosts.startTimes[1]?.count, 1)
    expectEqual(starts(of: 1, in: result), [1])
    expectEqual(starts(of: 2, in: result), [2])
    expectEqual(result.hosts.replies, [ControlReply()])
  }

  @Test(arguments: [("up --wait db", "db is unhealthy"), ("up --wait --wait-timeout 1 db", "--wait-timeout")])
  func waitingForAnUnhealthyServiceFails(call: String, words: String) throws {
    var project = makeProject("restart db", call)
    project.programs["check-db"] = [.exits(), .exits(1)]
    let reply = try require(try run(project).hosts.replies.last)
    expectEqual(reply.code, 1)
    expectContains(reply.stderr, words)
  }

  @Test func aStopDuringTheSetupLastsIntoTheTest() throws {
    var first = FakeProgram.exits(after: 2)
    first.calls = ["stop db"]
    var project = makeProject("start db")
    project.programs["first_a"] = [first]
    project.test.composition.templates[0].commands.append(.init(.first, service: 0, path: "first_a"))
    let result = try run(project)
    expectEqual(starts(of: 1, in: result), [1])
    expectEqual(result.outcome.run.history.faults.map(\.start), [Instant.zero])
  }

  @Test func healEndsFaultsButStartsNoStoppedService() throws {
    let result = try run(makeProject("stop api", "fault partition db|client", "fault kill db", "heal"))
    let healed = Instant.zero + .seconds(4)
    expectEqual(result.outcome.run.history.faults.map(\.end), [nil, healed, healed])
    expectEqual(starts(of: 1, in: result), [4])
  }

  @Test func aKilledCommandLeavesNoServiceStopped() throws {
    let result = try run(makeProject("stop db"), faults: ["kill client 2..3"])
    expectEqual(starts(of: 1, in: result), [2])
  }

  @Test(arguments: [
    ("stop dbb", "no such service: dbb"), ("stop client", "would stop with it"),
    ("halt db", "unknown command"),
    ("stop --wait db", "unknown flag --wait"), ("kill -s NOPE db", "unknown signal"), ("up db", "Add -d"),
    ("stop -t", "requires a value"), ("fault kill db 1..2", "no time"), ("fault kill x", "no such service"),
    ("fault power-loss db", "simulated disk"), ("upgrade db", "declares no previous version"),
  ])
  func aWrongCallFailsAndChangesNothing(call: String, words: String) throws {
    let result = try run(makeProject(call))
    expectEqual(result.hosts.replies.map(\.code), [1])
    expectContains(result.outcome.unknownReason, words)
    expectEmpty(result.outcome.run.history.faults)
  }

  @Test(arguments: [
    ("fault power-loss db", "disk"), ("down db", ""), ("rm -s db", ""),
    ("up -d --force-recreate db", ""), ("fault recreate db", ""),
    ("up -d spare", "profiles"), ("start spare-2", "profiles"), ("--profile x up -d", "profiles"),
    ("fault partition db|api,spare", "profiles"), ("restart db", ""), ("stop db", ""), ("kill db", ""),
    ("ps", ""), ("fault partition db|api", ""), ("up -d", ""), ("--profile x stop", ""),
    ("stop spare-db2", ""),
  ])
  func aRunEndsAtACallThatNeedsWhatItLacks(call: String, need: String) throws {
    var project = makeProject(call)
    project.test.obtainable = ControlNeed.allCases
    project.test.composition.groups = [ServiceGroup(name: "spare", nodes: [], profiles: ["x"])]
    let result = try run(project)
    expectEqual(result.outcome.unmetNeed?.need, ControlNeed(rawValue: need))
    expectEqual(result.hosts.replies.count, need.isEmpty ? 1 : 0)
    #expect(need.isEmpty || result.outcome.run.history.faults.isEmpty, "\(result.outcome.run.history.faults)")
  }

  @Test func otherSeedsMakeUpOnlyForAFaultWithoutATarget() throws {
    let result = try run(makeProject("fault kill leader", "exec db true"))
    let gaps: [Evidence.Item] = result.outcome.results.evidence.items.filter { $0.leavesRunUnknown }
    let needs: [String] = gaps.map { $0.need.rawValue }
    expectEqual(needs, ["run", "every-run"])
  }

  @Test func signalsAndFlagsWithoutAnEffectGetAWarning() throws {
    let result = try run(makeProject("-f a -p b --env-file c stop db", "kill -s HUP db", "kill db"))
    let lost = ControlReply(stderr: "eddy-ctl: had no effect on db, which was not running\n")
    expectEqual(result.hosts.replies, [ControlReply(), lost, lost])
    for words in ["--file has no", "--project-name has no", "--env-file has no", "HUP db` had no effect"] {
      expectContains(result.outcome.warningText, words)
    }
    expectEqual(result.outcome.results.validity, .valid)
  }

  @Test func aSignalThatPID1IgnoresGetsAWarning() throws {
    try expectContains(run(makeProject("kill -s USR2 db")).outcome.warningText, "db ignored SIGUSR2")
  }

  @Test(arguments: [9, 15, 11]) func aPolicyRestartsAfterASignalThatIsNoCrash(signal: Int) throws {
    var dying = FakeProgram.exits(after: 0.5)
    dying.signal = signal
    var project = makeProject()
    project.programs["api"] = [dying, .endless]
    project.test.composition.services[2].restart = .onFailure(limit: nil)
    let result = try run(project)
    expectEqual(result.hosts.startTimes[2]?.count, signal == 11 ? 1 : 2)
  }

  @Test func flagsAreReadAsByDockerCompose() throws {
    let removal = try ControlCommand(["-f", "a.yaml", "--profile=x", "rm", "db", "-fsv"])
    expectEqual(removal.operands, ["db"])
    expectEqual(removal.profiles, ["x"])
    expectTrue(removal.has(.stop))
    try expectEqual(ControlCommand(["stop", "-t5"]).timeout, Duration.seconds(5))
    try expectEqual(ControlCommand(["up", "--help"]).verb, .help)
  }

  @Test func servicesStopBeforeTheirDependencies() throws {
    var composition = makeProject().test.composition
    composition.services[2].dependencies = [.init(on: "db", .started)]
    let command = try ControlCommand(["stop"])
    let steps = composition.steps(
      of: command, on: try composition.targets(of: command, caller: 0), restartable: [])
    expectEqual(steps, [ControlStep(.stop, [2]), ControlStep(.stop, [1])])
  }
}

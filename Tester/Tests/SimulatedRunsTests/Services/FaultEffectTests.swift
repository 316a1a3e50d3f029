import EddyCheckers
import EddyHistory
import EddyRun
import EddyServices
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

/// Which faults count as tested, on fake hosts.
@Suite(.threaded) struct FaultEffectTests {
  private typealias Run = (outcome: SimulationOutcome, hosts: FakeHosts)

  /// A suite of 12 s, which sends a packet to db at 3.5 s.
  private func makeProject(quietFor seconds: Int? = nil, from start: Double = 0) -> FakeProject {
    var suite = FakeProgram.exits(after: 12)
    suite.packets = [(3.5, 1)]
    if let seconds { suite.lines = [(start, #"{"eddy_stop_faults": "\#(seconds)"}"#)] }
    return FakeProject(services: ["client", "db", "cache"], ["singleton_driver_a": [suite]])
  }

  private func run(_ project: FakeProject, _ flags: [String: String]) throws -> Run {
    let hosts = FakeHosts(project.test.composition.services, project.programs)
    return (try project.plan(flags).run(project.test, on: hosts), hosts)
  }

  private func notVaried(_ project: FakeProject, _ flags: [String: String]) throws -> [String] {
    var plan = try project.plan(flags)
    plan.composePath = "."
    return project.run(plan).notVaried
  }

  private static let nodeFaults = ["kill", "stop", "pause", "power-loss", "wipe", "recreate"]

  @Test(arguments: nodeFaults, nodeFaults)
  func theHistoryAgreesWithTheHostWhenFaultsOverlap(first: String, second: String) throws {
    for times in [("1..4", "2..7"), ("1..7", "2..4")] where first != second {
      let (outcome, hosts) = try run(
        makeProject(), ["fault": "\(first) db \(times.0); \(second) db \(times.1)"])
      expectEqual(outcome.run.history.faults.count, 2)
      for second in 0..<9 {
        let time: Instant = .zero + .milliseconds(1_000 * second + 500)
        let isHeld: Bool = outcome.run.history.faults.contains { $0.overlaps(time...time) }
        expectEqual(
          hosts.runs(1, at: outcome.run.origin + (time - .zero)), !isHeld, "\(times) at \(second).5 s")
      }
    }
  }

  @Test(
    arguments: [
      ("partition db|client 3..4", nil), ("partition db>client 3..4", nil),
      ("partition db|client 5..9", "no message tried to cross it"),
      ("partition db|client 3..4; partition cache|client 3..4", "no message tried to cross it"),
      ("hold db 3..4", nil), ("hold db 3..4; hold cache 3..4", "no message from another node arrived"),
      ("kill db 1..3; pause db 2..10", nil), ("kill db 1..10; pause db 2..3", "had already killed db"),
      ("pause db 2..5; kill db 2..5", "had already killed db"),
      ("kill db 1..5; pause db 2..5", "had already killed db"), ("stop db 1..3; kill db 2..5", nil),
      ("stop db 1..5; kill db 2..5", "had already killed db"),
      ("kill db 1..3; stop db 2..5", "had already killed db"),
    ] as [(String, String?)])
  func eachFaultNeedsItsOwnEffect(script: String, reason: String?) throws {
    let outcome = try makeProject().run(["fault": script])
    guard let reason else {
      return expectEqual(outcome.results.validity, .valid, "\(outcome.results.conclusion)")
    }
    expectContains(outcome.unknownReason, reason, "\(outcome.results.conclusion)")
  }

  @Test(
    arguments: [
      (["fault": "partition db|client 2..5"], "had stopped all faults for the whole of its time"),
      (["fault": "kill db 2..8"], "had stopped all faults for the whole of its time"),
      (["fault": "pause db 12..13"], "ended at the instant at which it began"),
      (["fault": "kill db 2..9"], nil),
    ] as [([String: String], String?)])
  func aQuietPeriodCanLeaveAFaultNoTime(flags: [String: String], reason: String?) throws {
    let outcome = try makeProject(quietFor: 8).run(flags)
    guard let reason else {
      return expectEqual(outcome.results.validity, .valid, "\(outcome.results.conclusion)")
    }
    expectContains(outcome.unknownReason, reason, "\(outcome.results.conclusion)")
  }

  @Test(arguments: ["all", "servers"]) func aQuietPeriodSuspendsTheFaultsOfHosts(clocks: String) throws {
    let flags = ["disk-faults": "full", "clock-jump": "500", "clock-jump-target": clocks]
    let (outcome, hosts) = try run(makeProject(quietFor: 5, from: 2), flags)
    let times: [Instant] = [1, 3, 6, 8].map { outcome.run.origin + .seconds($0) }
    for changes in [hosts.diskFaults, hosts.clockJumps] {
      expectEqual(times.map { time in changes.last { $0.time <= time }?.isOn }, [true, false, false, true])
    }
  }

  @Test func aQuietPeriodMayBeginInTheSetup() throws {
    var first = FakeProgram.exits(after: 1)
    first.lines = [(0, #"{"eddy_stop_faults": "6"}"#)]
    let project = FakeProject(services: ["client", "db"], ["first_a": [first], "anytime_b": [.exits()]])
    let faults = try project.run(["nemesis": "pause", "nemesis-interval": "0.2"]).run.history.faults
    try expectAtLeast(require(faults.first).start, .zero + .seconds(5))
  }

  @Test func theLongPauseWaitsForTheEndOfAQuietPeriod() throws {
    var project = makeProject(quietFor: 100)
    project.test.composition.templates[0].commands.append(
      .init(.eventually, service: 0, path: "eventually_b"))
    let outcome = try project.run(["long-pause": "3600"])
    expectEqual(outcome.run.history.faults.map(\.start), [.zero + .seconds(100)])
    expectEqual(outcome.results.validity, .valid)
    try expectLacks(notVaried(project, ["long-pause": "3600"]), "a long pause")
  }

  @Test(arguments: [true, false]) func aFailureOrAHangTestsTheFaultsBeforeIt(fails: Bool) throws {
    var project = makeProject()
    project.programs["singleton_driver_a"] = [.endless]
    project.programs["db"] = [.endless, fails ? .exits(1) : .endless]
    let results = try project.run(["fault": "kill db 1..2"]).results
    expectEqual(results.validity, fails ? .invalid : .unknown)
    let fault = try require(results.evidence.items.first { $0.kind == .fault })
    expectEqual(fault.count, 1)
    expectEqual(fault.gap, nil)
  }

  @Test func aFaultAfterTheLastCheckIsNotTested() throws {
    let paused = try makeProject().run(["long-pause": "3600"])
    expectContains(paused.unknownReason, "--long-pause was not tested: no check ran during or after it")
    try expectContains(notVaried(makeProject(), ["long-pause": "3600"]), "a long pause")
    let project = FakeProject(services: ["client", "db"], ["parallel_driver_a": [.exits()]])
    let late = try project.run(["operations": "2", "fault": "kill db 15..16"])
    expectContains(late.unknownReason, "no check ran during or after it")
    expectContains(late.notVaried, "kill")
  }

  @Test func aFinalCommandChecksAFaultThatHasKilledTheDriverAtThatInstant() throws {
    let project = FakeProject(
      services: ["client"], ["singleton_driver_a": [.exits(after: 5)], "eventually_a": [.exits(after: 0)]])
    let outcome = try project.run(["fault": "kill client 1..1.01"])
    expectEqual(outcome.run.testedFaults.map(\.fault), [.kill], "\(outcome.results.conclusion)")
  }

  @Test(arguments: [true, false]) func aMonitorChecksForAsLongAsItRuns(isEvaluated: Bool) throws {
    let assertion =
      #"{"assert_type": "always", "id": "a", "message": "a", "condition": true, "hit": \#(isEvaluated)}"#
    let monitor = FakeProgram(lines: [(1, #"{"antithesis_assert": \#(assertion)}"#)])
    let project = FakeProject(services: ["client", "db"], ["db": [monitor], "first_a": [.exits()]])
    try expectEqual(
      project.run(["fault": "pause db 5..6"]).results.validity, isEvaluated ? .valid : .unknown)
    try expectContains(project.run(["long-pause": "3600"]).unknownReason, "was not tested")
  }

  @Test func anAssertionChecksOnlyWhileItsProgramRuns() throws {
    let line =
      #"{"antithesis_assert": {"assert_type": "always", "id": "a", "message": "a", "condition": true, "hit": true}}"#
    func run(_ monitor: FakeProgram, _ flags: [String: String]) throws -> SimulationOutcome {
      try FakeProject(services: ["client", "db", "job"], ["job": [monitor], "first_a": [.exits()]]).run(flags)
    }
    let job = FakeProgram(seconds: 2, lines: [(1, line)])
    try expectContains(run(job, ["fault": "pause db 5..6"]).unknownReason, "no check ran during or after it")
    let late = FakeProgram(lines: [(100, line)])
    try expectLacks(run(late, ["long-pause": "3600"]).unknownReason, "was not tested")
  }

  @Test(arguments: [("partition,kill", true), ("partition", false)])
  func anOptionalFaultNeedsAnotherInItsPlace(kinds: String, isValid: Bool) throws {
    let project = FakeProject(services: ["client", "db"], ["anytime_a": [.exits()]])
    let outcome = try project.run(["nemesis": kinds, "optional-faults": kinds])
    expectEqual(outcome.results.validity, isValid ? .valid : .unknown, "\(outcome.results.conclusion)")
  }

  @Test func aLimitThatIsNeverReachedExcusesNoFault() throws {
    let outcome = try makeProject().run(["nemesis": "reset", "faults": "100000"])
    expectContains(outcome.unknownReason, "--nemesis reset had no effect")
  }

  @Test(arguments: [(899, true), (900, false)]) func aLongOutageIsListedUntilOneIsTested(
    end: Int, isListed: Bool
  ) throws {
    let project = FakeProject(services: ["client", "db"], ["anytime_a": [.exits()]])
    let flags = ["fault": "kill db 0..\(end)", "time-limit": "1000", "rate": "0.02"]
    try expectEqual(notVaried(project, flags).contains("a long outage"), isListed)
  }

  @Test func anExcludedFaultSparesOnlyItsService() throws {
    let flags = [
      "nemesis": "kill,power-loss,pause,recreate", "nemesis-interval": "0.1",
      "exclude-faults": "db:power-loss,cache:stop,pause",
    ]
    let project = FakeProject(services: ["client", "db", "cache"], ["anytime_a": [.exits()]])
    let faults = try project.run(flags).run.history.faults
    func victims(of kind: Fault) -> Set<String> {
      Set(faults.filter { $0.fault == kind }.flatMap(\.record.victims))
    }
    expectEqual(victims(of: .kill), ["client", "db", "cache"])
    expectEqual(victims(of: .powerLoss), ["client", "cache"])
    expectEqual(victims(of: .recreate), ["db"])
    expectEmpty(victims(of: .pause))
  }

  @Test(arguments: [("at-calls", false), ("at-calls,at-requests", true)])
  func aBusyServerThatMakesNoRequestGetsALongPause(optional: String, isPaused: Bool) throws {
    let server = FakeProgram(packets: (1...400).map { (Double($0), 0) })
    let project = FakeProject(services: ["client", "api"], ["api": [server], "anytime_a": [.exits()]])
    let outcome = try project.run([
      "nemesis": "pause", "at-calls": "0.15", "nemesis-interval": "20", "time-limit": "120",
      "optional-faults": optional,
    ])
    expectEqual(outcome.results.validity, isPaused ? .valid : .unknown)
  }
}

import EddyCheckers
import EddyHistory
import EddyRun
import EddyServices
import EddySimulatedRuns
import TesterSupport
import Testing

@Suite(.threaded) struct HangTests {
  private let deadlock = FakeProgram(isDeadlocked: true)

  @Test(arguments: ["first_a", "parallel_driver_a", "anytime_a", "eventually_a", "finally_a"])
  func aDeadlockFailsAnyCommand(name: String) throws {
    let project = FakeProject([name: [deadlock, .exits()], "parallel_driver_b": [.exits()]])
    try expectEqual(project.run().signatures.map(\.title), ["command \(name) in client: was in a deadlock"])
  }

  @Test func aKillDoesNotHideADeadlock() throws {
    let outcome = try FakeProject(["parallel_driver_a": [deadlock, .exits()]]).run([
      "fault": "kill client 5..6"
    ])
    expectEqual(outcome.signatures.map(\.message), ["was in a deadlock"])
  }

  @Test func anIdlePoolBesideAJobIsUnknown() throws {
    let outcome = try FakeProject(services: ["job", "pool"], ["job": [.exits()], "pool": [deadlock]]).run()
    expectContains(outcome.doubt ?? "", "pool may be in a deadlock")
  }

  @Test func aCycleInAServerDoesNotPass() throws {
    let project = FakeProject(
      services: ["client", "db"], ["db": [deadlock], "singleton_driver_a": [.exits()]])
    let hosts = FakeHosts(project.test.composition.services, project.programs)
    hosts.provesDeadlocks = true
    try expectEqual(project.plan().run(project.test, on: hosts).signatures.map(\.name), ["service db"])
  }

  @Test func aDeadlockCountsOnce() throws {
    var project = FakeProject(["client": [deadlock]])
    project.test.until = 0
    try expectEqual(project.run(["fault": "pause client 3..4"]).results.anomalies.map(\.count), [1])
  }

  @Test func anEntryForATimeoutCoversADeadlock() throws {
    var project = FakeProject(["client": [deadlock]])
    project.test.until = 0
    expectTrue(
      try project.run().verdict(known: ["service client: was still running at its timeout"]).areAllKnown)
  }

  @Test func aServerThatTheTestDoesNotNeedGetsAWarning() throws {
    let outcome = try FakeProject(
      services: ["client", "db"], ["db": [deadlock], "singleton_driver_a": [.exits()]]
    ).run()
    expectEqual(outcome.results.validity, .valid)
    expectEqual(outcome.results.warnings.map(\.key.code), [.possibleDeadlock])
  }

  @Test(arguments: [false, true]) func aNodeThatOutlivesItsTwinMayHang(isServer: Bool) throws {
    let test = ServiceTest(programs: [("n0", "a"), ("n1", "a")])
    let hosts = FakeHosts(test.composition.services, ["a": [.exits(), .endless]])
    hosts.connectedNodes = isServer ? [1] : []
    let outcome = try FakeProject(services: ["n0", "n1"], [:]).plan().run(test, on: hosts)
    expectEqual(outcome.results.validity, isServer ? .valid : .unknown)
  }

  private func gaps(ofSweep projects: [FakeProject]) throws -> [String] {
    var sum = EvidenceSum()
    for (seed, project) in projects.enumerated() {
      sum.add(try project.run().results.evidence, notes: [], seed: UInt64(seed))
    }
    return sum.gaps(isWhole: true, needsCatalog: false).map(\.text)
  }

  @Test(arguments: [false, true]) func aJobThatExitsInAnotherSeedIsNoServer(hasHealthCheck: Bool) throws {
    func project(_ job: FakeProgram) -> FakeProject {
      var project = FakeProject(
        services: ["db", "job", "other"],
        ["job": [job], "other": [.exits(after: 5)], "check-db": [.exits()], "check-job": [.exits()]])
      if !hasHealthCheck { project.test.composition.services[1].healthCheck = nil }
      return project
    }
    let (finished, hung) = (project(.exits(after: 5)), project(.endless))
    try expectContains(
      gaps(ofSweep: [finished, hung]).joined(), "seed 1 ended before the exit of job")
    try expectEqual(gaps(ofSweep: [finished, finished]), [])
    try expectEqual(gaps(ofSweep: [hung, hung]).count, hasHealthCheck ? 0 : 1)
  }

  @Test func aServerThatFailsAsAnOptionalDependencyIsNoJob() throws {
    func project(_ cache: FakeProgram) -> FakeProject {
      var project = FakeProject(
        services: ["cache", "job"],
        ["cache": [cache], "job": [.exits(after: 5)], "check-cache": [.exits()]])
      project.test.composition.services[1].dependencies = [.init(on: "cache", .healthy, isRequired: false)]
      return project
    }
    try expectEqual(gaps(ofSweep: [project(.exits(1)), project(.endless)]), [])
  }

  @Test func aHealthCheckDoesNotExcuseAReplicaThatOutlivesItsTwin() throws {
    var project = FakeProject(
      services: ["a", "b"],
      ["a": [.exits(after: 5), .endless], "check-a": [.exits()], "check-b": [.exits()]])
    project.test.composition.services[1].program = ServiceProgram(["a"])
    project.test.composition.groups = [ServiceGroup(name: "job", nodes: [0, 1])]
    try expectContains(project.run().unknownReason, "It may be hanging")
  }
}

import EddyCheckers
import EddyHistory
import EddyRun
import EddyServices
import EddySimulation
import Expectations
import TestThreads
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
}

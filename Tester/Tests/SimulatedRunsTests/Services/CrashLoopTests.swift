import EddyCheckers
import EddyHistory
import EddyServices
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

@Suite(.threaded) struct CrashLoopTests {
  private func run(db: [FakeProgram], failing name: String) throws -> SimulationOutcome {
    let failure = FakeProgram.exits(1, after: 2)
    var project = FakeProject(services: ["client", "db"], ["db": db, name: [failure]])
    project.test.composition.services[1].restart = .always
    return try project.run()
  }

  @Test(arguments: ["first_a", "singleton_driver_a", "parallel_driver_a", "eventually_a", "client"])
  func aCrashLoopComesBeforeTheFailureThatItCauses(name: String) throws {
    let names = try run(db: [.exits(3)], failing: name).results.anomalies.map(\.name)
    expectEqual(names, ["service db", name == "client" ? "service client" : "command \(name) in client"])
  }

  @Test func aLoopMayEndInACrash() throws {
    let outcome = try run(db: Array(repeating: .exits(3), count: 7) + [.exits(139)], failing: "client")
    expectEqual(outcome.signatures.map(\.name), ["service client", "service db"])
  }

  @Test func aServiceThatStaysUpLaterHasNotFailed() throws {
    let outcome = try run(db: Array(repeating: .exits(3), count: 7) + [.endless], failing: "client")
    expectEqual(outcome.signatures.map(\.name), ["service client"])
  }

  @Test func aHealthCheckIsQuotedByItsException() throws {
    let check = FakeProgram.exits(1, "Error: no route", "    at main (/a.js:1:1)", "Node.js v20.1.0")
    var project = FakeProject(services: ["api", "db"], ["check-db": [check]])
    project.test.composition.services[0].dependencies = [.init(on: "db", .healthy)]
    try expectContains(project.run().failure?.description ?? "", "Error: no route")
  }

  @Test func whatFollowsFromTheFailureDoesNotCount() throws {
    var project = FakeProject(
      services: ["db", "api", "other"],
      [
        "db": [.exits(1, after: 1)], "api": [.exits(1, after: 2)],
        "other": Array(repeating: .exits(3), count: 7) + [.endless],
      ])
    project.test.composition.services[2].restart = .always
    try expectEqual(project.run().signatures.map(\.name), ["service db"])
  }

  @Test func aServiceIsNotBlamedForAFailedServer() throws {
    var project = FakeProject(services: ["api", "db"], ["api": [.exits(3)], "db": [.exits(1, after: 2)]])
    project.test.composition.services[0].restart = .always
    let hosts = FakeHosts(project.test.composition.services, project.programs)
    hosts.connectedNodes = [1]
    try expectEqual(project.plan().run(project.test, on: hosts).signatures.map(\.name), ["service db"])
  }

  @Test func aServiceIsNotBlamedForItsFailedDependency() throws {
    var project = FakeProject(services: ["api", "db"], ["api": [.exits(3)], "db": [.exits(1, after: 2)]])
    project.test.composition.services[0].restart = .always
    project.test.composition.services[0].dependencies = [.init(on: "db", .started)]
    try expectEqual(project.run().signatures.map(\.name), ["service db"])
  }
}

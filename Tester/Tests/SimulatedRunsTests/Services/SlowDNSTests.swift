import EddyCheckers
import EddyHistory
import EddyRun
import EddyServices
import EddySimulatedRuns
import TesterSupport
import Testing

/// The fault `dns`, on fake hosts.
@Suite(.threaded) struct SlowDNSTests {
  private func makeProject(lookingUp names: [String] = ["db", "db"]) -> FakeProject {
    var suite = FakeProgram.exits(after: 12)
    suite.lookups = names.map { (3.5, $0) }
    return FakeProject(services: ["client", "db", "cache", "web"], ["singleton_driver_a": [suite]])
  }

  @Test(arguments: [
    ("dns 3..4", true), ("dns client 3..", true), ("dns db 3..4", false), ("dns 1..3", false),
  ])
  func `it is tested only if it delays a lookup`(script: String, isTested: Bool) throws {
    expectEqual(try ScriptedFault(parsing: script).description, script)
    let results: Results = try makeProject().run(["fault": script]).results
    expectEqual(results.validity, isTested ? .valid : .unknown)
    if !isTested { expectContains("\(results.conclusion)", "it delayed no lookup") }
  }

  @Test func `the history has each name once`() throws {
    let record: FaultRecord = try makeProject().run(["fault": "dns 3..4"]).run.history.faults[0].record
    expectEqual(record.lookups, [SlowLookup(of: "db", by: "client")])
    expectEqual(record.effect(on: []), "DNS lookups of db timed out in client")
  }

  @Test func `a rerun with other lookups has the same fault`() throws {
    let outcome: SimulationOutcome = try makeProject().run(["fault": "dns 1..4; kill db 2..4"])
    let trials = FaultTrials(of: outcome) { makeProject(lookingUp: []).run($0) }
    expectNotNil(trials.fails(withFaults: [0]))
  }

  @Test func `an optional fault needs no lookup`() throws {
    let project: FakeProject = makeProject(lookingUp: [])
    expectEqual(try project.run(["nemesis": "dns"]).results.validity, .unknown)
    expectEqual(try project.run(["nemesis": "dns", "optional-faults": "dns"]).results.validity, .valid)
  }

  @Test func `a random fault hits the services that are not exempt`() throws {
    var project: FakeProject = makeProject()
    project.test.composition.services[1].sparedFrom = .network
    project.test.composition.services[2].hasDefaultResolver = false
    let outcome: SimulationOutcome = try project.run(["nemesis": "dns", "exclude-faults": "web:dns"])
    expectEqual(Set(outcome.run.history.faults.map(\.record.victims)), [["client"]])
  }
}

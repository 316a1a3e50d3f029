import EddyCheckers
import EddyHistory
import EddyRun
import EddyServices
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

/// The times of a self-driven test, and the numbers of its faults.
@Suite(.threaded) struct ServiceClockTests {
  @Test func aServiceThatSleepsAndFailsEndsAtThatTime() throws {
    let outcome = try FakeProject(["client": [.exits(1, after: 7)]]).run()
    expectEqual(outcome.run.testRecord.endedServices.map(\.end), [.zero + .seconds(7)])
  }

  @Test func aCommandEndsWhenItExits() throws {
    let outcome = try FakeProject(["singleton_driver_a": [.exits(after: 7)]]).run()
    expectEqual(outcome.run.testRecord.commands.map { $0.end - $0.start }, [.seconds(7)])
  }

  @Test func theIntervalOfAHealthCheckCountsFromTheEndOfTheLastCheck() throws {
    var project = FakeProject(
      services: ["app", "user"], ["check-app": [.exits(1, after: 8), .exits(after: 8)], "user": [.exits()]])
    project.test.composition.services[0].healthCheck?.interval = .seconds(10)
    project.test.composition.services[1].dependencies = [.init(on: "app", .healthy)]
    try expectEqual(project.run().run.testRecord.endedServices.map(\.start), [.zero + .seconds(36)])
  }

  @Test func aRerunLeavesOutTheFaultThatItIsAskedTo() throws {
    let project = FakeProject(["client": [.endless, .exits(1)]])
    // No node leads, so the pause has a number and no entry in the history.
    let outcome = try project.run(["fault": "pause leader 1..2; kill client 4..5"])
    expectEqual(outcome.results.validity, .invalid)
    expectEqual(outcome.run.faultNumbers, [1])
    expectEqual(FaultTrials(of: outcome, carryOut: project.run).fails(withFaults: []), false)
  }
}

import EddyCheckers
import EddyHistory
import EddyRun
import EddyServices
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

@Suite(.threaded) struct RolloutTests {
  /// `api` depends on `db`. Their previous versions run forever, and pass their health checks.
  private func makeProject(_ programs: KeyValuePairs<String, [FakeProgram]>) -> FakeProject {
    var project = FakeProject(services: ["client", "api", "db"], programs)
    var previous = PreviousVersion(program: ServiceProgram(["old"]))
    previous.healthCheck = HealthCheck(["check-old"])
    for node in 1...2 { project.test.composition.services[node].previous = previous }
    project.test.composition.services[1].dependencies = [.init(on: "db", .started)]
    return project
  }

  private func labels(_ outcome: SimulationOutcome) -> [String] {
    outcome.run.history.faults.map { $0.record.label }
  }

  @Test func aStepWaitsForHealthAndTheLoadOutlastsTheRollout() throws {
    let project = makeProject(["parallel_driver_a": [.exits()], "check-db": [.exits(after: 25)]])
    let outcome = try project.run(["rate": "5"])
    try requireEqual(labels(outcome), ["upgrade db", "upgrade api"])
    let faults = outcome.run.history.faults
    let wait: Duration = faults[1].start - faults[0].start
    expectGreater(wait, Duration.seconds(25))
    let last = try require(outcome.run.testRecord.commands.last)
    let end = try require(faults[1].end)
    let lastStart: Instant = Instant.zero + (last.start - outcome.run.origin)
    expectGreater(lastStart, end)
    expectEqual(outcome.results.validity, .valid)
    let text: String = outcome.notes.map(\.text).joined()
    expectContains(text, "api ran its previous version, then the new one from \(end.seconds)")
  }

  @Test(arguments: [0, 1]) func aMigrationMustSucceedBeforeItsDependentIsUpgraded(code: Int) throws {
    var project = makeProject([
      "parallel_driver_a": [.exits()], "old-job": [.exits()], "db": [.exits(code, after: 25)],
    ])
    project.test.composition.services[2].previous = PreviousVersion(program: ServiceProgram(["old-job"]))
    project.test.composition.services[1].dependencies = [.init(on: "db", .completedSuccessfully)]
    let outcome = try project.run(["rate": "5"])
    let steps: [String] = code == 0 ? ["upgrade db", "upgrade api"] : ["upgrade db"]
    try requireEqual(labels(outcome), steps)
    expectEqual(outcome.results.validity, code == 0 ? .valid : .invalid)
    guard code == 0 else { return }
    let faults = outcome.run.history.faults
    let wait: Duration = faults[1].start - faults[0].start
    expectAtLeast(wait, Duration.seconds(25))
  }

  @Test func anUnhealthyNewVersionStopsTheRolloutAndFails() throws {
    let outcome = try makeProject(["parallel_driver_a": [.exits()], "check-db": [.exits(1)]]).run()
    expectEqual(labels(outcome), ["upgrade db"])
    expectEqual(outcome.results.validity, .invalid)
  }

  @Test func aTestThatEndsBeforeTheUpgradeIsUnknown() throws {
    let outcome = try makeProject(["singleton_driver_a": [.exits()]]).run()
    expectEmpty(labels(outcome))
    expectEqual(outcome.results.validity, .unknown)
  }

  @Test func aTestUpgradesAndRollsBackWithoutFaultNumbers() throws {
    var driver = FakeProgram.exits(after: 40)
    driver.calls = ["upgrade", "rollback api"]
    var project = makeProject(["singleton_driver_a": [driver]])
    for node in 1...2 { project.test.composition.services[node].previous?.isManual = true }
    let hosts = FakeHosts(project.test.composition.services, project.programs)
    let outcome = try project.plan().run(project.test, on: hosts)
    let steps: [String] = outcome.run.history.faults.map { "\($0.fault) \($0.record.victims[0])" }
    let codes: [Int] = hosts.replies.map(\.code)
    expectEqual(steps, ["upgrade db", "upgrade api", "rollback api"])
    expectEqual(codes, [0, 0])
    expectEqual(outcome.run.faultNumbers, [nil, nil, nil])
    expectEqual(outcome.results.validity, .valid)
  }

  @Test func anOmittedStepKeepsOtherNumbersAndOmitsItsDependents() throws {
    let project = makeProject(["parallel_driver_a": [.exits()]])
    let outcome = try project.run(["fault": "pause db 0.1..0.2", "without-faults": "0"])
    expectEqual(labels(outcome), ["pause db"])
    expectEqual(outcome.run.faultNumbers, [2])
    expectEqual(outcome.results.validity, .unknown)
  }

  @Test func shrinkingKeepsOnlyTheStepThatFails() throws {
    var project = makeProject(["parallel_driver_a": [.exits()], "db": [.exits(1, after: 2)]])
    project.test.composition.services[1].dependencies = []
    var shrinker = Shrinker(attempts: 2) { [project] in project.run($0).results.validity == .invalid }
    shrinker.rolloutSteps = [0, 1]
    var plan = try project.plan()
    plan.options.finalReads = false
    let shrunk = shrinker.shrink(plan)
    expectEqual(shrunk.options.skippedFaults.count, 1)
    let outcome: SimulationOutcome = project.run(shrunk)
    expectEqual(labels(outcome), ["upgrade db"])
    expectContains(outcome.size, "1 version change")
  }

  @Test(arguments: [false, true]) func someSeedsRollBackIfThatIsAllowed(_ isAllowed: Bool) {
    var services: [ServiceDefinition] = makeProject([:]).test.composition.services
    for node in 1...2 { services[node].previous?.allowsRollback = isAllowed }
    var orders: Set<[Int]> = []
    for seed in UInt64(1)...60 {
      let steps = RolloutPlan(services).draw(for: [1, 2], seed: seed, timeLimit: .seconds(20))
      orders.insert(steps.map { $0.isUpgrade ? $0.service : -$0.service })
    }
    let all: [[Int]] = [[2, 1], [2, -2, 2, 1], [2, 1, -1, -2]]
    let expected = Set(all.prefix(isAllowed ? 3 : 1))
    expectEqual(orders, expected)
  }
}

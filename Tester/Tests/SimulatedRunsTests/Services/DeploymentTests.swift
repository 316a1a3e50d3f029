import EddyCheckers
import EddyHistory
import EddyRun
import EddyServices
import EddySimulatedRuns
import EddyTiming
import EddyVirtualKernel
import TesterSupport
import Testing

/// proxy restarts with api, which requires a healthy db and a completed migration.
struct FakeShop {
  static let (proxy, api, migrate, db) = (1, 2, 3, 4)
  var project: FakeProject

  var services: [ServiceDefinition] {
    get { project.test.composition.services }
    set { project.test.composition.services = newValue }
  }

  /// The test makes one call each second from time 1 on, and takes 60 s.
  init(_ calls: [String] = []) {
    var driver = FakeProgram.exits(after: 60)
    driver.calls = calls
    project = FakeProject(
      services: ["client", "proxy", "api", "migrate", "db"],
      [
        "check-db": [.exits(after: 0)], "check-api": [.exits(after: 1)], "migrate": [.exits(after: 1)],
        "old-migrate": [.exits(after: 1)], "singleton_driver_a": [driver],
      ])
    services[Self.proxy].dependencies = [.init(on: "api", .healthy)]
    services[Self.proxy].restartsWith = ["api"]
    services[Self.api].dependencies = [
      .init(on: "db", .healthy), .init(on: "migrate", .completedSuccessfully),
    ]
    services[Self.migrate].dependencies = [.init(on: "db", .started)]
  }

  mutating func declareUpgrade(of node: Int, isManual: Bool = false) {
    var previous = PreviousVersion(program: ServiceProgram(["old-" + services[node].name]))
    previous.healthCheck = services[node].healthCheck
    previous.isManual = isManual
    services[node].previous = previous
  }

  struct Result {
    let outcome: SimulationOutcome
    let hosts: FakeHosts

    var validity: Validity { outcome.results.validity }
    var codes: [Int] { hosts.replies.map(\.code) }

    /// The seconds of the test at which a service started.
    func starts(of node: Int) -> [Double] {
      (hosts.startTimes[node] ?? []).dropFirst().map { ($0 - outcome.run.origin).milliseconds / 1000 }
    }
  }

  func run(_ faults: String..., keepsContainers: Bool = false) throws -> Result {
    var plan = try project.plan(["time-limit": "30"])
    plan.options.script = try faults.filter { !$0.isEmpty }.map { try ScriptedFault(parsing: $0) }
    if keepsContainers { plan = plan.keepingContainers }
    let hosts = FakeHosts(services, project.programs)
    hosts.connectedNodes = [Self.api]
    return Result(outcome: plan.run(project.test, on: hosts), hosts: hosts)
  }
}

@Suite(.threaded) struct DeploymentTests {
  private let proxy = FakeShop.proxy
  private let api = FakeShop.api
  private let migrate = FakeShop.migrate
  private let db = FakeShop.db

  @Test func `a rerun that keeps containers has the same faults at the same times`() throws {
    var shop = FakeShop()
    for node in [api, migrate] { shop.declareUpgrade(of: node) }
    shop.services[api].previous?.allowsRollback = true
    let original = try shop.run("recreate db 1..2")
    let rerun = try shop.run("recreate db 1..2", keepsContainers: true)
    expectEqual(rerun.outcome.run.faultNumbers, original.outcome.run.faultNumbers)
    expectEqual(rerun.hosts.startTimes, original.hosts.startTimes)
    expectEqual(rerun.validity, original.validity)
    expectEmpty(rerun.hosts.versions)
    expectEqual(original.hosts.versions.count, 3)
    expectEqual(rerun.hosts.network.number(of: db), Hosts.number(of: db))
  }
  private static let ways = [
    "up -d --force-recreate api", "upgrade api", "fault recreate api", "fault", "rollout",
  ]

  private func deployAPI(by way: String, fault: String = "") throws -> FakeShop.Result {
    var shop = FakeShop(way.hasSuffix("api") ? [way, "heal"] : [])
    if way == "rollout" || way == "upgrade api" { shop.declareUpgrade(of: api, isManual: way != "rollout") }
    shop.project.programs["proxy"] = [FakeProgram(shutdown: 2)]
    return try shop.run(way == "fault" ? "recreate api 1..2" : "", fault)
  }

  @Test func eachConditionHoldsItsServiceBackAtStartup() throws {
    let hosts = try FakeShop().run().hosts
    let times = [db, migrate, api, proxy].map { hosts.startTimes[$0] }
    expectEqual(times, [0, 0, 1, 3].map { [Instant.zero + .seconds($0)] })
  }

  @Test(arguments: ways) func aDependentStopsBeforeANewContainerAndStartsOnceThatIsHealthy(way: String) throws
  {
    let result = try deployAPI(by: way)
    let stop = try require(result.outcome.run.history.faults.first { $0.record.victims == ["proxy"] })
    let start = try require(result.starts(of: api).first)
    let restart = try require(result.starts(of: proxy).first)
    expectTrue(result.hosts.runs(api, at: result.outcome.run.origin + (stop.start - .zero) + .seconds(1)))
    expectGreater(restart, start + 0.9)
    expectEqual(stop.end.map { ($0 - .zero).milliseconds / 1000 }, restart)
    expectTrue(!stop.record.isInjected)
    expectEqual(result.validity, .valid)
    expectLacks(result.codes, 1)
    let hasMoved = result.hosts.network.number(of: api) != Hosts.number(of: api)
    expectEqual(hasMoved, way.hasPrefix("fault"))
  }

  @Test(arguments: ways, ["kill", "pause"]) func aNewContainerWaitsForItsDependency(
    way: String, fault: String
  ) throws {
    let result = try deployAPI(by: way, fault: "\(fault) db 0.5..25")
    try expectAtLeast(require(result.starts(of: api).first), 25)
    expectEqual(result.validity, .valid)
    expectLacks(result.codes, 1)
  }

  @Test func aDependentThatIsExemptFromStopsKeepsItsDependencysAddress() throws {
    var shop = FakeShop()
    shop.services[proxy].sparedFrom = .stop
    let result = try shop.run("recreate api 1..2")
    expectEmpty(result.starts(of: proxy))
    expectEqual(result.hosts.network.number(of: api), Hosts.number(of: api))
  }

  @Test func aDeploymentThatWaitsInVainIsNotValid() throws {
    var shop = FakeShop()
    shop.project.programs["check-db"] = [.exits(), .exits(1)]
    let result = try shop.run("recreate api 1..2")
    expectContains(result.outcome.unknownReason, "waited in vain for its dependency db")
    expectTrue(result.hosts.isUp(api))
    expectTrue(result.hosts.isUp(proxy))
  }

  @Test(arguments: [
    ("", Validity.invalid), ("kill proxy 0.1..29", .invalid), ("partition migrate|db 0.1..29", .invalid),
    ("pause client 0.1..29", .invalid), ("pause db 0.1..1", .invalid), ("pause db 0.1..29", .valid),
  ]) func aFailedMigrationIsRetriedOnlyIfAFaultMayHaveDisturbedIt(fault: String, verdict: Validity) throws {
    var shop = FakeShop()
    shop.declareUpgrade(of: migrate)
    shop.project.programs["migrate"] = [.exits(1), .exits()]
    let result = try shop.run(fault)
    expectEqual(result.validity, verdict)
    expectEqual(result.outcome.warningText.contains("a fault may have disturbed it"), verdict == .valid)
  }

  @Test(arguments: [("rollback", 0), ("rollback migrate", 1)])
  func aMigrationIsRolledBackOnlyOnRequestAndItsFailureEndsTheCall(call: String, code: Int) throws {
    var shop = FakeShop(["upgrade", "heal", call])
    shop.declareUpgrade(of: migrate, isManual: true)
    shop.project.programs["old-migrate"] = [.exits(), .exits(1)]
    let result = try shop.run()
    expectEqual(result.codes, [0, 0, code])
    expectEqual(result.validity, code == 0 ? .valid : .invalid)
  }

  @Test(arguments: ["", "partition db|api 0..29"]) func waitAsksForTheCurrentHealth(
    faultWithoutEffect: String
  ) throws {
    var shop = FakeShop(["up --wait db"])
    shop.project.programs["check-db"] = [.exits(), .exits(1), .exits(1), .exits(1), .exits()]
    try expectEqual(shop.run(faultWithoutEffect).codes, [1])
  }

  @Test func aMigrationIsRetriedAfterAFaultOfAnUndeclaredPeer() throws {
    var shop = FakeShop()
    shop.declareUpgrade(of: migrate)
    shop.services[migrate].dependencies = []
    shop.project.programs["old-migrate"]?[0].packets = [(0.5, db)]
    shop.project.programs["migrate"] = [.exits(1), .exits()]
    try expectEqual(shop.run("kill db 0.1..29").validity, .valid)
  }

  @Test(arguments: [
    (FakeProgram.endless, Validity.unknown), (.exits(1, after: 80), .invalid), (.exits(after: 80), .valid),
  ])
  func aMigrationThatOutlastsTheTestIsAwaited(job: FakeProgram, verdict: Validity) throws {
    var shop = FakeShop()
    shop.declareUpgrade(of: migrate)
    shop.project.programs["migrate"] = [job]
    try expectEqual(shop.run().validity, verdict)
  }

  @Test(arguments: ["", "recreate api 2..3"]) func aNewContainerWaitsForADependencyThatTheTestHasStopped(
    fault: String
  ) throws {
    var shop = FakeShop(["stop db"] + Array(repeating: "ps", count: 18) + ["start db"])
    if fault.isEmpty { shop.declareUpgrade(of: api) }
    let result = try shop.run(fault)
    try expectAtLeast(require(result.starts(of: api).first), 20)
    expectEqual(result.validity, .valid)
  }

  @Test func aDependentThatTheTestRestartsMeanwhileKeepsItsDependencysAddress() throws {
    let result = try FakeShop(["restart proxy"]).run("recreate api 0.5..5")
    expectEqual(result.starts(of: proxy), [1])
    expectEqual(result.hosts.network.number(of: api), Hosts.number(of: api))
  }

  @Test(arguments: ["ps", "stop proxy"]) func theLastCommandWaitsForASlowMigration(call: String) throws {
    var shop = FakeShop([call])
    shop.declareUpgrade(of: migrate)
    shop.project.programs["migrate"] = [.exits(after: 200)]
    shop.project.test.composition.templates[0].commands.append(.init(.finally, service: 0, path: "finally_b"))
    let result = try shop.run()
    let last = try require(result.outcome.run.testRecord.commands.last)
    expectGreater(last.start, result.outcome.run.origin + .seconds(200))
    expectEqual(result.validity, .valid)
  }

  @Test(arguments: [("client|proxy", Validity.invalid), ("migrate|db", .valid)])
  func onlyAPartitionAmongItsPeersExcusesAMigration(sides: String, verdict: Validity) throws {
    var shop = FakeShop()
    shop.declareUpgrade(of: migrate)
    shop.project.programs["singleton_driver_a"]?[0].packets = [(1, proxy)]
    shop.project.programs["migrate"] = [FakeProgram(seconds: 1, code: 1, packets: [(0.5, db)]), .exits()]
    try expectEqual(shop.run("partition \(sides) 0.1..29").validity, verdict)
  }

  @Test(arguments: [("ps", 60.0), ("up -d --no-deps api", 2)])
  func aTestCanGoOnWithoutADependencyOfARecreatedService(call: String, start: Double) throws {
    let result = try FakeShop(["stop db", call]).run("recreate api 1.2..1.5")
    expectEqual(result.starts(of: api), [start])
    expectEqual(result.validity, .valid)
  }

  @Test func aMigrationIsNotUpgradedWhileTheTestHasItsDatabaseStopped() throws {
    var shop = FakeShop(["stop db"])
    shop.declareUpgrade(of: migrate)
    try expectContains(shop.run().outcome.unknownReason, "the test kept its dependency db stopped")
  }

  @Test(arguments: ["", "kill db 0.1..0.5"]) func aRerunJobIsRetriedAfterItsDatabaseRestarts(fault: String)
    throws
  {
    var shop = FakeShop(["up -d migrate", "up --wait db"])
    if fault.isEmpty { shop.declareUpgrade(of: db) }
    shop.project.programs["migrate"] = [.exits(), .exits(1, after: 20), .exits()]
    shop.project.programs["migrate"]?[1].packets = [(0.5, db)]
    try expectEqual(shop.run(fault).validity, .valid)
  }

  @Test(arguments: ["stop", "pause", "down"], [true, false])
  func aMigrationThatTheTestEndsMustHaveFinished(verb: String, hasFinished: Bool) throws {
    var shop = FakeShop([String](repeating: "ps", count: 40) + ["\(verb) migrate"])
    shop.declareUpgrade(of: migrate)
    if !hasFinished { shop.project.programs["migrate"] = [.endless] }
    let outcome = try shop.run().outcome
    expectEqual(outcome.unknownReason.contains("migrate did not finish"), !hasFinished)
    expectLess(outcome.run.now, outcome.run.origin + .seconds(100))
  }

  @Test(arguments: [(1.0, Validity.valid), (30.0, .invalid)])
  func anEarlierFaultExcusesOnlyAJobThatMetItsAftermath(call: Double, verdict: Validity) throws {
    var shop = FakeShop(["up -d migrate"])
    let job = FakeProgram(seconds: 50, code: 1, packets: [(call, db)])
    shop.project.programs["migrate"] = [.exits(), job, .exits()]
    for service in [db, migrate] {
      shop.services[service].files.mounts.append(.init(.memory, at: "/run"))
    }
    try expectEqual(shop.run("kill db 0.1..0.2").validity, verdict)
  }

  @Test func aMigrationThatTheLastCommandStartsMustFinish() throws {
    var shop = FakeShop()
    shop.declareUpgrade(of: migrate, isManual: true)
    shop.project.programs["migrate"] = [.endless]
    shop.project.programs["finally_b"] = [FakeProgram(seconds: 3, calls: ["upgrade", "fault pause db"])]
    shop.project.test.composition.templates[0].commands.append(.init(.finally, service: 0, path: "finally_b"))
    let outcome = try shop.run().outcome
    expectContains(outcome.unknownReason, "migrate did not finish")
    // The command's fault must not use up the migration's time.
    let pause = try require(outcome.run.history.faults.last)
    expectEqual(pause.end, pause.start + .seconds(1))
  }

  @Test func anEndlessMonitorDoesNotUseUpTheTimeOfAMigration() throws {
    var shop = FakeShop(["stop proxy"])
    shop.declareUpgrade(of: migrate)
    shop.project.programs["migrate"] = [.exits(after: 400)]
    shop.project.programs["anytime_b"] = [.endless]
    shop.project.test.composition.templates[0].commands.append(.init(.anytime, service: 0, path: "anytime_b"))
    let reason = try shop.run().outcome.unknownReason
    expectContains(reason, "anytime_b in client never exited")
    expectLacks(reason, "migrate")
  }

  @Test func aRandomPauseShowsInPsAndDelaysAWait() throws {
    let result = try FakeShop(["ps -q --status paused", "up --wait --wait-timeout 2 db"]).run(
      "pause db 0.5..8")
    expectEqual(result.hosts.replies.first?.stdout, "db\n")
    expectEqual(result.codes, [0, 1])
  }

  @Test func aStopDoesNotUseUpTheWaitTimeout() throws {
    var shop = FakeShop(["up --force-recreate --wait --wait-timeout 3 db"])
    shop.project.programs["db"] = [FakeProgram(shutdown: 8)]
    try expectEqual(shop.run().codes, [0])
  }

  @Test func aPausedServiceCannotBeStarted() throws {
    try expectEqual(FakeShop(["pause db", "start db", "up -d api"]).run().codes, [0, 1, 1])
  }

  @Test func downRemovesTheDependentsToo() throws {
    try expectEqual(FakeShop(["down migrate", "ps -aq"]).run().hosts.replies.last?.stdout, "client\ndb\n")
  }

  @Test(arguments: [
    ("down -v api", ["shared"]), ("down -v proxy", []), ("down api", []), ("down -v", ["data", "shared"]),
  ])
  func downRemovesTheVolumesThatNoContainerUses(call: String, wiped: [String]) throws {
    var shop = FakeShop([call, "up -d"])
    for (node, volume) in [
      (proxy, "shared"), (api, "shared"), (db, "data"), (0, "backup"), (db, "backup"), (db, "external"),
    ] {
      var mount = ServiceFiles.Mount(.volume(volume), at: "/" + volume)
      mount.isExternal = volume == "external"
      shop.services[node].files.mounts.append(mount)
    }
    let result = try shop.run()
    expectEqual(result.hosts.wipedVolumes, wiped)
    expectEqual(result.codes, [0, 0])
    expectEqual(result.outcome.warningText.contains("still in use by api"), call == "down -v proxy")
  }

  @Test func onlyAReplicaWhosePeersGotConnectionsCausesAWarning() throws {
    var shop = FakeShop()
    shop.project.test.composition.groups = [
      ServiceGroup(name: "web", nodes: [proxy, api]), ServiceGroup(name: "workers", nodes: [migrate, db]),
    ]
    let outcome = try shop.run().outcome
    expectContains(outcome.warningText, "proxy never got a connection")
    expectLacks(outcome.warningText, "workers")
  }
}

import EddyCheckers
import EddyHistory
import EddyRun
import EddyServices
import EddyTiming
import EddyWire

/// The services of a self-driven test while it runs. A ``ProjectPhase`` decides what happens next.
///
/// Invariants:
/// - A service's state changes only through ``send(_:to:)``.
/// - The period never goes back.
/// - The faults begin once, after the startup, and end at most once.
final class RunningProject {
  enum Period: Comparable {
    /// Services start and become healthy.
    case startup
    case test, finalChecks
    /// A failure has ended the test.
    case afterFailure
  }

  /// The time that services have to come up, and the default of ``patience``.
  static let longestWait = Duration.seconds(300)
  /// The time after which running services count as started: at the beginning, and after a restart.
  static let startTime = Duration.seconds(3)
  /// The sender of `init`. Nobody waits for the reply.
  static let client = "c0"

  let test: ServiceTest
  let hosts: any ServiceHosts
  /// The run, which owns this project through its driver. Set when the run begins.
  private(set) unowned var run: TestRun!
  private(set) var states: [ServiceLifecycle]
  private(set) var period: Period = .startup
  private(set) var ending: RunVerdict.Ending = .complete
  /// What programs assert after the end of the test does not count.
  private var observationsAtFailure: [Observation]?
  /// The service whose start aborts the run.
  private var failedStart: (node: Int, reason: String, site: CrashSite?)?
  private(set) var endOfFaults: Instant?
  /// When the run last gave up on a command or a service. Such a wait is a check.
  private(set) var endOfVainWait: Instant?
  /// The services that have reported the end of the setup, and when each first did.
  private(set) var setupReporters: [Int: Instant] = [:]
  /// Sentences on the course of the run.
  private(set) var notes: [Diagnostic] = []
  /// How often each service started during the setup; nil until it is over.
  private var startsInSetup: [Int]?
  /// Whether a service has changed since the course, calls and deployments that may wait for it have had their turn.
  private var hasChanged: Bool = false
  /// Whether clocks may jump or disks may fail at any time, without an entry among the run's faults.
  let hasErrorsWithoutTime: Bool

  private(set) var commands: TestCommands!
  private(set) lazy var deployments: Deployments = Deployments(self)
  private(set) lazy var rollout: Rollout = Rollout(self)
  private(set) lazy var calls: ControlCalls = ControlCalls(self)
  private(set) lazy var actions: ControlActions = ControlActions(self)
  private(set) lazy var health: ProjectHealth = ProjectHealth(self)
  private(set) lazy var crashLoops: CrashLoops = CrashLoops(self)
  /// The first packet of each service to another network. A test may expect it to fail.
  var crossings: [RefusedCall] = []
  private(set) lazy var excuses: FaultExcuses = FaultExcuses(self)
  private(set) lazy var hangs: ServiceHangs = ServiceHangs(self)
  private(set) lazy var losses: ServiceLosses = ServiceLosses(self)

  init(_ test: ServiceTest, _ plan: SimulationPlan, _ hosts: any ServiceHosts) {
    self.test = test
    hasErrorsWithoutTime =
      plan.conditions.clockJump > 0
      || plan.disks?.faultNames.contains(where: ["fail", "full"].contains) == true
    self.hosts = hosts
    states = test.composition.services.enumerated().map {
      ServiceLifecycle($1, isActive: !test.composition.onDemand.contains($0))
    }
    commands = TestCommands(self, test.schedule(plan.options))
  }

  /// Each in its new version. For the version that runs, see ``states``.
  var services: [ServiceDefinition] { test.composition.services }
  var options: TestOptions { run.options }
  var now: Instant { run.now }

  /// The time that commands and services get to end or to recover while no fault is active.
  var patience: Duration { options.livenessBound ?? Self.longestWait }

  /// Whether the test has no test command, checker or `--until` service, so that it checks little more than health.
  var checksOnlyHealth: Bool {
    test.consistsOfServices && !test.usesMessages && options.check.name == nil
  }

  /// Whether Eddy or the test has done anything to which a service may react by exiting.
  var isDisturbed: Bool {
    run.startedFaultCount > 0 || hasErrorsWithoutTime
      || run.testRecord.observations.contains { $0.action != nil }
  }

  /// Whether a service runs or will run again, and no lasting fault excuses it.
  func mustWork(_ node: Int) -> Bool { states[node].isLive && !losses.contains(node) }

  /// Whether a service is down, and will start by itself.
  var isAnyStarting: Bool { states.indices.contains { !states[$0].isUp && mustWork($0) } }

  /// Whether all services have had their first start, and each health check has its verdict.
  var isStartupSettled: Bool {
    !states.indices.contains { states[$0].isReserved || states[$0].isCheckingHealth && mustWork($0) }
  }

  /// Whether the service of `--until` has exited with code 0, or with a known failure.
  var hasUntilEnded: Bool { test.until.map { states[$0].hasExited } ?? false }

  /// Without test commands, the test is over when its services are.
  var haveServicesEndedTest: Bool {
    !test.hasCommands && (states.allSatisfy(\.hasExited) || run.phase == .setup && hasUntilEnded)
  }

  /// Whether the project or the run shows that a service is there for others.
  func isServer(_ node: Int) -> Bool { states[node].hasHealthCheck || hosts.hasAcceptedConnection(node) }

  /// Whether a service has started after the setup.
  func hasRestarted(_ node: Int) -> Bool { startsInSetup.map { states[node].startCount > $0[node] } ?? false }

  var nextDeadline: Instant? {
    var next: Instant? = .earliest(calls.nextDeadline, deployments.nextDeadline)
    for node in states.indices { next = .earliest(next, states[node].nextDeadline) }
    return next
  }

  // MARK: Changes

  func begin(_ run: TestRun) {
    self.run = run
    run.hasServices = !test.usesMessages
    run.beginSetup()
    run.evidence = test.evidence
    run.testRecord.observations = test.declarations
    run.testRecord.knownCommands = test.composition.templates.flatMap(\.commands).map {
      CommandRun(node: $0.service, name: $0.name, start: .zero)
    }
  }

  /// Gives the services, the deployments, the phase and the calls their turns, until no service changes any more.
  func advance(withPhase advancePhase: () -> Void) {
    repeat {
      hasChanged = false
      for node in states.indices { send(.deadline, to: node) }
      deployments.advance()
      advancePhase()
      guard !run.isFinished, period != .afterFailure else { continue }
      calls.advance()
      losses.yieldToWaits()
    } while hasChanged && !run.isFinished
    run.recordRestarts()
  }

  func send(_ event: ServiceLifecycle.Event, to node: Int) {
    let before = (states[node].phase, states[node].holds)
    for order in states[node].handle(event, at: run.now) { carryOut(order, on: node) }
    if before != (states[node].phase, states[node].holds) { hasChanged = true }
  }

  func enter(_ next: Period) {
    precondition(next >= period, "the period never goes back")
    period = next
  }

  func beginFaults() {
    precondition(period == .test && startsInSetup == nil, "the faults begin once, after the startup")
    startsInSetup = states.map(\.startCount)
    run.beginFaults()
  }

  func endFaults() {
    precondition(startsInSetup != nil && endOfFaults == nil, "the faults end once, after they have begun")
    run.endFaults()
    endOfFaults = now
    deployments.checkHealthAgain()
  }

  func noteVainWait() { endOfVainWait = now }

  func addNote(_ note: Diagnostic) { notes.append(note) }

  func noteStart(of node: Int) {
    send(.started, to: node)
    excuses.noteStart(of: node)
    guard test.usesMessages else { return }
    var body: JSONObject = [
      "type": "init", "msg_id": 1, "node_id": .string(services[node].name),
      "node_ids": JSONValue(strings: run.options.nodes),
    ]
    if hasRestarted(node) { body["restarted"] = true }
    let line: JSONValue = [
      "src": .string(Self.client), "dest": .string(services[node].name), "body": .object(body),
    ]
    run.perform(.deliver(line: Array(line.description.utf8), node: node))
  }

  func noteSetup(of node: Int) {
    if setupReporters.isEmpty, run.phase != .setup {
      let text = """
        \(services[node].name) reported that setup is complete only after the test had begun. Raise \
        --init-timeout.
        """
      run.warn(.warning(.lateSetup, text, about: services[node].name))
    }
    setupReporters[node] = setupReporters[node] ?? run.now
  }

  // MARK: The end

  /// Ends the run. Operations without a completion may or may not have happened.
  func finish() {
    if let observationsAtFailure { run.testRecord.observations = observationsAtFailure }
    if let (node, reason, site) = failedStart {
      var failure = RunFailure(.notStarted(reason: reason), node: services[node].name)
      failure.site = site
      return run.fail(failure)
    }
    hangs.conclude()
    commands.noteEndOfRun()
    run.abandonOperations { _ in true }
    run.finish()
  }

  /// Ends the test because of a failure. The run goes on without faults if the failure may hide a crash loop.
  func fail() {
    guard period != .afterFailure else { return }
    ending = .cutShort(missing: missingCheck)
    guard !test.isOnlySetup, crashLoops.watchSuspects(besides: failedStart?.node) else { return finish() }
    hangs.conclude()
    observationsAtFailure = run.testRecord.observations
    enter(.afterFailure)
    hasChanged = true
    commands.kill(commands.running)
    rollout.cancelSteps()
    actions.heal()
    if run.phase == .running { endFaults() }
  }

  /// Aborts a run whose services do not come up.
  func failSetup(of node: Int, _ reason: String, at site: CrashSite? = nil) {
    failedStart = failedStart ?? (node, reason, site)
    fail()
  }
}

import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyRun
import EddyServices
import EddyTiming
import EddyWire

/// The load of a self-driven test: starts its services, runs its commands, and tells the run when faults begin and end.
///
/// This file takes what the nodes report. The extensions decide what follows from it, stage by stage, and record the evidence.
final class ServiceDriver {
  /// In their order.
  enum Stage {
    /// Services start and become healthy.
    case starting
    /// They have been up since this instant, and a service may still report the end of the setup.
    case awaitingSetup(since: Instant)
    case first, driving
    /// A run of `--suite`, from the end of its setup to its own end.
    case suite(SuiteCourse)
    /// Faults have ended, and the singleton driver runs on.
    case finishingSingleton
    /// Commands and the service of `--until` may end by themselves.
    case settling
    /// The services are paused for `--long-pause`. Then the drivers run again.
    case paused
    /// Services that were killed become healthy. Then this command runs.
    case recovering(TestTemplate.Command, since: Instant)
    case last
    /// Every service passes its health check once more.
    case checkingHealth(since: Instant)
  }

  let test: ServiceTest
  let hosts: any ServiceHosts
  var stage = Stage.starting
  /// When the stage ends at the latest.
  var deadline: Instant
  private(set) var states: [ServiceLifecycle]
  /// The first `docker compose up`.
  lazy var startup = Deployment(
    [ControlStep(.start(after: Array(states.indices)), Array(states.indices))], by: .startup, on: self)
  /// The upgrades and the faults `recreate` that are in progress.
  var deployments: [Deployment] = []
  /// The services whose next start would use a new container, if this were not a rerun that keeps them.
  var keptContainers: Set<Int> = []
  /// When each service sent its first packet since its last start.
  private(set) var firstPackets: [Int: Instant] = [:]
  var control = ControlState()
  var rollout: RolloutState
  /// How the health checks failed during startup, of the services that no other service had to wait for.
  var unhealthyAtStart: [Int: (text: String, cause: String)] = [:]
  /// The restarted services that were still being watched when the final health checks ran out of time, and that time.
  var lastChance: (start: Instant, services: [Int])?
  /// When the final checks stop waiting for migrations.
  var jobDeadline: Instant?
  /// When the run last gave up on a command or a service. Such a wait is a check.
  var endOfVainWait: Instant?
  var endOfFaults: Instant?
  /// The length of the long pause, until its turn comes.
  var pendingPause: Duration?
  /// Nil if the services are the whole test.
  var schedule: CommandSchedule?
  /// The commands that run, with their indices in the run's record.
  private(set) var running: [(index: Int, command: TestTemplate.Command)] = []
  /// How often each service started during the setup; nil until it is over.
  var startsInSetup: [Int]?
  /// The services that have reported the end of the setup, and when each first did.
  private(set) var setupReporters: [Int: Instant] = [:]
  var unmetNeed: (need: ControlNeed, call: String)?
  /// The number of instants that the run has had.
  private(set) var instantCount = 0
  /// Sentences on the course of the run.
  var notes: [Diagnostic] = []
  /// Called at each instant with ``awaited``. Returns whether the run continues.
  var watch: ((String?) -> Bool)?
  /// The failures that a rerun has not shown yet; nil if the run goes on after its failures.
  var awaitedFailures: Set<FailureSignature>?
  /// Whether a service has changed since the stages, calls and deployments that may wait for it have had their turn.
  private var hasChanged: Bool = false
  /// Nil until the first instant has been handled.
  private var lastInstant: Instant?

  /// The run, which owns this driver. Set when the run begins.
  private(set) unowned var run: TestRun!
  /// Each in its new version. For the version that runs, see ``states``.
  var services: [ServiceDefinition] { test.composition.services }
  var options: TestOptions { run.options }

  init(_ test: ServiceTest, _ options: TestOptions, _ hosts: any ServiceHosts) {
    self.test = test
    self.hosts = hosts
    states = test.composition.services.enumerated().map {
      ServiceLifecycle($1, isActive: !test.composition.onDemand.contains($0))
    }
    rollout = RolloutState(test.composition, options)
    schedule = test.schedule(options)
    pendingPause = options.longPause
    deadline = Instant.zero + max(Self.longestWait, options.initTimeout)
  }

  /// The only way to change the state of a service.
  func send(_ event: ServiceLifecycle.Event, to node: Int) {
    let before = (states[node].phase, states[node].holds)
    for order in states[node].handle(event, at: run.now) { carryOut(order, on: node) }
    if before != (states[node].phase, states[node].holds) { hasChanged = true }
  }

  /// Whether a service has started after the setup.
  func hasRestarted(_ node: Int) -> Bool { startsInSetup.map { states[node].startCount > $0[node] } ?? false }

  func start(_ command: TestTemplate.Command, as pass: CommandRun.Pass? = nil) {
    guard states[command.service].isUp else { return }
    let index = run.testRecord.commands.count
    run.testRecord.commands.append(CommandRun(node: command.service, name: command.name, start: run.now))
    run.testRecord.commands[index].pass = pass
    running.append((index, command))
    run.perform(.startSide(SideProgram(.command(index), command.arguments), node: command.service))
  }

  /// Kills running commands. Their ends are reported at the same instant.
  func kill(_ commands: [(index: Int, command: TestTemplate.Command)], as ending: CommandRun.Ending = .killed)
  {
    for (index, command) in commands {
      run.testRecord.commands[index].ending = ending
      run.perform(.killSide(.command(index), node: command.service))
    }
  }

  /// Such as `finally_check in client`.
  func title(of command: TestTemplate.Command) -> String {
    CommandRun(node: command.service, name: command.name, start: .zero).title(among: options.nodes)
  }

  func failures(of command: CommandRun) -> [FailureSignature] {
    command.signatures(named: CheckTally(.command, id: command.title(among: options.nodes)).failureName ?? "")
  }

  /// Ends the run. Operations without a completion may or may not have happened.
  func finish() {
    for (index, _) in running { run.testRecord.commands[index].end = run.now }
    run.abandonOperations { _ in true }
    run.finish()
  }

  /// Ends a run whose services do not come up.
  func failSetup(of node: Int, _ reason: String) {
    run.fail(RunFailure(.notStarted(reason: reason), node: services[node].name))
  }

  /// The record of a service's own program, with the end of its log.
  func record(of node: Int, _ ending: CommandRun.Ending) -> CommandRun {
    let name = states[node].service.program.arguments.first?.split(separator: "/").last.map(String.init) ?? ""
    var record = CommandRun(node: node, name: name, start: states[node].lastStart)
    (record.end, record.ending) = (run.now, ending)
    // A service in a crash loop prints the same lines after every restart.
    let start = states[node].restarts.count > 0 ? record.start : .zero
    let lines = hosts.log.reversed().lazy.prefix { $0.time >= start }.filter {
      $0.node == node && !$0.text.hasPrefix(SideProgram.execLabel)
    }
    var excerpt = OutputExcerpt()
    let recent = lines.enumerated().prefix {
      $0.offset < OutputExcerpt.lastLineCount || run.now - $0.element.time <= OutputExcerpt.crashTime
    }
    let tail: [LogLine] = Array(recent).reversed().map { $0.element }
    // The service may be a test suite.
    if case .exited(let code) = ending, code != 0 {
      let all: [LogLine] = Array(lines)
      for line in all[tail.count...].reversed() where line.time >= record.start { excerpt.skim(line.text) }
    }
    for line in tail { excerpt.take(line.text, at: line.time) }
    // A restart may turn out to be part of a crash loop.
    let exit: CommandRun.Ending =
      if case .restarted(let code) = ending { .exited(code: code) } else { ending }
    record.lastWords = OutputExcerpt.lastWords(in: tail, before: exit, at: run.now)
    record.output = excerpt.lines(after: ending, at: run.now, mayBeScript: record.mayBeScript)
    return record
  }
}

// MARK: - Reports of nodes

extension ServiceDriver {
  func take(_ event: HostEvent, from node: Int, _ run: TestRun) {
    switch event {
    case .started: noteStart(of: node)
    case .newContainer(let container): noteNewContainer(container)
    case .usedVacantAddress(let address): noteUse(ofVacantAddress: address, by: node)
    case .control(let id, let arguments): noteCall(id, arguments, from: node)
    case .ignoredSignal(let signal): warnOfIgnoredSignal(signal, to: node)
    case .abandonedControl(let id): abandonCall(id, from: node)
    case .ended(nil, let ending, _): noteEnd(of: node, ending)
    case .ended(.command(let index)?, let ending, let output):
      running.removeAll { $0.index == index }
      if ending != .killed { run.testRecord.commands[index].ending = ending }
      run.testRecord.commands[index].end = run.now
      run.testRecord.commands[index].output = output
      run.abandonOperations { $0.command == index }
      awaitedFailures?.subtract(failures(of: run.testRecord.commands[index]))
    case .ignoredStop: send(.ignoredStop, to: node)
    case .ended(.exec?, _, _), .ended(.healthCheck?, .killed, _), .tcpFault: break
    case .ended(.healthCheck?, let ending, let output):
      send(.checked(HealthCheckResult(ending: ending, lastLine: output.last?.excerpt(limit: 300))), to: node)
    }
  }

  private func noteStart(of node: Int) {
    send(.started, to: node)
    firstPackets[node] = nil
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

  /// The sender of `init`. Nobody waits for the reply.
  private static let client = "c0"
}

// MARK: - The run's calls

extension ServiceDriver: LoadDriver {
  var faultProfile: FaultProfile { .services }

  var nextDeadline: Instant? {
    guard let lastInstant else { return .zero }
    var next: Instant? = .earliest(deadline, stageDeadline(after: lastInstant))
    for node in states.indices { next = .earliest(next, states[node].nextDeadline) }
    for call in control.calls { next = .earliest(next, call.deployment?.deadline) }
    for deployment in deployments { next = .earliest(next, timeToGiveUp(deployment)) }
    return next
  }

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

  func advance(_ run: TestRun) {
    if lastInstant != run.now { instantCount += 1 }
    lastInstant = run.now
    repeat {
      hasChanged = false
      for node in states.indices { send(.deadline, to: node) }
      advanceDeployments()
      while !run.isFinished, advanceStage(at: run.now) {}
      if !run.isFinished { advanceCalls() }
    } while hasChanged && !run.isFinished
    run.recordRestarts()
    if !run.isFinished, awaitedFailures?.isEmpty == true || watch?(awaited) == false { finish() }
  }

  func take(_ line: EventLine, _ run: TestRun) {
    run.recordOperations(of: line)
    if awaitedFailures != nil, let last = run.testRecord.observations.last, last.time == run.now,
      let assertion = test.locatedAssertion(of: last), assertion.fails
    {
      awaitedFailures?.remove(assertion.signature(named: assertion.failureName))
    }
    for (name, value) in line.fields {
      switch name {
      case "antithesis_setup" where line.writer.command == nil:
        // The SDK for JavaScript writes the status alone.
        if case let setup = value.decoded(), setup["status"] ?? setup == "complete" {
          noteSetup(of: line.writer.node)
        }
      case "eddy_stop_faults":
        guard let seconds = value.decoded().text.flatMap(Double.init), seconds >= 0 else { continue }
        run.suspendFaults(for: .milliseconds(Int(min(seconds, 1e6) * 1000)))
        for node in states.indices { send(.quietPeriod, to: node) }
      default: continue
      }
    }
  }

  private func noteSetup(of node: Int) {
    if setupReporters.isEmpty, run.phase != .setup {
      let text = """
        \(services[node].name) reported that setup is complete only after the test had begun. Raise \
        --init-timeout.
        """
      run.warn(.warning(.lateSetup, text, about: services[node].name))
    }
    setupReporters[node] = setupReporters[node] ?? run.now
  }

  /// The final health checks count only if the test has no other checks.
  func timeOfLastCheck(_ run: TestRun) -> Instant? {
    if checksOnlyHealth { return run.now }
    let record: TestRecord = run.testRecord
    let ended: [CommandRun] = record.commands + record.endedServices.filter { $0.node == test.until }
    var times: [Instant] = ended.filter { $0.ending != .killed }.map(\.end)
    // A fault may end a program at the instant at which it starts.
    for failed in record.commands + record.endedServices where failed.failure != nil {
      times.append(failed.end + .nanoseconds(1))
    }
    if let endOfVainWait { times.append(endOfVainWait) }
    // An SDK reports only the first pass of an assertion, so a program that has one checks as long as it runs under faults.
    for observation in record.observations {
      guard case .assertion(let assertion) = observation.kind, assertion.condition != nil else { continue }
      let exit: CommandRun? =
        observation.command.map { record.commands[$0] }
        ?? record.endedServices.last { $0.node == observation.node && states[$0.node].hasExited }
      times += [observation.time, min(exit?.end ?? run.now, endOfFaults ?? run.now)]
    }
    return times.max()
  }

  func intercept(_ packet: SocketTransmission, id: Int) -> Bool {
    if firstPackets[packet.source] == nil { firstPackets[packet.source] = now }
    guard case .suite(let course) = stage else { return false }
    return course.intercept(packet, id: id)
  }

  func delayCommands(by delay: Duration) { schedule?.delay = delay }

  func discardsMessages(to destination: String) -> Bool { destination == Self.client }

  func results(of run: TestRun, checker: any Checker) -> Results {
    Results(
      selfDriven: run.history, record: run.testRecord.since(run.origin), nodes: run.options.nodes,
      evidence: run.recordedEvidence, network: run.network.statistics, checker: checker)
  }
}

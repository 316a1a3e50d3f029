import EddyHistory
import EddyNetwork
import EddyRun
import EddyServices
import EddyTiming
import EddyWire

/// Drives a test of one's own: starts its services, runs its commands, and tells the run when faults begin and end.
///
/// This file takes what the nodes report. ServiceRun+Stages.swift decides what follows from it.
final class ServiceRun {
  enum Stage {
    /// Services start and become healthy.
    case starting
    /// They are, since this instant, and a program may still say that the set-up is complete.
    case awaitingSetup(since: Instant)
    case first, driving
    /// Faults have ended, and commands or the service of `--until` may end by themselves.
    case settling
    /// Services that were killed become healthy. Then this command runs.
    case recovering(TestTemplate.Command)
    case last
  }

  let test: OwnTest
  let cluster: SimulatedRun
  let hosts: any ServiceHosts
  var stage = Stage.starting
  /// When the stage ends at the latest.
  var deadline: Instant
  var startup: ServiceStartup
  /// Nil if the services are the whole test.
  var schedule: CommandSchedule?
  /// The commands that run, with their indices in the run's record.
  private(set) var running: [(index: Int, command: TestTemplate.Command)] = []
  /// The start of each service that is up.
  private(set) var starts: [Instant?]
  /// The services that have started again.
  private(set) var restarted: [Int] = []
  /// The end and the output of each service's last health check, in words.
  private(set) var lastChecks: [Int: String] = [:]
  private(set) var isSetupSaid = false
  /// Sentences on the course of the run.
  var notes: [String] = []
  /// Nil until the first instant has been handled.
  private var lastInstant: Instant?

  var run: TestRun { cluster.run }
  var services: [ServiceDefinition] { test.composition.services }

  init(_ test: OwnTest, _ cluster: SimulatedRun, _ hosts: any ServiceHosts) {
    (self.test, self.cluster, self.hosts) = (test, cluster, hosts)
    startup = ServiceStartup(test.composition.services)
    schedule = test.schedule(cluster.run.options)
    starts = test.composition.services.map { _ in nil }
    deadline = Instant.zero + max(Self.longestWait, cluster.run.options.initTimeout)
    run.testRecord.knownCommands = test.composition.templates.flatMap(\.commands).map {
      CommandRun(node: $0.service, name: $0.name, start: .zero)
    }
    hosts.hostReported = { [unowned self] in take($0, of: $1) }
  }

  func start(_ command: TestTemplate.Command) {
    guard starts[command.service] != nil else { return }
    let index = run.testRecord.commands.count
    run.testRecord.commands.append(CommandRun(node: command.service, name: command.name, start: run.now))
    running.append((index, command))
    hosts.start(SideProgram(.command(index), [command.path]), on: command.service)
  }

  /// Kills the commands that run.
  func endCommands(as ending: CommandRun.Ending) {
    for (index, command) in running {
      run.testRecord.commands[index].ending = ending
      hosts.kill(.command(index), on: command.service)
    }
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
    let name = services[node].program.arguments.first?.split(separator: "/").last.map(String.init) ?? ""
    var record = CommandRun(node: node, name: name, start: starts[node] ?? run.now)
    (record.end, record.ending) = (run.now, ending)
    record.output = hosts.log.filter { $0.node == node }.suffix(Self.outputLength).map(\.text)
    return record
  }

  private static let outputLength = 10
}

// MARK: - Reports of nodes

extension ServiceRun {
  private func take(_ event: HostEvent, of node: Int) {
    switch event {
    case .started: noteStart(of: node)
    case .ended(nil, let ending, _): noteEnd(of: node, ending)
    case .ended(.command(let index)?, let ending, let output):
      running.removeAll { $0.index == index }
      if ending != .killed { run.testRecord.commands[index].ending = ending }
      run.testRecord.commands[index].end = run.now
      run.testRecord.commands[index].output = output
      run.abandonOperations { $0.command == index }
    case .ended(.healthCheck?, let ending, let output):
      let words = ending == .killed ? "took too long" : ending.inWords
      lastChecks[node] = words + (output.last.map { ": \($0.excerpt(limit: 300))" } ?? "")
      if ending != .killed { startup.noteCheck(of: node, hasPassed: ending == .exited(code: 0), at: run.now) }
    case .ended(.catalogue?, _, _): break
    }
  }

  private func noteStart(of node: Int) {
    starts[node] = run.now
    let isRestart = run.phase != .setup
    if isRestart, !restarted.contains(node) { restarted.append(node) }
    if !isRestart, let arguments = test.catalogues[node] {
      hosts.start(SideProgram(.catalogue, arguments), on: node)
    }
    guard test.usesMessages else { return }
    var body: JSONObject = [
      "type": "init", "msg_id": 1, "node_id": .string(services[node].name),
      "node_ids": JSONValue(strings: run.options.nodes),
    ]
    if isRestart { body["restarted"] = true }
    let line: JSONValue = [
      "src": .string(Self.client), "dest": .string(services[node].name), "body": .object(body),
    ]
    hosts.deliver(Array(line.description.utf8), to: node, at: run.now)
  }

  private func noteEnd(of node: Int, _ ending: CommandRun.Ending) {
    defer { starts[node] = nil }
    run.abandonOperations { $0.node == node }
    guard ending != .killed, !run.isFinished else { return }
    if ending == .exited(code: 0) {
      startup.noteCompletion(of: node)
    } else if case .starting = stage, test.awaitsSetup || !startup.isSettled, node != test.until {
      return failSetup(of: node, "its program \(ending.inWords) before the services were up")
    }
    run.testRecord.endedServices.append(record(of: node, ending))
    if ending != .exited(code: 0) { finish() }
  }

  /// The sender of `init`. Nobody waits for the reply.
  private static let client = "c0"
}

extension CommandRun.Ending {
  /// What a program did: `ended with exit code 1`.
  fileprivate var inWords: String {
    switch self {
    case .exited(let code): "ended with exit code \(code)"
    case .broken(let words): "failed (\(words))"
    case .killed, .overdue: "was killed"
    }
  }
}

// MARK: - Time

extension ServiceRun: MessageCarrier {
  var nextDeadline: Instant? {
    guard let lastInstant else { return .zero }
    let times = [cluster.nextDeadline, startup.nextDeadline, deadline, stageDeadline(after: lastInstant)]
    return times.reduce(nil, Instant.earliest)
  }

  func take(_ line: UnsafeRawBufferPointer, from node: Int, at now: Instant) {
    if (try? Message(tolerating: line))?.destination == Self.client { return }
    cluster.take(line, from: node, at: now)
  }

  func take(_ transmission: SocketTransmission, at now: Instant) { cluster.take(transmission, at: now) }

  func take(event line: UnsafeRawBufferPointer, by writer: EventWriter, at now: Instant) {
    for (name, value) in run.observe(line, by: writer, at: now) {
      switch (name, value.decoded()) {
      case ("antithesis_setup", let setup) where setup["status"] == "complete" && writer.command == nil:
        isSetupSaid = true
      case ("eddy_stop_faults", .string(let text)):
        guard let seconds = Double(text), seconds >= 0 else { continue }
        run.suspendFaults(for: .milliseconds(Int(min(seconds, 1e6) * 1000)))
      default: continue
      }
    }
  }

  func advance(to now: Instant) {
    lastInstant = now
    // Faults that are due come before the commands that would meet them.
    cluster.advance(to: now)
    while !run.isFinished, advanceStage(at: now) {}
    cluster.advance(to: now)
  }
}

import EddyHistory
import EddyNetwork
import EddyRun
import EddyServices
import EddySimulatedRuns
import EddyTiming
import EddyVirtualKernel
import TesterSupport
import Testing

/// What a program of ``FakeHosts`` does.
struct FakeProgram {
  /// The seconds until it exits; nil if it never does.
  var seconds: Double?
  var code = 0
  var output: [String] = []
  /// Lines for the test, by the seconds since its start.
  var lines: [(seconds: Double, text: String)] = []
  /// The arguments of its calls of eddy-ctl, one call after each second.
  var calls: [String] = []
  /// The nodes to which it sends a packet, by the seconds since its start.
  var packets: [(seconds: Double, node: Int)] = []
  /// The unknown names that it looks up, by the seconds since its start.
  var lookups: [(seconds: Double, name: String)] = []
  /// The signal that ends it, instead of ``code``.
  var signal: Int?
  /// The seconds that it takes to exit after its stop signal.
  var shutdown = 0.0
  var isDeadlocked = false

  static let endless = FakeProgram()

  static func exits(_ code: Int = 0, after seconds: Double = 0.1, _ output: String...) -> Self {
    FakeProgram(seconds: seconds, code: code, output: output)
  }

  static func saysSetup(after seconds: Double, _ value: String = #"{"status": "complete"}"#) -> Self {
    FakeProgram(lines: [(seconds, #"{"antithesis_setup": \#(value)}"#)])
  }
}

/// Hosts whose programs only wait, write lines and exit.
final class FakeHosts: ServiceHosts {
  let failedChildren: [FailedChild] = []
  let refusedCalls: [RefusedCall] = []
  var terminated: (Int) -> Void = { _ in }
  private struct Event {
    var time: Instant
    let node: Int
    let purpose: SideProgram.Purpose?
    let action: () -> Void
  }

  var printed: (UnsafeRawBufferPointer, Int) -> Void = { _, _ in }
  var transmitted: (SocketTransmission) -> Void = { _ in }
  var wrote: (UnsafeRawBufferPointer, EventWriter) -> Void = { _, _ in }
  var logged: ((UnsafeRawBufferPointer, Int) -> Void)?
  var failed: (RunFailure.Cause, Int, RunFailure.Termination?) -> Void = { _, _, _ in }
  func observeFailures(_ report: @escaping (RunFailure.Cause, Int, RunFailure.Termination?) -> Void) {
    failed = report
  }
  var hostReported: (HostEvent, Int) -> Void = { _, _ in }
  let log: [LogLine] = []
  private(set) var replies: [ControlReply] = []
  private(set) var pausedNodes: Set<Int> = []
  private(set) var startTimes: [Int: [Instant]] = [:]
  private(set) var diskFaults: [(time: Instant, isOn: Bool)] = []
  private(set) var clockJumps: [(time: Instant, isOn: Bool)] = []
  private(set) var network: Hosts
  private(set) var wipedVolumes: [String] = []
  private(set) var resets: [SocketTransmission] = []
  private(set) var timeFlows: [TimeFlow] = []
  private var stopped: (since: Instant, events: [Event])?
  var provesDeadlocks = false
  var currentWaits: () -> [Wait] = { [] }
  var connectedNodes: Set<Int> = []
  /// Called when all programs have done what is due at an instant.
  var didAdvance: () -> Void = {}
  var didReply: (ControlReply) -> Void = { _ in }
  private var deadlocked: [(node: Int, purpose: SideProgram.Purpose?)] = []
  private var slowDNS: Set<Int> = []
  private var shutdowns: [Int: Double] = [:]
  /// After each order: whether the node's main program runs and is not paused.
  private var states: [(time: Instant, node: Int, runs: Bool)] = []

  private let services: [ServiceDefinition]
  /// By name: the program of each start. The last entry also stands for all later starts.
  private var programs: [String: [FakeProgram]]
  private var now = Instant.zero
  private(set) var versions: [Int: Int] = [:]
  private var events: [Event] = []
  /// The programs that run on each node. Nil is the main program.
  private var running: [[SideProgram.Purpose?]]

  init(_ services: [ServiceDefinition], _ programs: [String: [FakeProgram]]) {
    self.services = services
    self.programs = programs
    running = services.map { _ in [] }
    network = Hosts(
      names: services.map(\.name),
      services: services.map { Hosts.Service(name: $0.name, aliases: [], address: nil) })
  }

  var nextDeadline: Instant? { events.map(\.time).min() }
  func nextDeadline(of node: Int) -> Instant? { events.filter { $0.node == node }.map(\.time).min() }

  func advance(to now: Instant) {
    self.now = now
    while let index = events.firstIndex(where: { $0.time <= now }) { events.remove(at: index).action() }
    didAdvance()
  }

  func carryOut(_ order: NodeOrder, on node: Int, at now: Instant) {
    self.now = now
    switch order {
    case .start:
      expectTrue(!isUp(node))
      pausedNodes.remove(node)
      startTimes[node, default: []].append(now)
      schedule(after: 0, -1, nil) { [self] in hostReported(.started, node) }
      launch(services[node].versions[versions[node] ?? 0].program.arguments[0], as: nil, on: node)
    case .terminate where shutdowns[node] != 0:
      schedule(after: shutdowns[node] ?? 0, node, nil) { [self] in end(nil, on: node, .killed) }
    case .terminate, .wipe, .kill, .cutPower: end(nil, on: node, .killed)
    case .pause: pausedNodes.insert(node)
    case .resume: pausedNodes.remove(node)
    case .recreate: break
    }
    states.append((now, node, running[node].contains(nil) && !pausedNodes.contains(node)))
  }

  func isUp(_ node: Int) -> Bool { running[node].contains(nil) }
  func runs(_ node: Int, at time: Instant) -> Bool {
    states.last { $0.node == node && $0.time <= time }?.runs == true
  }
  func beginDiskFaults() { diskFaults.append((now, true)) }
  func endDiskFaults() { diskFaults.append((now, false)) }
  func setClockJumps(upTo largest: Duration, of targets: [Int]) { clockJumps.append((now, largest > .zero)) }

  func start(_ program: SideProgram, on node: Int) {
    launch(program.arguments[0], as: program.purpose, on: node)
  }
  func kill(_ purpose: SideProgram.Purpose, on node: Int) { end(purpose, on: node, .killed) }

  func reply(_ reply: ControlReply, to id: Int, on node: Int) {
    replies.append(reply)
    didReply(reply)
  }

  /// The programs have no handler for SIGUSR2, and every other signal ends them.
  func send(signal: Int32, to node: Int) {
    if signal == 12 {
      return schedule(after: 0, node, nil) { [self] in hostReported(.ignoredSignal(signal), node) }
    }
    end(nil, on: node, .broken("signal", signal: Int(signal)))
  }

  private func launch(_ name: String, as purpose: SideProgram.Purpose?, on node: Int) {
    running[node].append(purpose)
    guard running[node].contains(nil) else { return end(purpose, on: node, .killed) }
    let program = programs[name]?.first ?? (purpose == nil ? .endless : .exits())
    if programs[name, default: []].count > 1 { programs[name]?.removeFirst() }
    if purpose == nil { shutdowns[node] = program.shutdown }
    if program.isDeadlocked { deadlocked.append((node, purpose)) }
    var writer = EventWriter(node: node)
    if case .command(let index) = purpose { writer.command = index }
    for (seconds, text) in program.lines {
      schedule(after: seconds, node, purpose) { [self] in
        Array(text.utf8).withUnsafeBytes { wrote($0, writer) }
      }
    }
    for (seconds, peer) in program.packets {
      let line = Array(#"{"src":"a","dest":"b","body":{"type":"data"}}"#.utf8)
      schedule(after: seconds, node, purpose) { [self] in
        transmitted(SocketTransmission(line: line, source: node, destination: peer, isLossy: false))
      }
    }
    for (seconds, name) in program.lookups {
      schedule(after: seconds, node, purpose) { [self] in
        if slowDNS.contains(node) { hostReported(.slowLookup(name: name), node) }
      }
    }
    for (index, call) in program.calls.enumerated() {
      let arguments: [String] = call.split(separator: " ").map { String($0) }
      schedule(after: Double(index + 1), node, purpose) { [self] in
        hostReported(.control(id: index, arguments: arguments), node)
      }
    }
    guard let seconds = program.seconds else { return }
    let death: CommandRun.Ending? = program.signal.map { CommandRun.Ending.broken("signal", signal: $0) }
    schedule(after: seconds, node, purpose) { [self] in
      end(purpose, on: node, death ?? .exited(code: program.code), program.output)
    }
  }

  private func end(
    _ purpose: SideProgram.Purpose?, on node: Int, _ ending: CommandRun.Ending, _ output: [String] = []
  ) {
    guard running[node].contains(purpose) else { return }
    if purpose == nil { for case let side? in running[node] { end(side, on: node, .killed) } }
    running[node].removeAll { $0 == purpose }
    deadlocked.removeAll { $0 == (node, purpose) }
    events.removeAll { $0.node == node && $0.purpose == purpose }
    // A report is not cancelled with the program's other events.
    schedule(after: 0, -1, nil) { [self] in hostReported(.ended(purpose, ending, output: output), node) }
  }

  private func schedule(
    after seconds: Double, _ node: Int, _ purpose: SideProgram.Purpose?, _ action: @escaping () -> Void
  ) {
    events.append(
      Event(time: now + .nanoseconds(Int(seconds * 1e9)), node: node, purpose: purpose, action: action))
  }

  func setEndpoint(_ endpoint: ServiceEndpoint, of node: Int) {
    switch endpoint {
    case .attached, .attachedAtNewAddress: network.attach(node, atNewAddress: endpoint != .attached)
    case .detached: network.detach(node)
    case .removed: network.remove(node)
    }
  }

  func setTimeFlow(_ flow: TimeFlow, of node: Int) {
    timeFlows.append(flow)
    if flow == .stopped {
      stopped = (since: now, events: events.filter { $0.node == node })
      events.removeAll { $0.node == node }
    } else if let held = stopped.take() {
      for var event in held.events {
        event.time += now - held.since
        events.append(event)
      }
    }
  }

  func deadlock(_ query: DeadlockQuery) -> ThreadDeadlock? {
    deadlocked.contains { $0 == (query.node, query.purpose) }
      ? ThreadDeadlock(threads: ["thread 1: blocked in futex"], hasCycle: provesDeadlocks) : nil
  }

  func waits() -> [Wait] { currentWaits() }
  func cutConnection(of write: SocketTransmission, by cut: ConnectionCut) { resets.append(write) }
  func hasAcceptedConnection(_ node: Int) -> Bool { connectedNodes.contains(node) }
  func wipe(volumes: [String], of node: Int) { wipedVolumes += volumes }
  func setSlowDNS(of victims: Set<Int>) { slowDNS = victims }
  func setVersion(_ index: Int, of node: Int) { versions[node] = index }
  func deliver(_ line: [UInt8], to node: Int, at now: Instant) {}
  func setUptime(_ uptime: Duration, of node: Int) {}
  func setClock(_ clock: SkewedClock, of node: Int) {}
  func setProcessingDelay(_ delay: Duration, of node: Int) {}
}

/// A project on ``FakeHosts``. A service's main program has the name of the service.
struct FakeProject {
  var test: ServiceTest
  var programs: [String: [FakeProgram]]

  /// Programs whose names have the prefix of a test command run in the first service. `check-NAME` is a health check.
  init(services: [String] = ["client"], _ programs: KeyValuePairs<String, [FakeProgram]>) {
    self.programs = Dictionary(uniqueKeysWithValues: programs.map { ($0.key, $0.value) })
    var composition = Composition(
      name: "fake", services: services.map { ServiceDefinition(name: $0, program: ServiceProgram([$0])) })
    for (index, name) in services.enumerated() where self.programs["check-\(name)"] != nil {
      composition.services[index].healthCheck = HealthCheck(["check-\(name)"])
      composition.services[index].healthCheck?.interval = .seconds(1)
    }
    let commands = programs.compactMap { name, _ in
      CommandKind.allCases.first { name.hasPrefix($0.rawValue) }.map {
        TestTemplate.Command($0, service: 0, path: name)
      }
    }
    if !commands.isEmpty { composition.templates = [TestTemplate(name: "main", commands: commands)] }
    test = ServiceTest(composition)
  }

  func plan(_ flags: [String: String] = [:]) throws -> SimulationPlan {
    let nodes = test.composition.services.map(\.name).joined(separator: ",")
    var plan = try SimulationPlan(flags.merging(["workload": TestOptions.selfDriven, "nodes": nodes]) { $1 })
    plan.options.spared = test.spared
    return plan
  }

  func run(_ plan: SimulationPlan) -> SimulationOutcome {
    plan.run(test, on: FakeHosts(test.composition.services, programs))
  }

  func run(_ flags: [String: String] = [:]) throws -> SimulationOutcome { run(try plan(flags)) }
}

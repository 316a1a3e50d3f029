import CEddyVirtualProcess
import EddyContainers
import EddyEventLoop
package import EddyHistory
package import EddyNetwork
import EddyProcess
package import EddyRun
package import EddyServices
package import EddySimulatedRuns
package import EddyTiming
package import EddyVirtualDisk
package import EddyVirtualKernel
import EddyWire

/// Hosts programs as nodes in virtual time.
///
/// Each node is a ``TracedNode``, which knows nothing of the others. Behaviour that depends on more than the
/// seed is reported: see ``reproducibility``.
package final class TracedNodes: ServiceHosts {
  private struct Node {
    /// The commands for its next step.
    var commands: [NodeCommand] = []
    /// Segments for its host, which are delivered after the commands.
    var segments: [[UInt8]] = []
    var state: NodeState
  }

  /// To be changed before the first node starts.
  private var setup: NodeSetup
  /// The seed of each node.
  private let seeds: [UInt64]
  private let processor: Int32
  /// Nil before the first step and after the end.
  private var group: TracerHandle?
  private var nodes: [Node]
  /// For the next step, in the order of the calls.
  private var endpoints: [EndpointChange] = []
  private var wipingNodes: [Int] = []
  private var now = Instant.zero

  package var printed: (UnsafeRawBufferPointer, _ node: Int) -> Void = { _, _ in }
  package var transmitted: (SocketTransmission) -> Void = { _ in }
  package var logged: ((UnsafeRawBufferPointer, _ node: Int) -> Void)?
  /// Called with each line that is added to ``log``.
  package var didLog: ((LogLine) -> Void)?
  /// Called with the last output of each program that has ended, including health checks.
  package var didEndProgram: ((_ output: [String], _ node: Int) -> Void)?
  /// Called when the nodes have come to an instant.
  package var advanced: ((Instant) -> Void)?
  private(set) var failed: (RunFailure.Cause, _ node: Int, RunFailure.Termination?) -> Void = { _, _, _ in }
  package var wrote: (UnsafeRawBufferPointer, EventWriter) -> Void = { _, _ in }
  package var terminated: (_ node: Int) -> Void = { _ in }
  package var hostReported: (HostEvent, _ node: Int) -> Void = { _, _ in }
  private var hasFailed = false
  private var diskObserver: (events: (DiskEvent) -> Void, gaveUp: (Int) -> Void)?
  package var log: [LogLine] { logs.lines }
  private var logs: NodeLogs
  /// The programs that have crashed at the current instant.
  private var crashes: [(node: Int, purpose: SideProgram.Purpose?, site: CrashSite)] = []
  /// The latest crash among the descendants of each program.
  private var childCrashes: [(node: Int, purpose: SideProgram.Purpose?, signal: String, time: Instant)] = []
  /// Whether another run from the same seed gives the same messages.
  package var reproducibility: Reproducibility? { audit }
  private var audit = Reproducibility()
  /// Whether the run was ended because the file system of ``dataDirectory`` is full.
  package private(set) var isHostFull = false
  /// Whether the run was ended because it needs the next kind of ``HostFiles``.
  package private(set) var needsOtherFiles: Bool = false
  /// The node whose memory became inaccessible, if that has ended the run.
  package private(set) var inaccessibleNode: Int?
  /// Whether ``switchesAtLocks`` has reached any process.
  package private(set) var hasHookedLocks = false
  package private(set) var delays = DelayRecord()
  package private(set) var senderStack: [SourceFrame] = []
  /// By node.
  package private(set) var metLimits: [Int: Set<SimulationLimit>] = [:]
  package private(set) var clockJumpTimes: [Instant] = []
  /// By node: the first reason why lines for the test may have been lost.
  private var lostLines: [Int: String] = [:]
  package private(set) var workerCrashes: [WorkerCrash] = []
  package private(set) var failedChildren: [FailedChild] = []
  private var lastLines: [Int: LogLine] = [:]
  package private(set) var refusedCalls: [RefusedCall] = []
  private var testOutcomes: [(node: Int, purpose: SideProgram.Purpose?, tests: TestOutcome)] = []

  /// Everything that the nodes have printed, if ``recordsLines`` is set.
  package private(set) var lines: [PrintedLine] = []
  /// Everything that the nodes have logged, if ``recordsLines`` is set.
  package private(set) var logLines: [PrintedLine] = []
  /// The calls before the next of these lines.
  private var calls: [SyscallNumber] = []
  private var callObserver: CallObserver?
  private var callTraps: [CallTrap] = []
  private var execs = ExecSchedule()
  private var debugSession: DebugSession?
  private var recording: NodeRecording?
  private var playback: Playback?

  /// - Parameters:
  ///   - names: The nodes' names.
  ///   - processor: The processor that this process and the nodes share; nil for the one that it runs on.
  package init(
    _ program: ProgramLaunch, names: [String], seed: UInt64, order: RunQueue.Order = .fair,
    processor: Int32? = nil
  ) {
    var random = SeededGenerator(seed: seed)
    setup = NodeSetup(program: program, hosts: Hosts(names: names), order: order)
    seeds = names.map { _ in random.next() }
    self.processor = processor ?? max(0, eddy_current_processor())
    nodes = names.indices.map { Node(state: NodeState(node: $0)) }
    logs = NodeLogs(nodeCount: names.count)
  }

  /// Ends all programs.
  package func end() {
    group?.end()
    group = nil
  }

  /// Which nodes keep the run slow, and with what. Nil if no node is busy.
  package var busyNodes: String? {
    let busy = nodes.compactMap { node in
      node.state.busyCall.map {
        "\(setup.hosts.names[node.state.node]) is busy with system calls such as \($0)"
      }
    }
    return busy.isEmpty ? nil : busy.joined(separator: ", ")
  }

  package func reasonForLostLines(of node: Int) -> String? { lostLines[node] }
  package func unfinishedLine(of node: Int) -> [UInt8] { nodes[node].state.unfinishedLine }
}

// MARK: - Settings

// To be changed before the first node starts.
extension TracedNodes {
  /// Whether ``lines`` are recorded.
  package var recordsLines: Bool {
    get { setup.recordsCalls }
    set { setup.recordsCalls = newValue }
  }

  /// The number of a thread's calls after which its process stops by notifications; 0 for never. It changes no run.
  package var callsBeforeNotifications: Int32 {
    get { setup.callsBeforeNotifications }
    set { setup.callsBeforeNotifications = newValue }
  }

  /// Whether threads stop at the lock functions of the C library.
  package var switchesAtLocks: Bool {
    get { setup.switchesAtLocks }
    set { setup.switchesAtLocks = newValue }
  }

  package func delayThreads(_ plan: DelayPlan) {
    setup.delays = (seeds[0], plan)
    setup.trapsCalls = true
  }

  package var limits: ResourceLimits {
    get { setup.limits }
    set { setup.limits = newValue }
  }

  /// Puts simulated disks below the nodes' directories, which are in this folder by their names.
  package func giveDisks(_ conditions: DiskConditions, folder: String) { setup.disks = (conditions, folder) }

  /// Lets the programs print anything and exit, as in a self-driven test.
  package func reportExits() {
    setup.onExit = .report
    setup.stdout = setup.services == nil ? .mixed : .log
  }

  /// Gives the services the Python bytecode in a directory, or collects theirs there at the ``end()``.
  package func shareBytecode(in path: String, isCollecting: Bool) {
    setup.bytecode = BytecodeStore(path: path, isCollecting: isCollecting)
  }

  /// Makes each node a service. What they write is in this folder, by their names.
  package func giveServices(_ services: [ServiceDefinition], folder: String) {
    setup.services = (services, folder)
    // The machine is large enough for each service.
    for service in services {
      setup.limits.nodeMemory = max(setup.limits.nodeMemory, service.memoryLimit ?? 0)
    }
    if setup.stdout == .mixed { setup.stdout = .log }
    let hosts = services.map(\.host).map {
      Hosts.Service(
        name: $0.name, aliases: $0.aliases, qualifiedNames: $0.qualifiedNames, address: $0.address,
        publishedPorts: $0.publishedPorts, localhost: $0.localhost)
    }
    setup.hosts = Hosts(names: setup.hosts.names, services: hosts)
  }

  /// Keeps the nodes of `--bin` from changing the host's files. Their ``NodeDirectories`` must exist in ``dataDirectory``.
  package func protectHost(by files: HostFiles) { setup.hostFiles = files }

  /// The host's directory that holds what the nodes write. The run ends if its file system is full.
  package var dataDirectory: String? {
    get { setup.dataDirectory }
    set { setup.dataDirectory = newValue }
  }

  /// The nodes' wall clocks at the start, in seconds since 1970; nil for the usual date.
  package var date: Int? {
    get { setup.date }
    set { setup.date = newValue }
  }

  /// To be called before the first start.
  package func moveFileTimes(_ times: ProjectTimes) { setup.projectTimes = times }
}

// MARK: - Commands

extension TracedNodes {
  package func carryOut(_ order: NodeOrder, on node: Int, at now: Instant) { tell(node, .order(order)) }
  package func setClock(_ clock: SkewedClock, of node: Int) { tell(node, .clock(clock)) }

  package func setUptime(_ uptime: Duration, of node: Int) { tell(node, .uptime(uptime)) }
  package func setProcessingDelay(_ delay: Duration, of node: Int) { tell(node, .processingDelay(delay)) }

  package func setVersion(_ index: Int, of node: Int) { tell(node, .version(index)) }
  package func setTimeFlow(_ flow: TimeFlow, of node: Int) { tell(node, .timeFlow(flow)) }
  package func exposeLoopback(of node: Int) { tell(node, .exposeLoopback) }
  package func findSender(of segment: [UInt8], on node: Int) { tell(node, .findSender, segment) }
  package func cutConnection(of write: SocketTransmission, by cut: ConnectionCut) {
    tell(write.source, .cut(cut), write.line)
  }

  package func wipe(volumes: [String], of node: Int) {
    for name in volumes { tell(node, .wipeVolume, Array(name.utf8)) }
    if !volumes.isEmpty, !wipingNodes.contains(node) { wipingNodes.append(node) }
  }

  package func setEndpoint(_ endpoint: ServiceEndpoint, of node: Int) {
    if setup.services != nil { endpoints.append(EndpointChange(node: node, endpoint: endpoint)) }
  }

  package func setClockJumps(upTo largest: Duration, of targets: [Int]) {
    for node in targets { tell(node, .clockJumps(largest)) }
  }

  package func vary(clockStep: Duration, entropy: UInt64) {
    for node in nodes.indices { tell(node, .vary(clockStep: clockStep, entropy: entropy)) }
  }

  package func setTCPFault(_ fate: MessageFate, shares: LinkShares, sparing spared: Set<Int>) {
    for node in nodes.indices {
      var message = IPCMessage()
      message.put(list: spared.sorted()) { $0.put($1) }
      let named: [Double] = nodes.indices.map { shares.named(NodeLink(from: node, to: $0)) }
      message.put(list: named.contains { $0 > 0 } ? named : []) { $0.put($1) }
      tell(
        node, .tcpFault(fate, share: shares.all, seed: RandomStream.tcpFaults.seed(from: seeds[node])),
        message.bytes)
    }
  }

  package func setSlowDNS(of victims: Set<Int>) {
    for node in nodes.indices { tell(node, .slowDNS(victims.contains(node))) }
  }

  private func tell(_ node: Int, _ kind: NodeCommand.Kind, _ bytes: [UInt8] = []) {
    nodes[node].commands.append(NodeCommand(kind: kind, bytes: bytes))
  }

  package func deliver(_ line: [UInt8], to node: Int, at now: Instant) { tell(node, .line, line) }

  package func deliver(segment line: [UInt8], to node: Int, at now: Instant) {
    nodes[node].segments.append(line)
  }
}

// MARK: - Test commands

extension TracedNodes {
  package func start(_ program: SideProgram, on node: Int) {
    var message = IPCMessage()
    message.put(list: program.arguments) { $0.put(bytes: Array($1.utf8)) }
    tell(node, .startSide(program.purpose), message.bytes)
  }

  package func reply(_ reply: ControlReply, to id: Int, on node: Int) {
    var message = IPCMessage()
    message.put(bytes: Array(reply.stdout.utf8))
    message.put(bytes: Array(reply.stderr.utf8))
    tell(node, .reply(id: id, exitCode: UInt8(truncatingIfNeeded: reply.code)), message.bytes)
  }

  package func send(signal: Int32, to node: Int) { tell(node, .signal(signal)) }
  package func kill(_ purpose: SideProgram.Purpose, on node: Int) { tell(node, .killSide(purpose)) }
  package func hasAcceptedConnection(_ node: Int) -> Bool { nodes[node].state.hasAcceptedConnection }
  package func nextDeadline(of node: Int) -> Instant? { nodes[node].state.nextDeadline }
}

// MARK: - Faults at system calls

extension TracedNodes {
  package func observeCalls(_ observer: @escaping CallObserver) {
    callObserver = observer
    setup.trapsCalls = true
  }

  package func setCallTraps(_ traps: [CallTrap]) {
    guard traps != callTraps else { return }
    for node in nodes.indices {
      let own = traps.filter { $0.node == node }
      guard own != callTraps.filter({ $0.node == node }) else { continue }
      var message = IPCMessage()
      message.put(list: own) { $0.put(trap: $1) }
      tell(node, .callTraps, message.bytes)
    }
    callTraps = traps
  }
}

// MARK: - Crash states

// To be called before the only node starts.
extension TracedNodes {
  /// Makes the test that of `eddy crash`.
  package func crashCommand() { setup.crashesCommand = true }

  package func record(into recording: NodeRecording) {
    recording.reset()
    (self.recording, setup.blobs) = (recording, recording.blobs)
  }

  package func play(_ playback: Playback) {
    (self.playback, setup.blobs, setup.isRestored) = (playback, playback.blobs, true)
  }
}

// MARK: - Debugging

extension TracedNodes {
  /// To be called before the first node starts.
  package func schedule(_ commands: [ScheduledCommand]) { execs = ExecSchedule(commands) }

  /// Sentences on the scheduled commands that have not run to their end.
  package var warningsOnExecs: [Diagnostic] { execs.warnings(nodes: setup.hosts.names) }

  /// Makes the description of a deadlock include stacks, which take a second. To be called before the first node starts.
  package func takeStacks() { setup.takesStacks = true }

  package func deadlock(_ query: DeadlockQuery) -> ThreadDeadlock? {
    hasFailed ? nil : group?.carryOut(GroupStep(time: now, query: .deadlock(query))).deadlock
  }

  package func fatalSignal(of purpose: SideProgram.Purpose?, on node: Int) -> CrashSite? {
    crashes.last { $0.node == node && $0.purpose == purpose }?.site
  }

  package func testOutcome(of purpose: SideProgram.Purpose?, on node: Int) -> TestOutcome {
    testOutcomes.last { $0.node == node && $0.purpose == purpose }?.tests ?? TestOutcome()
  }

  package func childSignal(of purpose: SideProgram.Purpose?, on node: Int, since start: Instant) -> String? {
    childCrashes.last { $0.node == node && $0.purpose == purpose && $0.time >= start }?.signal
  }

  package func waits() -> [Wait] {
    hasFailed ? [] : group?.carryOut(GroupStep(time: now, query: .waits)).waits ?? []
  }

  package func testDidStart(origin: Instant) { execs.origin = origin }

  private func startDueExecs() {
    while let (index, exec) = execs.takeDue(at: now) {
      guard let node = setup.hosts.names.firstIndex(of: exec.node) else { continue }
      start(SideProgram(.exec(index), ["/bin/sh", "-c", exec.command]), on: node)
    }
  }

  /// To be called before the first node starts.
  package func debug(_ session: DebugSession) {
    debugSession = session
    setup.breakpoint = session.breakpoint
    setup.breakpoint?.inspection.takesTerminal =
      session.breakpoint.inspection.command == [] && eddy_debug_has_terminal()
  }

  /// To be called after the run. Stops at a breakpoint in the run's last millisecond, which no later instant has passed.
  package func finishDebugging() {
    guard let time = setup.breakpoint?.time, time <= now + .milliseconds(1) else { return }
    hasFailed = false
    checkBreakpoint(before: Instant(nanoseconds: .max))
  }

  private func checkBreakpoint(before next: Instant) {
    guard let session = debugSession, session.result == nil else { return }
    let breakpoint = session.breakpoint
    let isPassed = next > breakpoint.time
    if isPassed || next == breakpoint.time && breakpoint.trigger != .time { session.willStop.take()?(log) }
    guard isPassed else { return }
    if breakpoint.trigger == .time {
      tell(breakpoint.inspection.node, .inspect)
      for report in run() { take(report) }
    }
    endAtBreakpoint()
  }

  private func endAtBreakpoint() {
    if setup.breakpoint?.inspection.takesTerminal == true { eddy_debug_reclaim_terminal() }
    fail(.notStarted(reason: "the replay stopped at its breakpoint"), 0)
  }
}

// MARK: - Disks

extension TracedNodes {
  package func observeFailures(_ report: @escaping (RunFailure.Cause, Int, RunFailure.Termination?) -> Void) {
    failed = report
  }

  package func observeDisks(events: @escaping (DiskEvent) -> Void, gaveUp: @escaping (Int) -> Void) {
    diskObserver = (events, gaveUp)
  }

  package func diskActivity(of node: Int) -> DiskActivity { nodes[node].state.disk }
  package func beginDiskFaults() { tellHosts(mayHaveFaults: true) }
  package func endDiskFaults() { tellHosts(mayHaveFaults: false) }

  package var largestDirectorySize: Int? {
    guard let dataDirectory else { return nil }
    return setup.hosts.names.map { name in
      FileSystem.files(below: "\(dataDirectory)/\(name)", limit: 100_000) { _, _ in false }.files.reduce(0) {
        $0 + $1.info.size
      }
    }.max()
  }

  private func tellHosts(mayHaveFaults: Bool) {
    for node in nodes.indices where setup.disks != nil || setup.delays != nil {
      tell(node, .hostFaults(mayHaveFaults))
    }
  }
}

// MARK: - Time

extension TracedNodes {
  package var nextDeadline: Instant? {
    if nodes.contains(where: { !$0.commands.isEmpty || !$0.segments.isEmpty }) { return now }
    return nodes.reduce(execs.nextDeadline) { Instant.earliest($0, $1.state.nextDeadline) }
  }

  package func advance(to now: Instant) {
    advanced?(now)
    checkBreakpoint(before: now)
    self.now = now
    if !crashes.isEmpty { crashes = [] }
    guard !hasFailed else { return }
    startDueExecs()
    for report in run() { take(report) }
  }

  /// Runs all nodes that have something to do. Returns their reports.
  private func run() -> [NodeReport] {
    var step = GroupStep(time: now)
    for (number, node) in nodes.enumerated() {
      let isDue = node.state.nextDeadline.map { $0 <= now } ?? false
      let commands = node.commands + node.segments.map { NodeCommand(kind: .segment, bytes: $0) }
      guard isDue || !commands.isEmpty else { continue }
      step.steps.append(NodeStep(node: number, commands: commands))
      nodes[number].commands = []
      nodes[number].segments = []
    }
    guard !step.steps.isEmpty else { return [] }
    swap(&step.endpoints, &endpoints)
    // A volume is wiped before the other services that mount it start.
    while let node = wipingNodes.popLast() {
      guard let index = step.steps.firstIndex(where: { $0.node == node }) else { continue }
      let first: NodeStep = step.steps.remove(at: index)
      step.steps.insert(first, at: 0)
    }
    let played: GroupReport = playback?.answer(&step) ?? GroupReport()
    let report: GroupReport = step.steps.isEmpty ? played : carryOut(step, after: played)
    for state in report.states { nodes[state.node].state = state }
    checkInput()
    return report.reports
  }

  private func carryOut(_ step: GroupStep, after played: GroupReport) -> GroupReport {
    let group = group ?? TracerHandle(setup, seeds: seeds, processor: processor)
    self.group = group
    var report: GroupReport = group.carryOut(step)
    recording?.add(step, report)
    if !played.reports.isEmpty { report.reports = played.reports + report.reports }
    return report
  }

  private func checkInput() {
    guard nodes.reduce(0, { $0 + $1.state.unreadCount }) > limits.unreadInput,
      let most = nodes.max(by: { $0.state.unreadCount < $1.state.unreadCount })?.state
    else { return }
    fail(.unreadInput(bytes: most.unreadCount), most.node)
  }
}

// MARK: - Reports

extension TracedNodes {
  /// Passes a node's report on.
  private func take(_ report: NodeReport) {
    let (time, node, event) = (now, report.node, report.event)
    if case .inspected(let code) = event.kind {
      debugSession?.result = DebugSession.Result(
        exitCode: code, problem: event.bytes.isEmpty ? nil : event.text)
    }
    guard !hasFailed else { return }
    switch event.kind {
    case .called(let call): calls.append(call)
    case .printed: pass(linesOf: report) { printed($0, node) }
    case .wrote(let writer): pass(linesOf: report) { wrote($0, writer) }
    case .started: hostReported(.started, node)
    case .newContainer:
      var message = IPCMessage(event.bytes)
      var container = NewContainer(node: node, time: time)
      container.discardedPaths = message.takeList { $0.takeText() }
      container.wipedVolumes = message.takeList { $0.takeText() }
      container.oldAddress = message.takeList { $0.takeText() }.first
      hostReported(.newContainer(container), node)
    case .usedVacantAddress: hostReported(.usedVacantAddress(event.text), node)
    case .trapped(let owner):
      var message = IPCMessage(event.bytes)
      var call: TrappedCall = message.takeTrappedCall()
      call.isServing = hasAcceptedConnection(node)
      if let outcome = callObserver?(call, owner, node, now) {
        tell(node, .outcome(outcome, thread: call.thread))
      }
    case .hookedLocks: hasHookedLocks = true
    case .metLimit(let limit): metLimits[node, default: []].insert(limit)
    case .threadedCode(let hasSites): delays.add(program: event.text, hasSites: hasSites)
    case .abandonedDelays:
      delays.obstacle = event.text
      fail(.notStarted(reason: event.text), node)
    case .delayed(let site, let isLong): delays.add(site: site, isLong: isLong)
    case .describedDelay: delays.descriptions[node] = event.text
    case .foundSender:
      var message = IPCMessage(event.bytes)
      senderStack = message.takeList { SourceFrame(text: $0.takeText(), file: $0.takeText()) }
    case .varied: delays.hasVaried = true
    case .clockJumped: clockJumpTimes.append(time)
    case .inspected: endAtBreakpoint()
    case .ended(let purpose): pass(endOf: purpose, report)
    case .crashed(let purpose):
      var message = IPCMessage(event.bytes)
      guard let crash = message.takeCrashReport() else { return }
      crashes.append((node, purpose, crash.site(quoting: log, of: node, at: now)))
    case .workerCrashed(let signal):
      guard workerCrashes.count < WorkerCrash.limit else { return }
      var message = IPCMessage(event.bytes)
      let site: CrashSite? =
        event.bytes.isEmpty ? nil : message.takeCrashReport()?.site(quoting: log, of: node, at: now)
      workerCrashes.append(WorkerCrash(node: node, signal: signal, time: now, site: site))
    case .childFailed:
      let line: String? = lastLines[node].flatMap { $0.time == now ? $0.text : nil }
      let child: FailedChild = FailedChild(node: node, time: now, lastLine: line)
      if failedChildren.last != child { failedChildren.append(child) }
    case .refused(let error):
      refusedCalls.removeAll { $0.node == node && $0.clause == event.text }
      let description: Substring = Errno(code: Int32(error.rawValue)).description.prefix { $0 != "(" }
      let words: [String] = [String(description.dropLast()), "\(error)"]
      // Nothing can replace ptrace or a raw socket.
      let sign: RefusedCall.Sign = error == .EPERM ? .anyFailure : .errorWords(words)
      refusedCalls.append(RefusedCall(node: node, time: now, clause: event.text, sign: sign))
    case .ranTests(let purpose):
      var message = IPCMessage(event.bytes)
      testOutcomes.removeAll { $0.node == node && $0.purpose == purpose }
      testOutcomes.append((node, purpose, message.takeTestOutcome()))
    case .childCrashed(let purpose):
      childCrashes.removeAll { $0.node == node && $0.purpose == purpose }
      childCrashes.append((node, purpose, event.text, now))
    case .logged:
      event.forEachLine { line in
        logged?(line, node)
        if recordsLines { logLines.append(PrintedLine(time: time, node: node, text: Array(line), calls: [])) }
        let line = LogLine(
          time: time, node: node, text: String(decoding: line, as: UTF8.self).withoutColors.masked)
        lastLines[line.node] = line
        logs.append(line, limit: limits.logsInMemory)
        didLog?(line)
      }
    case .discarded(let destination):
      var lost = SocketTransmission(line: event.bytes, source: node, destination: destination, isLossy: true)
      lost.isDiscarded = true
      transmitted(lost)
    case .transmitted(let destination, let isLossy, let length):
      transmitted(
        SocketTransmission(
          line: event.bytes, source: node, destination: destination, isLossy: isLossy, packetLength: length))
    case .failed: if let cause = event.failure { fail(cause, node, by: event.termination) }
    case .disk:
      var message = IPCMessage(event.bytes)
      diskObserver?.events(message.takeDiskEvent())
    case .terminated: terminated(node)
    case .control(let id):
      var message = IPCMessage(event.bytes)
      let arguments: [String] = message.takeList { $0.takeText() }
      hostReported(.control(id: id, arguments: arguments), node)
    case .abandonedControl(let id): hostReported(.abandonedControl(id: id), node)
    case .exceededMemory: hostReported(.exceededMemory, node)
    case .ignoredStop: hostReported(.ignoredStop, node)
    case .ignoredSignal(let signal): hostReported(.ignoredSignal(signal), node)
    case .tcpFault(let fate, let peer): hostReported(.tcpFault(fate, peer: peer), node)
    case .slowLookup: hostReported(.slowLookup(name: event.text), node)
    case .gaveUp: diskObserver?.gaveUp(node)
    case .nondeterminism: audit.add(reason: event.text)
    case .lostLines: lostLines[node] = lostLines[node] ?? event.text
    case .needsOtherFiles:
      needsOtherFiles = true
      fail(.notStarted(reason: "it cannot get a private layer: \(event.text)"), node)
    case .hostFull:
      isHostFull = true
      fail(.notStarted(reason: "the host file system is full"), node)
    case .lostAccess:
      inaccessibleNode = node
      fail(.notStarted(reason: "its memory is inaccessible"), node)
    case .warning(let length):
      let subject = String(decoding: event.bytes[..<length], as: UTF8.self)
      audit.add(remark: String(decoding: event.bytes[length...], as: UTF8.self), about: subject)
    case .executed(let length):
      let path = event.text
      // This program is a part of Eddy.
      if path.hasSuffix("/eddy-ctl") { return }
      guard !audit.executables.contains(where: { $0.path == path }) else { return }
      audit.executables.append((path, length))
    }
  }

  private func pass(linesOf report: NodeReport, to receiver: (UnsafeRawBufferPointer) -> Void) {
    defer { calls = [] }
    report.event.forEachLine { line in
      if recordsLines {
        lines.append(PrintedLine(time: now, node: report.node, text: Array(line), calls: calls))
      }
      receiver(line)
    }
  }

  private func pass(endOf purpose: SideProgram.Purpose?, _ report: NodeReport) {
    var message = IPCMessage(report.event.bytes)
    let (ending, output) = message.takeEnd()
    defer { testOutcomes.removeAll { $0.node == report.node && $0.purpose == purpose } }
    didEndProgram?(output, report.node)
    if recordsLines {
      let text = (["a program's end, \(ending.digestText)"] + output).joined(separator: ": ")
      lines.append(PrintedLine(time: now, node: report.node, text: Array(text.utf8), calls: []))
    }
    guard case .exec(let index) = purpose else {
      return hostReported(.ended(purpose, ending, output: output), report.node)
    }
    let line = LogLine(time: now, node: report.node, text: execs.noteEnd(of: index, ending))
    logs.append(line, limit: limits.logsInMemory)
  }

  private func fail(_ cause: RunFailure.Cause, _ node: Int, by termination: RunFailure.Termination? = nil) {
    guard !hasFailed else { return }
    hasFailed = true
    failed(cause, node, termination)
  }
}

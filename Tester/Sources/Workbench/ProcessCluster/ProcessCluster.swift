public import EddyEventLoop
import EddyHistory
import EddyNetwork
import EddyProcess
public import EddyRun
import EddyTiming
import EddyWire

/// Drives a run whose nodes are child processes, in real time, on the event loop of one thread.
///
/// It passes the nodes' output to the run and the run's messages to the nodes. One timer of the loop stands
/// for all deadlines of the run. Each turn first collects all lines that have arrived, then advances the run,
/// and then writes once to each node that has messages.
///
/// A pause or a kill reaches every process that a node has started, in whatever group or session. All of them end with
/// the run, with this object, and with this process, however it ends. The process ignores SIGPIPE
/// from the creation of this object on.
public final class ProcessCluster {
  package struct Start {
    package let node: String
    package var program: Program
    package var variables: [String: String?]
    /// The directories that the run has made for the node.
    package let directories: [String]
  }

  /// The run. Its clock is the loop's.
  package let run: TestRun

  /// The failure of the run; nil if it has not failed.
  package private(set) var failure: FailureReport?

  /// Called at the end of each turn in which the run has advanced.
  package var onProgress: (() -> Void)?

  /// Called once, when the run has finished or failed and all programs have ended.
  package var onEnd: (() -> Void)?

  /// Whether each node gets a host of its own, named as it is, whose packets pass through the run's network. To be set
  /// before ``begin()``. It needs `/dev/net/tun`, and namespaces, which most systems let every user make.
  package var givesHosts = false
  private var hosts: HostNetwork?

  private let loop: EventLoop
  private let program: Program
  private let logDirectory: String
  /// One for each node.
  private var logs: [BoundedLog]
  private let outputs: [NodeOutput]
  /// To be changed before ``begin()``.
  package var dataDirectory: String?
  /// Changes how each node starts.
  package var wrap: ((inout Start) -> Void)?
  /// Environment variables of the nodes. They override those that describe the run.
  package var givenVariables: [String: String] = [:]
  private let onLogLine: ((_ node: String, UnsafeRawBufferPointer) -> Void)?
  // Every message uses these properties, and no access is open during a call of another method.
  @exclusivity(unchecked) private var nodes: [NodeProcess?]
  /// For each node that is down, its last life, whose processes may not have ended yet.
  private var killed: [NodeProcess?]
  private var timer: TimerID?
  private var checkTimer: TimerID?
  @exclusivity(unchecked) private var isSettling = false
  /// Why there are no hosts, if there should be.
  private var hostsProblem: String?
  /// Names and process IDs of the nodes that did not end when they were killed.
  private var leftBehind: [String] = []

  /// - Parameters:
  ///   - run: A run that has not begun.
  ///   - program: The program of the nodes.
  ///   - logDirectory: An existing directory for the files `NAME.log` with the nodes' standard error.
  ///   - dataDirectory: Where each node gets a directory of its own, which is empty at first and outlives the node's
  ///     kills. It replaces ``Program/directoryWord`` in the program's arguments, and is the value of
  ///     `EDDY_DATA_DIR`. Nil for none.
  ///   - loop: The event loop, which the caller runs.
  ///   - onLogLine: Called with each line of the nodes' standard error.
  package init(
    _ run: TestRun, program: Program, logDirectory: String, dataDirectory: String? = nil, on loop: EventLoop,
    onLogLine: ((_ node: String, UnsafeRawBufferPointer) -> Void)? = nil
  ) {
    // Writing to a program that has ended is an error of that node, and must not end this process.
    System.ignoreBrokenPipes()
    self.run = run
    run.hasPrograms = true
    self.program = program
    self.logDirectory = logDirectory
    logs = run.options.nodes.map { BoundedLog(path: "\(logDirectory)/\($0).log") }
    let usesPipes: Bool = run.needsLogsAtOnce || onLogLine != nil
    outputs = logs.enumerated().map { node, log in
      NodeOutput(
        node: node, of: run, logPath: usesPipes ? nil : log.path,
        eventDirectory: "\(logDirectory)/.output-\(node)", on: loop)
    }
    self.dataDirectory = dataDirectory
    self.loop = loop
    self.onLogLine = onLogLine
    nodes = Array(repeating: nil, count: run.options.nodes.count)
    killed = Array(repeating: nil, count: run.options.nodes.count)
  }

  deinit { killAll() }

  /// Starts the nodes and the run, which advances while the loop runs.
  package func begin() {
    if givesHosts { makeHosts() }
    if let dataDirectory, run.options.has(.wipe) {
      run.diskProbe = DiskProbe(latency: .zero) { [names = run.options.nodes] node in
        DiskActivity(
          isUnused: (try? FileSystem.entries(of: "\(dataDirectory)/\(names[node])"))?.isEmpty == true)
      }
    }
    run.begin(at: loop.now)
    checkTimer = loop.schedule(every: Self.checkInterval) { [weak self] in self?.checkResources() }
    settleAtEndOfTurn()
  }

  /// Kills every program and waits for all of them to end, at most for `ChildProcess.endLimit`.
  package func killAll() {
    // Kill all of them first, so that they end concurrently.
    for node in nodes.indices { kill(node) }
    let deadline = System.monotonicNow + ChildProcess.endLimit
    for node in nodes.indices { awaitEnd(of: node, until: deadline) }
  }

  /// A sentence that names the programs that did not end when they were killed; nil if all did.
  package var remark: String? {
    guard !leftBehind.isEmpty else { return nil }
    let seconds = ChildProcess.endLimit.components.seconds
    return """
      Still running \(seconds) s after SIGKILL: \(leftBehind.joined(separator: ", ")). This can happen when \
      a process waits for a disk or a debugger, or has switched to another user.
      """
  }

  /// The total unread input of all nodes, in bytes.
  package var unreadCount: Int { nodes.reduce(0) { $0 + ($1?.unreadCount ?? 0) } }
}

extension ProcessCluster {
  /// Carries a run out to its end, on an event loop of its own, and blocks until then.
  ///
  /// Returns why the run failed, or nil if it has finished. Throws when the event loop cannot be made.
  ///
  /// - Parameters:
  ///   - run: A run that has not begun.
  ///   - program: The program that each node runs.
  ///   - logDirectory: An existing directory for the files `NAME.log` that get what the nodes
  ///     write on standard error.
  ///   - dataDirectory: Where each node gets a directory of its own.
  public static func carryOut(
    _ run: TestRun, program: Program, logDirectory: String, dataDirectory: String? = nil
  ) throws(Errno) -> FailureReport? {
    System.raiseDescriptorLimit()  // Each node takes three.
    let loop = try EventLoop()
    let cluster = ProcessCluster(
      run, program: program, logDirectory: logDirectory, dataDirectory: dataDirectory, on: loop)
    cluster.onEnd = { loop.stop() }
    cluster.begin()
    try loop.run()
    return cluster.failure
  }
}

// MARK: - Turns

extension ProcessCluster {
  private func makeHosts() {
    do throws(Errno) {
      hosts = try HostNetwork(run.options.nodes, hostsPath: "\(logDirectory)/hosts", on: loop) {
        [unowned self] in
        run.transmit($0, at: loop.now)
        settleAtEndOfTurn()
      }
    } catch {
      hostsProblem =
        "cannot create its network namespace: \(error). This requires /dev/net/tun and user namespaces"
    }
  }

  private func settleAtEndOfTurn() {
    guard !isSettling else { return }
    isSettling = true
    loop.atEndOfTurn { [weak self] in self?.settle() }
  }

  /// Advances the run with everything that has arrived in this turn.
  private func settle() {
    isSettling = false
    run.advance(to: loop.now)
    for action in run.takeCommands() { carryOut(action) }
    for segment in run.takeSegments() { hosts?.deliver(segment.line, to: segment.node) }
    onProgress?()
    if run.isFinished { end() } else { armTimer() }
  }

  private func armTimer() {
    guard let deadline = run.nextDeadline else { return }
    if let timer, loop.reschedule(timer, at: deadline) { return }
    timer = loop.schedule(at: deadline) { [weak self] in self?.settleAtEndOfTurn() }
  }

  private func end() {
    for timer in [timer, checkTimer] { timer.map { _ = loop.cancel($0) } }
    if let failure = run.failure {
      let unfinishedLine = unfinishedLine(of: failure.node)
      // The log is read after its writer has ended.
      killAll()
      self.failure = FailureReport(
        failure, unfinishedLine: unfinishedLine, logPath: logPath(failure.node))
    }
    for (node, process) in nodes.enumerated() {
      if let line = process?.unfinishedLine, !line.isEmpty { run.noteUnfinishedLine(line, of: node) }
    }
    killAll()
    // A log that cannot be written anew keeps its gap.
    for log in logs { try? log.finish() }
    onEnd.take()?()
  }
}

// MARK: - Nodes

extension ProcessCluster {
  private func carryOut(_ action: TestRun.Command) {
    switch action {
    case .order(.start, let node): start(node)
    // A message to a node that is down is lost.
    case .deliver(let line, let node):
      nodes[node]?.send(line)
      let unread = nodes[node]?.unreadCount ?? 0
      // Usually nothing is unread. All nodes are summed up only when one of them is behind.
      if unread > run.limits.unreadInput / run.options.nodes.count, unreadCount > run.limits.unreadInput {
        fail(.unreadInput(bytes: unread), node)
      }
    case .order(.kill, let node), .order(.cutPower, let node): kill(node)
    case .order(.terminate, let node): nodes[node]?.terminate()
    case .order(.wipe, let node): wipe(node)
    case .order(.pause, let node): nodes[node]?.pause()
    case .order(.resume, let node): nodes[node]?.resume()
    case .order(.recreate, _), .setHostFaults, .setTCPFault, .setSlowDNS, .startSide, .killSide: break
    }
  }

  private func kill(_ node: Int) {
    guard let process = nodes[node].take() else { return }
    for line in process.unfinishedLines { outputs[node].take(unfinishedLine: line) }
    process.kill()
    killed[node] = process
  }

  private func wipe(_ node: Int) {
    kill(node)
    awaitEnd(of: node, until: System.monotonicNow + ChildProcess.endLimit)
    let name = run.options.nodes[node]
    guard let path = dataDirectory.map({ "\($0)/\(name)" }), FileSystem.info(of: path) != nil else { return }
    do throws(Errno) {
      try FileSystem.removeTree(path)
    } catch {
      fail(.notStarted(reason: "cannot empty the directory \(path): \(error)"), node)
    }
  }

  /// Waits until the processes of a node that was killed have ended, at most until `deadline`. Reads their last output.
  private func awaitEnd(of node: Int, until deadline: Instant) {
    defer { outputs[node].finish() }
    guard let process = killed[node].take(), !process.waitForEnd(until: deadline) else { return }
    let id = process.processID.map { " (process \($0))" } ?? ""
    leftBehind.append(run.options.nodes[node] + id)
  }

  private func start(_ node: Int) {
    let name = run.options.nodes[node]
    if let hostsProblem { return fail(.notStarted(reason: hostsProblem), node) }
    // Its last life may still have its ports and locks.
    awaitEnd(of: node, until: System.monotonicNow + ChildProcess.endLimit)
    let own: Program = self.program.program(of: name) ?? self.program
    let hasDisk: Bool = givenVariables[RunVariable.noDisk] == nil
    let directory: String?
    do throws(Errno) {
      // A node without variables would find the directory through /proc.
      let isNeeded: Bool = hasDisk || own.needsDirectory
      directory = isNeeded ? try makeDirectory(of: name) : nil
    } catch {
      return fail(
        .notStarted(reason: "cannot create the directory \(dataDirectory ?? "")/\(name): \(error)"), node)
    }
    let program: Program = directory.map(own.withDirectory) ?? own
    run.noteStart(of: node)
    var variables: [String: String?]
    do throws(Errno) {
      variables = try outputs[node].begin()
    } catch {
      return fail(.notStarted(reason: "cannot create a file in \(logDirectory): \(error)"), node)
    }
    let (variable, value) = RunVariable.entry(for: hasDisk ? directory : nil)
    let ofRun: [String: String] = [
      RunVariable.workload: run.options.workload, variable: value, RunVariable.sync: "0",
    ]
    // Those of the shell would contradict the run's.
    let inherited: [String: String?] = [RunVariable.noDisk: nil, RunVariable.dataDirectory: nil]
    for further in [givenVariables, ofRun, inherited] { variables.merge(further) { first, _ in first } }
    let directories: [String?] = [directory, outputs[node].directory]
    var start = Start(
      node: name, program: program, variables: variables, directories: directories.compactMap(\.self))
    wrap?(&start)
    do throws(Errno) {
      nodes[node] = try NodeProcess(
        start.program, host: hosts?.host(of: node), variables: start.variables, logPath: logPath(name),
        on: loop,
        onLogLine: outputs[node].logsThroughPipe ? { [weak self] in self?.take(logLine: $0, of: node) } : nil,
        handler: { [weak self] in self?.handle($0, from: node) })
    } catch {
      fail(.notStarted(reason: error.explanation(ofStarting: program.path)), node)
    }
  }

  /// Returns an absolute path, because nodes run in another directory.
  private func makeDirectory(of name: String) throws(Errno) -> String? {
    guard let dataDirectory else { return nil }
    try FileSystem.makeDirectories("\(dataDirectory)/\(name)")
    return try FileSystem.realPath("\(dataDirectory)/\(name)")
  }

  private func handle(_ event: NodeProcess.Event, from node: Int) {
    switch event {
    case .line(let line) where EventLine.isEvent(line): outputs[node].take(event: line)
    case .line(let line): run.receive(line, from: node, at: loop.now)
    case .overlong(let length):
      fail(.overlongLine(length: length, limit: NodeProcess.maximumLineLength), node)
    case .closed where run.isTerminating(node): break
    case .ended(let exit) where run.isTerminating(node) && !exit.isCrash:
      if let text = exit.warningAfterSIGTERM(to: run.options.nodes[node]) {
        run.warnOnce(.warning(.uncleanShutdown, text, about: run.options.nodes[node]))
      }
      kill(node)
      outputs[node].read()
      run.noteTermination(of: node, at: loop.now)
    case .closed(let stream): fail(.closed(stream: stream.rawValue), node)
    case .notStarted(let reason): fail(.notStarted(reason: reason), node)
    case .ended(.code(0)): fail(.ended, node)
    case .ended(let exit):
      let cause = RunFailure.Cause.crashed(status: exit.explanation)
      switch exit {
      case .code(let code): fail(cause, node, by: .exit(code: Int(code)))
      case .signal(let signal): fail(cause, node, by: .signal(Int(signal.rawValue)))
      case .unknown: fail(cause, node)
      }
    }
    settleAtEndOfTurn()
  }

  private func fail(_ cause: RunFailure.Cause, _ node: Int, by termination: RunFailure.Termination? = nil) {
    if !run.isFinished { run.move(to: loop.now) }
    run.fail(RunFailure(cause, node: run.options.nodes[node], termination: termination))
  }

  /// The interval between checks of what the nodes take and have written. The fastest disk takes a few hundred MB in it.
  private static let checkInterval = Duration.milliseconds(100)

  /// Ends the run if a node exceeds a limit that no event shows, of memory or of an unfinished line. Shortens the logs,
  /// which nodes write straight to their files.
  private func checkResources() {
    for (node, process) in nodes.enumerated() {
      let bytes = process?.processID.map(System.residentMemory) ?? 0
      guard bytes > run.limits.nodeMemory else { continue }
      fail(.memory(bytes: bytes, limit: run.limits.nodeMemory), node)
      return settleAtEndOfTurn()
    }
    let limit = NodeProcess.maximumLineLength
    for (node, process) in nodes.enumerated() {
      guard let length = process?.unfinishedCount, length > limit else { continue }
      fail(.overlongLine(length: length, limit: limit), node)
      return settleAtEndOfTurn()
    }
    for node in logs.indices {
      outputs[node].read()
      guard let size = logs[node].shorten(to: run.limits.logFiles / logs.count) else { continue }
      // The file system cannot give up a part of a file.
      fail(.log(bytes: size, limit: run.limits.logFiles), node)
      return settleAtEndOfTurn()
    }
  }

  private func take(logLine line: UnsafeRawBufferPointer, of node: Int) {
    outputs[node].take(logLine: line)
    onLogLine?(run.options.nodes[node], line)
    // The line may have triggered a fault.
    if !run.isFinished { settleAtEndOfTurn() }
  }

  private func logPath(_ node: String) -> String { "\(logDirectory)/\(node).log" }

  private func unfinishedLine(of name: String) -> [UInt8] {
    run.options.nodes.firstIndex(of: name).flatMap { nodes[$0] }?.unfinishedLine ?? []
  }
}

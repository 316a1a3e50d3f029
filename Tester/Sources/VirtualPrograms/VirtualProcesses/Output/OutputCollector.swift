import EddyHistory
import EddyNetwork
import EddyRun
import EddySimulatedRuns
import EddyTiming
import EddyVirtualKernel
import EddyWire

/// Reads what a node's programs write to their standard streams and to the SDK's file, and reports it line by line.
///
/// Pipes are also drained while a thread runs, at instants of real time. In a self-driven test, lines of several streams end
/// up in one log. To keep their order reproducible, they are reported only at the end of a turn, stream by stream.
final class OutputCollector {
  unowned var node: (any NodeLifecycle)!
  private var testsOfMain = TestOutcomeReader()
  private let number: Int
  private let setup: NodeSetup
  private let scheduler: Scheduler
  private let table: ProcessTable
  private let report: (NodeEvent) -> Void
  /// Nil if the node has no private directory for the file.
  private(set) var eventFile: EventFile?
  /// The pipes of the main program. Nil while the node is down.
  var streams: NodeStreams?
  /// Called before the node's messages are reported.
  var willReportMessages: () -> Void = {}

  /// What the last test command of `eddy crash` that has ended had printed.
  var lastCommandOutput: [UInt8] = []

  /// The number of log lines that were reported since the main program started.
  private(set) var lineCount: Int = 0
  private var unreported = UnreportedLines()
  /// The number of messages, and of bytes of log, at the current instant. Both are limited.
  private var messageCount = 0
  private var logLength = 0
  /// What has been logged, and not yet charged to a thread.
  private var uncharged: (lines: Int, bytes: Int) = (0, 0)

  init(
    node number: Int, _ setup: NodeSetup, _ scheduler: Scheduler, _ table: ProcessTable,
    _ eventFile: EventFile?,
    report: @escaping (NodeEvent) -> Void
  ) {
    self.number = number
    self.setup = setup
    self.scheduler = scheduler
    self.table = table
    self.report = report
    attach(eventFile)
  }

  func attach(_ eventFile: EventFile?) {
    self.eventFile = eventFile
    eventFile?.processes = { [table] in table.processes.map(\.id) }
    eventFile?.lostLines = { [report] in report(NodeEvent(.lostLines, $0)) }
  }

  /// Whether a part of the log at this instant is left out.
  var isLoggingTooMuch: Bool { logLength > setup.limits.logsInMemory / 4 }

  func beginInstant() {
    messageCount = 0
    logLength = 0
  }

  /// Closes the streams after all processes were killed.
  func reset() {
    streams = nil
    (lineCount, uncharged) = (0, (0, 0))
    unreported = UnreportedLines()
    eventFile?.forgetUnfinishedLines()
  }

  /// Reads the node's new output. Returns whether there was any.
  ///
  /// - Parameter isLast: Whether a line without a newline counts too.
  @discardableResult
  func drain(isLast: Bool = false) -> Bool {
    guard let streams else { return false }
    let session = currentSession
    let hasSessionOutput = session.map { drain($0, isLast: false) } ?? false
    let limit = setup.limits.messagesPerInstant
    var overlong: RunFailure.Cause?
    let hasOutput = streams.drain(
      line: { line in
        guard isMessage(line) else { return log(line, from: .output) }
        guard overlong == nil else { return }
        messageCount += 1
        // The run fails when it gets the first message above the limit.
        if messageCount <= limit + 1 { unreported.messages.add(line) }
      },
      overlong: { overlong = overlong ?? .overlongLine(length: $0, limit: NodeStreams.maximumLineLength) },
      overlongLog: { unreported.errors.log.add(NodeStreams.note(onLineOf: $0)) },
      logLine: { log($0, from: .errors) })
    if isLast { streams.finish(line: { log($0, from: .output) }, logLine: { log($0, from: .errors) }) }
    guard node.mayRun else {
      unreported = UnreportedLines()
      return hasOutput
    }
    if setup.stdout == .messages || messageCount > limit || overlong != nil { reportLines(of: session) }
    if let overlong { node.fail(overlong, exit: nil) }
    if messageCount > limit { node.halt() }
    return hasOutput || hasSessionOutput
  }

  /// Reports everything that the last thread has written. The thread must not be running.
  ///
  /// - Parameter hasExited: Whether the thread's process has exited.
  func finishTurn(hasExited: Bool = false) {
    let process = scheduler.current?.process
    drain(isLast: hasExited && setup.stdout != .messages && process === table.main)
    streams?.takeUnfinishedEvents(line: { log($0, from: .output) }, logLine: { log($0, from: .errors) })
    if node.mayRun || setup.stdout != .messages { reportLines(of: currentSession) }
    scheduler.current?.logBudget.charge(lines: uncharged.lines, bytes: uncharged.bytes, at: scheduler.now)
    uncharged = (0, 0)
    guard let eventFile, let process else { return }
    report(events: eventFile.take(from: process.id, hasEnded: hasExited), of: currentSession)
    for name in hasExited ? eventFile.takeMisplacedFiles() : [] {
      let reason: String =
        "Eddy reads only sdk.jsonl in $ANTITHESIS_OUTPUT_DIR, so write to that file instead of \(name)"
      report(NodeEvent(.lostLines, reason))
    }
  }

  /// Reports the last output and the exit of a test command or a health check.
  func finish(_ session: ExecSession, _ ending: CommandRun.Ending) {
    drain(session, isLast: true)
    reportLines(of: session)
    session.process = nil
    if session.purpose.isUnderTest { lastCommandOutput = session.wholeOutput }
    let tests: TestOutcome = session.tests.outcome
    if tests != TestOutcome() {
      report(NodeEvent(.ranTests(session.purpose), bytes: IPCMessage(tests).bytes))
    }
    let quoted: CommandRun.Ending =
      ending == .exited(code: 0) && tests.failure != nil ? .exited(code: 1) : ending
    reportExit(of: session.purpose, ending, output: session.excerpt.lines(after: quoted, at: scheduler.now))
  }

  /// - Parameter session: Nil for the main program, whose output the run reads from the log.
  func noteExit(of test: TestProcess, code: Int?, in session: ExecSession?) {
    if let session { return session.tests.noteExit(of: test, code: code) }
    let earlier: TestOutcome = testsOfMain.outcome
    testsOfMain.noteExit(of: test, code: code)
    guard testsOfMain.outcome != earlier else { return }
    report(NodeEvent(.ranTests(nil), bytes: IPCMessage(testsOfMain.outcome).bytes))
  }

  /// - Parameter purpose: Nil for the node's main program.
  func reportExit(of purpose: SideProgram.Purpose?, _ ending: CommandRun.Ending, output: [String] = []) {
    let isExec = if case .exec = purpose { true } else { false }
    guard setup.onExit == .report || isExec else { return }
    if purpose == nil { testsOfMain = TestOutcomeReader() }
    report(NodeEvent(.ended(purpose), bytes: IPCMessage(ending, output: output).bytes))
  }

  /// What the running test command of `eddy crash` has printed so far.
  var commandOutput: [UInt8] { currentSession?.wholeOutput ?? [] }

  private var currentSession: ExecSession? {
    table.sessions.isEmpty ? nil : scheduler.current.flatMap { table.sessions[$0.process.id] }
  }

  @discardableResult
  private func drain(_ session: ExecSession, isLast: Bool) -> Bool {
    session.drain(isLast: isLast, at: scheduler.now) { line in
      if session.label != nil || EventLine.isEvent(line) || LoggedFailures.hasFailedAssertion(line) {
        log(line, after: session.label, from: .session)
      }
    }
  }

  /// Whether a line of standard output is meant for the network.
  private func isMessage(_ line: UnsafeRawBufferPointer) -> Bool {
    switch setup.stdout {
    case .messages: !EventLine.isEvent(line)
    case .mixed: line.first == UInt8(ascii: "{") && (try? Message(tolerating: line)) != nil
    case .log: false
    }
  }

  private func log(
    _ line: UnsafeRawBufferPointer, after label: String? = nil, from stream: UnreportedLines.Stream
  ) {
    if EventLine.isEvent(line) { return unreported[stream].events.add(line) }
    let wasTooMuch = isLoggingTooMuch
    logLength += line.count
    uncharged = (uncharged.lines + 1, uncharged.bytes + line.count)
    if !isLoggingTooMuch {
      unreported[stream].log.add(line, after: label)
    } else if !wasTooMuch {
      unreported[stream].log.add(LogLine.overflowNote)
    }
  }

  private func reportLines(of session: ExecSession?) {
    guard !unreported.isEmpty else { return }
    let lines = unreported
    unreported = UnreportedLines()
    // The order between two pipes is unknown, but an error usually ends the output that leads to it.
    for stream in [lines.session, lines.output, lines.errors] {
      if !stream.log.bytes.isEmpty { report(NodeEvent(.logged, bytes: stream.log.bytes)) }
      lineCount += stream.log.count
      report(events: stream.events.bytes, of: session)
    }
    guard !lines.messages.bytes.isEmpty else { return }
    willReportMessages()
    reportRecentCalls()
    report(NodeEvent(.printed, bytes: lines.messages.bytes))
  }

  private func report(events: [UInt8], of session: ExecSession?) {
    guard !events.isEmpty else { return }
    let thread = scheduler.current
    var writer = EventWriter(
      node: number, process: Int(thread?.process.innerID ?? 0), thread: Int(thread?.id ?? 0))
    if case .command(let index) = session?.purpose { writer.command = index }
    reportRecentCalls()
    report(NodeEvent(.wrote(writer), bytes: events))
  }

  private func reportRecentCalls() {
    for call in setup.recordsCalls ? scheduler.current?.recentCalls.list ?? [] : [] {
      report(NodeEvent(.called(call)))
    }
  }
}

// MARK: - Crashes

extension OutputCollector {
  /// What a node's programs had logged at some point.
  struct Position {
    let lineCount: Int
    fileprivate let unreported: [PrintedLines]
  }

  /// It reports no line early, which would change the order of the log.
  func position() -> Position {
    drain()
    return Position(
      lineCount: lineCount,
      unreported: [unreported.session.log, unreported.output.log, unreported.errors.log])
  }

  /// - Parameter session: Nil for the main program.
  func report(childSignal: String, of session: ExecSession?) {
    report(NodeEvent(.childCrashed(session?.purpose), childSignal))
  }

  /// - Parameter session: Nil for the main program.
  func report(_ signal: FatalSignal, of session: ExecSession?) {
    report(NodeEvent(.crashed(session?.purpose), bytes: bytes(of: signal, in: session)))
  }

  func reportFailedChild() { if setup.services != nil { report(NodeEvent(.childFailed)) } }

  /// Reports the crash of a descendant of the main program.
  func report(workerSignal: Int32, _ crash: FatalSignal?) {
    report(NodeEvent(.workerCrashed(signal: workerSignal), bytes: crash.map { bytes(of: $0, in: nil) } ?? []))
  }

  private func bytes(of signal: FatalSignal, in session: ExecSession?) -> [UInt8] {
    let late: [String] = signal.log.unreported.flatMap { $0.bytes.split(separator: UInt8(ascii: "\n")) }.map {
      String(decoding: $0, as: UTF8.self).withoutColors
    }
    let before: Int = signal.log.lineCount - (session?.firstLine ?? 0)
    let crash = CrashReport(
      site: signal.site, age: scheduler.now - signal.time, label: session?.label ?? "",
      lineCounts: (before, lineCount - signal.log.lineCount), lateLines: late)
    return IPCMessage(crash).bytes
  }
}

/// The lines that have been read from a node's streams, and not yet reported.
struct UnreportedLines {
  enum Stream { case session, errors, output }

  struct Lines {
    var log = PrintedLines()
    var events = PrintedLines()

    var isEmpty: Bool { log.bytes.isEmpty && events.bytes.isEmpty }
  }

  var messages = PrintedLines()
  var session = Lines()
  var errors = Lines()
  var output = Lines()

  var isEmpty: Bool { messages.bytes.isEmpty && session.isEmpty && errors.isEmpty && output.isEmpty }

  subscript(stream: Stream) -> Lines {
    get { stream == .session ? session : stream == .errors ? errors : output }
    _modify {
      switch stream {
      case .session: yield &session
      case .errors: yield &errors
      case .output: yield &output
      }
    }
  }
}

import ArgumentParser
import EddyCheckers
import EddyEngine
import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyReport
import EddyRun
import EddyRunner
import EddyStore
import EddyTiming
import EddyVirtualProcesses
import EddyWire

/// Replays a stored simulation to a time, and looks into a node there.
struct DebugCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "debug",
    abstract: "Replay a run to any time, and open a shell or print stacks there.",
    discussion: """
      Eddy stops all programs at the time of --at, and opens a shell in the files and namespaces of a node or \
      service. The shell has the real clock, and no access to the simulated network. To talk to a running server, \
      use 'eddy replay --exec'. Debugging never changes the stored run.

      The exit code is that of the shell or the command.

        eddy debug --at failure
        eddy debug --at 3.2 --node db -- ls -l /data
        eddy debug --at failure --stacks
        eddy debug --at 3.2 --node db --core db.core
      """)

  @OptionGroup var flags: ReplayFlags

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      """
      The time at which to stop, in seconds as 'eddy logs' prints them. 'failure' stops just before the first failure.
      """, valueName: "time"))
  var at = "failure"

  @Option(
    name: [.long, .customLong("service")],
    help: ArgumentHelp(
      "The node or service to look into. (default: where the failure occurs)", valueName: "name"))
  var node: String?

  @Flag(help: "Print the stack traces of all threads. --stacks needs gdb, or py-spy for Python.")
  var stacks = false

  @Option(help: ArgumentHelp("Write a core file for gdb.", valueName: "file"), transform: FlagValue.path)
  var core: String?

  @Option(
    help: ArgumentHelp(
      """
      The process for --stacks or --core, by its name or its PID in the node. By default, --stacks covers all \
      processes, and --core takes the process that fails, or else the first process that is not a shell.
      """, valueName: "name-or-pid"))
  var process: String?

  @Argument(parsing: .postTerminator, help: "A command to run instead of the shell.")
  var command: [String] = []

  private var isAtFailure: Bool { at.lowercased() == "failure" }

  func validate() throws {
    if !isAtFailure, (try? RunTime(at)) == nil {
      throw ValidationError("--at must be a time, such as 1.5 or 1500ms, or 'failure'")
    }
    if process != nil, !stacks, core == nil { throw ValidationError("--process requires --stacks or --core") }
  }

  func run() throws {
    let replay = try flags.load()
    guard replay.stored.options["program"] != nil else {
      throw FileProblem(
        "the built-in nodes are not processes, so they have no shell. To see their state, move the time slider in "
          + "the run's HTML report")
    }
    let breakpoints = try breakpoints(of: replay)
    let console = Console()
    // A trial run waits for a report of the setup, and an interrupted one may never end.
    let extra: [String] = replay.inputs?.interrupted == .trial ? ["--awaits-setup", "true"] : []
    let test: PreparedTest
    do {
      test = try Preparation(flags.request(for: replay, adding: extra, console), console).run()
    } catch let fault as NothingToTest {
      throw ExitCode(fault.conclude(console).verdict)
    }
    let differences = replay.differences(in: test.target, nil)
    for line in differences.inputs { console.print(line) }
    var unsaid: [String]? = differences.host
    let didDiverge: () -> Void = { for line in unsaid.take() ?? [] { console.print(line) } }
    let plan = try test.firstPlan()
    for stored in breakpoints {
      let breakpoint = try Self.renumbered(
        stored, from: replay.stored.recording.nodes, to: plan.options.nodes)
      guard let result = try run(plan, to: breakpoint, test, replay, console, didDiverge: didDiverge) else {
        continue
      }
      if let problem = result.problem { throw FileProblem(problem) }
      if result.exitCode != 0 { throw ExitCode(result.exitCode) }
      return
    }
    throw FileProblem("the replay ended before that time, so it does not match the stored run")
  }

  /// The Compose file may have other services by now.
  private static func renumbered(_ breakpoint: Breakpoint, from stored: [String], to nodes: [String]) throws
    -> Breakpoint
  {
    func number(_ node: Int) throws -> Int {
      guard let number = nodes.firstIndex(of: stored[node]) else {
        throw FileProblem("the project no longer has the service \(stored[node])")
      }
      return number
    }
    var breakpoint = breakpoint
    breakpoint.inspection.node = try number(breakpoint.inspection.node)
    switch breakpoint.trigger {
    case .time: break
    case .exit(let node, let signal, let killsChild):
      breakpoint.trigger = .exit(node: try number(node), signal: signal, killsChild: killsChild)
    case .assertion(let node, let id): breakpoint.trigger = .assertion(node: try number(node), id: id)
    }
    return breakpoint
  }

  private func run(
    _ plan: SimulationPlan, to breakpoint: Breakpoint, _ test: PreparedTest, _ replay: Replay,
    _ console: Console,
    didDiverge: @escaping () -> Void
  ) throws
    -> DebugSession.Result?
  {
    let (origin, nodes) = (try Self.origin(of: replay.stored), plan.options.nodes)
    let debugSession = DebugSession(breakpoint)
    debugSession.willStop = { log in
      if let (time, lines) = replay.firstDifference(in: log, of: nodes, origin: origin, isWhole: false) {
        console.print(
          .warning(.logDiffers, "from \(time.seconds) on, the replay's log differs from the stored log."))
        for line in lines { console.print(line) }
        didDiverge()
      }
      guard !flags.quiet else { return }
      let place = isAtFailure && replay.stored.failurePoint != nil ? ", just before the failure" : ""
      console.print(
        "Stopping in \(nodes[breakpoint.inspection.node]) at \(breakpoint.inspection.timeLabel)\(place).")
    }
    var settings = RunSettings()
    settings.debugSession = debugSession
    if !flags.quiet { settings.progress = console.print }
    try test.inspect(plan, settings)
    if debugSession.result == nil { didDiverge() }
    if debugSession.result == nil, breakpoint.trigger != .time {
      console.print(
        .note(
          .stepNotCaught, "Eddy could not catch the failing step, and replays again to the moment before it.")
      )
    }
    return debugSession.result
  }
}

// MARK: - Where to stop

extension DebugCommand {
  private static let lastLineLimit: Int = 30

  /// Time 0 of the test, on the clock of the run.
  private static func origin(of stored: StoredRun) throws(FileProblem) -> Instant {
    guard let nanoseconds = stored.options["origin"]?.integer, (0..<1 << 60).contains(nanoseconds) else {
      throw FileProblem("the run's options.json has no valid field \"origin\"")
    }
    return Instant(nanoseconds: nanoseconds)
  }

  /// The breakpoints to try in turn. The last one is always hit, if the replay lasts long enough.
  private func breakpoints(of replay: Replay) throws -> [Breakpoint] {
    let stored = replay.stored
    let origin = try Self.origin(of: stored)
    let failure = stored.failurePoint
    let isInterrupted: Bool = replay.inputs?.interrupted != nil
    if isAtFailure, failure == nil, !isInterrupted {
      throw FileProblem("the run has no failure with a known time. Pass a time to --at, such as --at 1.5")
    }
    var inspection = try inspection(in: stored, defaultNode: isAtFailure ? failure?.node : nil)
    inspection.storedRun = replay.path
    if let core, inspection.corePath?.hasPrefix(replay.path + "/") == true {
      throw FileProblem("--core: \(core) is inside the stored run. Choose another path")
    }
    guard isAtFailure else {
      let time = try RunTime(at).range
      let (start, end) = (
        Instant(nanoseconds: -origin.nanoseconds), replay.inputs.map { Instant(nanoseconds: $0.end) }
      )
      guard time.upperBound >= start, time.lowerBound <= end ?? time.lowerBound else {
        throw FileProblem(
          "--at: the run lasts from \(start.seconds) to \(end?.seconds ?? "its end"), so it has no time \(at)"
        )
      }
      inspection.timeLabel = time.lowerBound.seconds
      return [Breakpoint(at: origin + (time.upperBound - .zero), on: .time, inspection)]
    }
    guard let failure else {
      let end = Instant(nanoseconds: min(max(replay.inputs?.end ?? 0, 0), 1 << 60))
      inspection.timeLabel = end.seconds
      return [Breakpoint(at: origin + (end - .zero), on: .time, inspection)]
    }
    inspection.timeLabel = failure.time.seconds
    inspection.lastLines = stored.recording.marks
      .filter { $0.node == inspection.node && $0.time <= failure.time }.suffix(Self.lastLineLimit).map(\.text)
    let time = origin + (failure.time - .zero)
    let before = Breakpoint(at: max(.zero, time - .nanoseconds(1)), on: .time, inspection)
    switch (failure.kind, failure.node) {
    case (.exit(let code, let signal), let node?):
      return [Breakpoint(at: time, on: Self.exit(of: node, code: code, signal: signal), inspection), before]
    case (.assertion(let id), let node?):
      return [Breakpoint(at: time, on: .assertion(node: node, id: id), inspection), before]
    default: return [before]
    }
  }

  private static func exit(of node: Int, code: Int?, signal: Int?) -> Breakpoint.Trigger {
    guard let code else {
      return .exit(node: node, signal: signal.flatMap { Int32(exactly: $0) }, killsChild: false)
    }
    // A shell adds 128 to the signal that killed its child.
    return .exit(node: node, signal: code > 128 ? Int32(exactly: code - 128) : nil, killsChild: true)
  }

  private func inspection(in stored: StoredRun, defaultNode: Int?) throws -> Inspection {
    let nodes = stored.recording.nodes
    guard
      let index = try node.map({ try stored.node(named: $0, flag: "--node") })
        ?? (nodes.count == 1 ? 0 : defaultNode)
    else {
      throw FileProblem(
        "specify the \(stored.recording.nodeNoun) with --node: \(nodes.enumerated(limit: 30, conjunction: "or"))"
      )
    }
    var inspection = Inspection(node: index)
    inspection.printsStacks = stacks
    inspection.process = process
    inspection.corePath = try core.map(Self.corePath)
    inspection.command = command.isEmpty && (stacks || core != nil) ? nil : command
    return inspection
  }

  /// The absolute path of a core file, which may replace only another core file.
  private static func corePath(_ path: String) throws -> String {
    guard let directory = Paths.real(Paths.folder(of: Paths.join(try FileSystem.workingDirectory(), path))),
      let name = path.pathNames.last
    else { throw FileProblem("--core: the directory of \(path) does not exist") }
    if let status = FileSystem.info(of: path, followsLink: false) {
      // The magic number of ELF, and the type ET_CORE.
      var header = [UInt8](repeating: 0, count: 18)
      if status.isRegular {
        _ = try? header.withUnsafeMutableBytes { try FileSystem.open(path, for: .read).read(into: $0) }
      }
      guard status.isRegular, status.size == 0 || header.starts(with: [0x7F] + "ELF".utf8) && header[16] == 4
      else {
        throw FileProblem("--core: \(path) exists and is not a core file. Choose another path")
      }
    }
    return Paths.join(directory, name)
  }
}

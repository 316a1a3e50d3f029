import ArgumentParser
import EddyCheckers
import EddyComposeFiles
import EddyEventLoop
import EddyHistory
import EddyNode
import EddyProcess
import EddyProcessCluster
import EddyRegistry
import EddyRun
import EddyRunner
import EddySimulatedRuns
import EddyStore
import EddySweeps
import EddyTiming

struct TestCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "test",
    abstract: "Run a Maelstrom workload against a cluster of processes in real time.",
    discussion: """
      Each node is a process that speaks the Maelstrom protocol on its standard input and output. \
      The exit code is 0 for Valid, 1 for Invalid, 2 for Unknown, 254 for a usage error, and 255 if the run was aborted.

      Every flag of 'maelstrom test' is accepted. --leave-db-running, --logging-json and the SSH flags are ignored.

        eddy test -w broadcast --time-limit 5
        eddy test -w echo --bin ./node --node-count 1 --time-limit 10
        eddy test -w broadcast --bin ./node --nemesis partition -- --node-flag
      """)

  @Option(
    name: .customLong("bin"),
    help: ArgumentHelp(
      """
      The program that each node runs. To mix programs, name the nodes: '--bin n0,n1=./mine --bin \
      n2=./theirs'. (default: eddy-node)
      """, valueName: "path"))
  var bins: [String] = []

  @OptionGroup var flags: RunFlags

  @OptionGroup var logs: LogFlags

  // These flags do nothing, so the help does not list them.
  @OptionGroup(visibility: .hidden) var ignored: IgnoredFlags

  @Option(
    help: ArgumentHelp(
      "The results directory, in which each run gets a subdirectory. (default: store)", valueName: "directory"
    ),
    transform: FlagValue.path)
  var store: String = ResultsDirectory.standard

  @Flag(
    help: """
      Give each node its own host name and IP address, for servers that use sockets. Traffic between the \
      servers passes through Eddy, which adds latency and network partitions. See \
      docs/guides/server-adapter.md.
      """)
  var hosts = false

  @Option(
    help: ArgumentHelp(
      "Set an environment variable for the program, which also inherits yours. Can be repeated.",
      valueName: "name=value"))
  var env: [String] = []

  @Flag(help: ArgumentHelp(PlanOption.noDisk.help)) var noDisk = false

  @OptionGroup var repetition: RepetitionFlags

  @OptionGroup var reports: ReportFlags

  @Argument(
    help: """
      Arguments for the program. Put -- before arguments that begin with a dash. {dir} stands for the node's \
      data directory, which survives a restart.
      """)
  var arguments: [String] = []

  func validate() throws {
    let plan = try flags.plan()
    try RunFlags.check(plan)
    if plan.options.hasFaultsAtCalls {
      throw ValidationError("stalls and faults at system calls require virtual time. Use 'eddy simulate'.")
    }
    if let fault = (Fault.all(with: .replacesContainer) + [.dns]).first(where: plan.options.has) {
      throw ValidationError("the fault \(fault) requires a Compose file. Use 'eddy simulate'.")
    }
    if let fault = Fault.all(with: .needsTCP).first(where: plan.options.has) {
      throw ValidationError("the fault \(fault) requires simulated TCP. Use 'eddy simulate'.")
    }
    if let fault = Fault.all(with: .needsSimulation).first(where: plan.options.has) {
      throw ValidationError(
        "\(fault) is not supported in real time, where the kernel keeps everything that a killed node has written. "
          + "Use 'eddy simulate', or use the fault kill.")
    }
    if bins.isEmpty, let path = arguments.first, ComposeFile.isYAML(path) {
      throw ValidationError("a Compose file runs only in virtual time. Use: eddy simulate \(path)")
    }
    if !bins.isEmpty { try flags.checkForPrograms() }
    // The parser names unknown flags after this. Until then their values count as flags of the built-in nodes.
    if !bins.isEmpty, let problem = try findProgram().problem(for: plan.options.nodes) {
      throw ValidationError("--bin: \(problem)")
    }
    try ProgramFlags.checkEnvironment(env)
  }

  func run() throws {
    let program = try findProgram()
    let console = Console()
    var options = try flags.plan().options
    if let fault = Fault.all(with: .erasesDisk).first(where: options.has), !program.needsDirectory,
      try noDisk || ownPromise(options)?.isDurable == false
    {
      throw ValidationError(
        "\(fault) would lose no more data than kill: there is no data directory. Use kill instead")
    }
    let nodes = bins.isEmpty ? "eddy-node" : bins.enumerated(limit: 4)
    let origin: String =
      flags.workload == nil && ThisProgram.workloads.isEmpty ? " (the default workload)" : ""
    console.print("Testing \(nodes) with the workload \(options.workload)\(origin).")
    if let remark = ignored.remark { console.print(remark) }
    if let variable = options.initTimeoutVariable {
      try System.setVariable(variable.name, to: variable.value)
    }
    if flags.consistencyModels == nil, let models = try ownPromise(options)?.models {
      options.consistencyModels = models
    }
    // 32 bits, so that the seed is short to type.
    if flags.seed == nil { options.seed = try System.entropy() >> 32 }
    try reports.prepare()
    for _ in 0..<repetition.testCount {
      let exitCode = try run(program, options, on: console)
      options.seed &+= 1
      guard exitCode == .success else { throw exitCode }
    }
  }

  private func run(_ program: Program, _ options: TestOptions, on console: Console) throws -> ExitCode {
    console.report(ReplayLabel.seed.line("\(options.seed)"))
    guard let workload = WorkloadRegistry.workload(options) else {
      throw ValidationError("there is no workload \(options.workload)")
    }
    let directory = try RunDirectory(store: store, workload: options.workload, time: System.wallClockNow)
    var facts: JSONObject = [
      "bin": .string(program.path), "arguments": .array(program.arguments.map { .string($0) }),
    ]
    if !program.others.isEmpty {
      facts["bins"] = .object(
        JSONObject(program.others.sorted { $0.key < $1.key }.map { ($0.key, .string($0.value.path)) }))
    }
    try directory.write(options, with: facts)
    let run = TestRun(options, workload: workload)
    run.evidence.warnings = try warnings(on: options)
    let words = replayArguments(seed: options.seed)
    let (messages, history) = (directory.makeMessageWriter(), directory.makeHistoryWriter())
    let command = ReplayCommandLine(ThisProgram.challenge ?? words)
    var conclusion = RunConclusion(
      run: run, checker: workload.checker, directory: .success(directory),
      output: RunOutput(console, store: store, logs: logs), store: store, facts: facts, command: command,
      notes: try notes(on: options), isCheckedForDefault: !bins.isEmpty && flags.consistencyModels == nil,
      writesEDN: flags.edn, records: .streamed(messages), history: history)
    conclusion.didExplain = { (found: RunConclusion.Explanation) in
      let abort = RunVerdict.Abort(
        FailureSignature(name: run.failure?.cause.kind ?? "interrupted"), reason: found.reason, node: nil)
      reports.write(
        RunVerdict(found.results, found.results == nil ? .aborted(abort) : .complete), causes: found.causes,
        warnings: found.results?.warnings ?? [], notes: found.notes, seed: options.seed, command: command,
        console)
    }
    defer {
      if run.hasFailedAtStart { logs.pass(.notStarted) }
      if logs.batch { console.send(.stored(directory: directory.path, command: command.line)) }
    }
    let session = try TestSession(
      run, program: program, directory: directory, messages: messages, history: history, console: console,
      flags: logs, givesHosts: hosts, variables: variables)
    switch try logs.timing({ try session.run() }) {
    case .finished: return conclusion.conclude(.finished)
    case .failed(let report): return conclusion.conclude(.aborted(reason: report.description))
    case .interrupted(let signal): return conclusion.conclude(.interrupted(signal))
    }
  }

  /// The environment variables that the flags give the nodes.
  private var variables: [String: String] {
    var variables: [String: String] = noDisk ? [RunVariable.noDisk: "1"] : [:]
    for entry in env {
      let parts = entry.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      if parts.count == 2 { variables[String(parts[0])] = String(parts[1]) }
    }
    return variables
  }

  /// The command line with the run's seed. If a flag is given twice, the last one counts.
  private func replayArguments(seed: UInt64) -> [String] {
    var words: [String] = ThisProgram.arguments.without(ReportFlags.names, switches: ["--batch"])
    if flags.seed?.text != String(seed) {
      words.insert(contentsOf: ["--seed", "\(seed)"], at: words.firstIndex(of: "--") ?? words.endIndex)
    }
    if repetition.testCount > 1 {
      words.insert(contentsOf: ["--test-count", "1"], at: words.firstIndex(of: "--") ?? words.endIndex)
    }
    return words
  }

  /// What the built-in nodes guarantee; nil if other programs run.
  private func ownPromise(_ options: TestOptions) throws -> NodePromise? {
    guard bins.isEmpty else { return nil }
    guard ThisProgram.workloads.isEmpty, flags.workload != nil else {
      throw ValidationError(
        "nothing to test: give your program with --bin"
          + (ThisProgram.workloads.isEmpty ? ", or select a workload of eddy-node with -w" : ""))
    }
    do { return try HandlerRegistry.flags(options.workload, arguments: arguments)?.promise } catch {
      throw ValidationError(
        "invalid node flags: \(error)\nTo pass a daemon flag such as --data-dir, use --bin eddy-node -- \(options.workload)."
      )
    }
  }

  /// Notes on what the run demands beyond the guarantees of the built-in nodes.
  private func notes(on options: TestOptions) throws -> [Diagnostic] {
    try ownPromise(options)?.notes(
      on: SimulationPlan(options), areModelsGiven: flags.consistencyModels != nil) ?? []
  }

  /// A warning for each given flag that has no effect.
  private func warnings(on options: TestOptions) throws -> [Diagnostic] {
    let texts = try flags.texts()
    return PlanOption.warnings(
      on: PlanOption.all.filter { texts[$0.name] != nil }, in: SimulationPlan(options))
  }

  /// `eddy-node`, beside this program or else on `PATH`.
  private func ownProgram() throws -> Program {
    let plan = try flags.plan()
    // It rejects a command without a workload, and flags that the nodes do not have.
    _ = try ownPromise(plan.options)
    let words =
      [plan.options.workload] + arguments
      + (plan.options.maximumLineLength.map { ["--max-line", "\($0)"] } ?? [])
    let folder = try FileSystem.realPath("/proc/self/exe").split(separator: "/").dropLast().joined(
      separator: "/")
    for path in ["/\(folder)/eddy-node", "eddy-node"] {
      if let program = try? Program(path: path, arguments: words) { return program }
    }
    throw FileProblem(
      "cannot find eddy-node in /\(folder) or on PATH. Build it with 'make build', or give a program with --bin."
    )
  }

  private func findProgram() throws -> Program {
    if bins.isEmpty { return try ownProgram() }
    do {
      return try Program(ofNodes: bins, arguments: arguments)
    } catch {
      throw ValidationError("--bin: \(error)")
    }
  }
}

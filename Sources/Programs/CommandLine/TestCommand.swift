import ArgumentParser
import EddyCheckers
import EddyEventLoop
import EddyHistory
import EddyNode
import EddyProcess
import EddyProcessCluster
import EddyRegistry
import EddyRun
import EddyRunner
import EddySimulation
import EddyStore
import EddyTiming

struct TestCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "test",
    abstract: "Runs any program as a cluster of nodes and checks its behaviour.",
    discussion: """
      Each node is a process that speaks Maelstrom's protocol on its standard input and output. \
      The exit code is 0 if the run is valid, 1 if it is invalid, 2 if too little happened to judge it, \
      254 for bad arguments, 255 if the run could not be carried out.

      Every flag of 'maelstrom test' is accepted. --leave-db-running, --logging-json and the flags for SSH do nothing.

        eddy test -w broadcast --time-limit 5
        eddy test -w echo --bin ./node --node-count 1 --time-limit 10
        eddy test -w broadcast --bin ./node --nemesis partition -- --node-flag
      """)

  @Option(
    name: .customLong("bin"),
    help: ArgumentHelp(
      """
      The program that each node runs. Default: eddy-node. Names of nodes may stand before it, and the flag be given \
      again for others: --bin n0,n1=./mine --bin n2=./theirs.
      """, valueName: "path"))
  var bins: [String] = []

  @OptionGroup var flags: RunFlags

  @OptionGroup var logs: LogFlags

  // These flags do nothing, so the help does not list them.
  @OptionGroup(visibility: .hidden) var ignored: IgnoredFlags

  @Option(
    help: ArgumentHelp("Where the run's files go (default: store).", valueName: "directory"),
    transform: FlagValue.path)
  var store = "store"

  @Flag(
    help: """
      Give each node a host of its own, with its name and an address. What programs there send each other passes through \
      the run's network, with its latency and partitions. For servers; see docs/servers.md.
      """)
  var hosts = false

  @Option(
    help: ArgumentHelp(
      "An environment variable for the program, beside those that it inherits. Can be repeated.",
      valueName: "name=value"))
  var env: [String] = []

  @OptionGroup var repetition: RepetitionFlags

  @OptionGroup var reports: ReportFlags

  @Argument(
    help: """
      The program's arguments. Put -- before arguments that begin with a dash. {dir} stands for a directory of the \
      node's own, which is empty at first and outlives the node's kills.
      """)
  var arguments: [String] = []

  func validate() throws {
    let plan = try flags.plan()
    try RunFlags.check(plan)
    if plan.options.has(.powerLoss) {
      throw ValidationError(
        "power-loss would only be a kill: in real time the kernel keeps what a node has written; "
          + "run in virtual time, with 'eddy simulate', or use kill")
    }
    if bins.isEmpty, let path = arguments.first, Planner.isYAML(path) {
      throw ValidationError("a Compose file runs only in virtual time: eddy simulate \(path)")
    }
    if !bins.isEmpty { try flags.checkForPrograms() }
    // The parser names unknown flags after this. Until then their values count as flags of Eddy's own nodes.
    if !bins.isEmpty, let problem = try findProgram().problem(for: plan.options.nodes) {
      throw ValidationError("--bin: \(problem)")
    }
    if let odd = env.first(where: { $0.hasPrefix("=") || !$0.contains("=") }) {
      throw ValidationError("--env \(odd): must be a name, =, and a value")
    }
  }

  func run() throws {
    let program = try findProgram()
    for entry in env {
      let parts = entry.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      try System.setVariable(String(parts[0]), to: String(parts[1]))
    }
    let console = Console()
    var options = try flags.plan().options
    let nodes = bins.isEmpty ? "eddy-node" : bins.enumerated(limit: 4)
    console.print("Testing \(nodes) with the workload \(options.workload).")
    if flags.workload == nil, ThisProgram.workloads.isEmpty {
      console.print("No --workload is given; using \(options.workload).")
    }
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
    console.report("Seed: \(options.seed)")
    if let note = noteOnMissingDisk(program, SimulationPlan(options)) { console.report("Note: \(note)") }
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
    let conclusion = RunConclusion(
      run: run, checker: workload.checker, directory: directory, console: console, store: store,
      facts: facts,
      command: command(seed: options.seed), notes: try notes(on: options),
      isCheckedForDefault: !bins.isEmpty && flags.consistencyModels == nil,
      writesEDN: flags.edn, records: .streamed(directory.makeMessageWriter()),
      history: directory.makeHistoryWriter(), reports: reports)
    defer {
      if logs.batch { console.pass(RunReceipt(directory: directory.path, command: conclusion.command).json) }
    }
    return try carryOut(run, program, conclusion)
  }

  /// Names the flag without which Eddy's own durable nodes forget everything when they are killed; nil if none is missing.
  private func noteOnMissingDisk(_ program: Program, _ plan: SimulationPlan) -> String? {
    guard plan.kills, !bins.isEmpty, program.path.split(separator: "/").last == "eddy-node",
      let workload = arguments.first,
      !arguments.contains(where: { $0.hasPrefix("--data-dir") }),
      let promise = (try? HandlerRegistry.flags(workload, arguments: []))?.promise, promise.isDurable,
      let loss = promise.lossWhenKilled
    else { return nil }
    return "nodes are killed and have no disks. Give them some with -- \(workload) --data-dir {dir}; \(loss)"
  }

  /// The command line with the run's seed. If a flag is given twice, the last one counts.
  private func command(seed: UInt64) -> String {
    var words = ThisProgram.arguments
    if logs.batch, let index = words.firstIndex(of: "--batch") { words.remove(at: index) }
    if flags.seed?.text != String(seed) {
      words.insert(contentsOf: ["--seed", "\(seed)"], at: words.firstIndex(of: "--") ?? words.endIndex)
    }
    if repetition.testCount > 1 {
      words.insert(contentsOf: ["--test-count", "1"], at: words.firstIndex(of: "--") ?? words.endIndex)
    }
    return ThisProgram.command(words)
  }

  /// What Eddy's own nodes promise; nil if other programs run.
  private func ownPromise(_ options: TestOptions) throws -> NodePromise? {
    guard bins.isEmpty else { return nil }
    guard ThisProgram.workloads.isEmpty, flags.workload != nil else {
      throw ValidationError(
        "name the nodes' program with --bin"
          + (ThisProgram.workloads.isEmpty ? ", or a workload of eddy-node with -w" : ""))
    }
    do { return try HandlerRegistry.flags(options.workload, arguments: arguments)?.promise } catch {
      throw ValidationError(
        "the nodes' flags: \(error)\nThe daemon's own flags, such as --data-dir, need --bin eddy-node -- \(options.workload)."
      )
    }
  }

  /// Notes on what the run demands beyond the promises of Eddy's own nodes.
  private func notes(on options: TestOptions) throws -> [String] {
    var plan = SimulationPlan(options)
    let promise = try ownPromise(options)
    if promise?.needsDiskWhenKilled == true { plan.giveDisks() }
    return promise?.notes(on: plan, areModelsGiven: flags.consistencyModels != nil) ?? []
  }

  /// A warning for each given flag that has no effect.
  private func warnings(on options: TestOptions) throws -> [String] {
    let texts = try flags.texts()
    return PlanOption.warnings(
      on: PlanOption.all.filter { texts[$0.name] != nil }, in: SimulationPlan(options))
  }

  /// `eddy-node`, beside this program or else on `PATH`. Nodes that are killed get disks, as in a simulation.
  private func ownProgram() throws -> Program {
    let plan = try flags.plan()
    let needsDisk = try ownPromise(plan.options)?.needsDiskWhenKilled == true && plan.kills
    let words =
      [plan.options.workload] + arguments + (needsDisk ? ["--data-dir", Program.directoryWord] : [])
      + (plan.options.maximumLineLength.map { ["--max-line", "\($0)"] } ?? [])
    let folder = try FileSystem.realPath("/proc/self/exe").split(separator: "/").dropLast().joined(
      separator: "/")
    for path in ["/\(folder)/eddy-node", "eddy-node"] {
      if let program = try? Program(path: path, arguments: words) { return program }
    }
    throw FileProblem(
      "eddy-node is neither in /\(folder) nor on PATH; build it with 'make build', or give --bin")
  }

  private func findProgram() throws -> Program {
    if bins.isEmpty { return try ownProgram() }
    do {
      return try Program(ofNodes: bins, arguments: arguments)
    } catch {
      throw ValidationError("--bin: \(error)")
    }
  }

  private func carryOut(
    _ run: TestRun, _ program: Program, _ conclusion: RunConclusion
  ) throws -> ExitCode {
    guard case .streamed(let messages) = conclusion.records, let history = conclusion.history else {
      preconditionFailure("the messages and the history of real processes are streamed")
    }
    let session = try TestSession(
      run, program: program, directory: conclusion.directory, messages: messages, history: history,
      console: conclusion.console,
      flags: logs, givesHosts: hosts)
    switch try logs.timing({ try session.run() }) {
    case .finished: return conclusion.judge()
    case .failed(let report):
      return conclusion.explain(report.description, code: .notCarriedOut)
    case .interrupted(let signal):
      return conclusion.explain(
        "The run was interrupted by signal \(signal).", code: ExitCode(interruptedBy: signal))
    }
  }
}

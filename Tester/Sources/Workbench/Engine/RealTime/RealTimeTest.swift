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

/// A test whose nodes are processes in real time: `eddy test`.
struct RealTimeTest {
  private let request: TestRequest
  /// The options that shape the plan. `--no-disk` only sets a variable of the nodes.
  private let texts: [String: String]
  private let plan: SimulationPlan

  private var bins: [String] { request.programs.bins }

  /// Rejects the options that need virtual time, and nodes without a program.
  init(_ request: TestRequest) throws {
    precondition(request.isRealTime, "a simulation has a planner")
    self.request = request
    texts = request.texts.filter { $0.key != PlanOption.noDisk.name }
    do throws(OptionError) { plan = try SimulationPlan(texts) } catch { throw UsageError("\(error)") }
    try plan.checkOptions()
    if plan.options.hasFaultsAtCalls {
      throw UsageError("stalls and faults at system calls require virtual time. Use 'eddy simulate'.")
    }
    if let fault = (Fault.all(with: .replacesContainer) + [.dns]).first(where: plan.options.has) {
      throw UsageError("the fault \(fault) requires a Compose file. Use 'eddy simulate'.")
    }
    if let fault = Fault.all(with: .needsTCP).first(where: plan.options.has) {
      throw UsageError("the fault \(fault) requires simulated TCP. Use 'eddy simulate'.")
    }
    if let fault = Fault.all(with: .needsSimulation).first(where: plan.options.has) {
      throw UsageError(
        "\(fault) is not supported in real time, where the kernel keeps everything that a killed node has written. "
          + "Use 'eddy simulate', or use the fault kill.")
    }
    if bins.isEmpty, let path = request.nodeArguments.first, ComposeFile.isYAML(path) {
      throw UsageError("a Compose file runs only in virtual time. Use: eddy simulate \(path)")
    }
    guard !bins.isEmpty else { return }
    if request.has(.maxLine) { throw UsageError("--max-line \(PlanOption.maxLine.scope.purpose)") }
    if let problem = try findProgram().problem(for: plan.options.nodes) {
      throw UsageError("--bin: \(problem)")
    }
  }

  /// Does as many runs as were requested, up to the first that is not valid.
  func run(_ observer: any TestObserver) throws -> TestResult {
    let program = try findProgram()
    var options: TestOptions = plan.options
    options.hasFixedFlags = request.hasFixedFlags
    if let fault = Fault.all(with: .erasesDisk).first(where: options.has), !program.needsDirectory,
      try request.withholdsDisks || ownPromise(options)?.isDurable == false
    {
      throw UsageError(
        "\(fault) would lose no more data than kill: there is no data directory. Use kill instead")
    }
    let nodes = bins.isEmpty ? "eddy-node" : bins.enumerated(limit: 4)
    let origin: String =
      request.workload == nil && ThisProgram.workloads.isEmpty ? " (the default workload)" : ""
    observer.print("Testing \(nodes) with the workload \(options.workload)\(origin).")
    if let remark = request.warningOnIgnoredFlags { observer.print(remark) }
    if let variable = options.initTimeoutVariable {
      try System.setVariable(variable.name, to: variable.value)
    }
    if !request.has(.consistencyModels), let models = try ownPromise(options)?.models {
      options.consistencyModels = models
    }
    // 32 bits, so that the seed is short to type.
    if !request.has(.seed) { options.seed = try System.entropy() >> 32 }
    try request.reports.prepare(for: request.arguments, observer)
    var result = TestResult(.valid)
    for _ in 0..<request.testCount where result.verdict == .valid {
      result = try runOnce(program, options, observer)
      options.seed &+= 1
    }
    return result
  }

  private func runOnce(_ program: Program, _ options: TestOptions, _ observer: any TestObserver) throws
    -> TestResult
  {
    observer.report(ReplayLabel.seed.line("\(options.seed)"))
    guard let workload = WorkloadRegistry.workload(options) else {
      throw UsageError("there is no workload \(options.workload)")
    }
    let directory = try RunDirectory(
      store: request.store, workload: options.workload, time: System.wallClockNow)
    var facts: JSONObject = [
      "bin": .string(program.path), "arguments": .array(program.arguments.map { .string($0) }),
    ]
    if !program.others.isEmpty {
      facts["bins"] = .object(
        JSONObject(program.others.sorted { $0.key < $1.key }.map { ($0.key, .string($0.value.path)) }))
    }
    try directory.write(options, with: facts)
    let run = TestRun(options, workload: workload)
    let given: [PlanOption] = PlanOption.all.filter { texts[$0.name] != nil }
    run.evidence.warnings = PlanOption.warnings(on: given, in: SimulationPlan(options))
    let notes: [Diagnostic]? = try ownPromise(options)?.notes(
      on: SimulationPlan(options), areModelsGiven: request.has(.consistencyModels))
    let (messages, history) = (directory.makeMessageWriter(), directory.makeHistoryWriter())
    let command = ReplayCommandLine(request.challenge ?? replayArguments(seed: options.seed))
    var conclusion = RunConclusion(
      run: run, checker: workload.checker, directory: .success(directory),
      output: RunOutput(observer, request),
      facts: facts, command: command, notes: notes ?? [], records: .streamed(messages), history: history)
    conclusion.didExplain = { (found: RunConclusion.Explanation) in
      request.reports.write(
        Self.verdict(of: run, found), causes: found.causes, warnings: found.results?.warnings ?? [],
        notes: found.notes, seed: options.seed, command: command, observer)
    }
    let session = try TestSession(
      run, program: program, directory: directory, messages: messages, history: history, observer: observer,
      logs: request.logs, givesHosts: request.givesHosts, variables: variables)
    let ending: RunConclusion.Ending = try observer.timing { try session.run() }
    let verdict: RunVerdict = Self.verdict(of: run, conclusion.conclude(ending))
    if run.hasFailedAtStart { observer.handle(.stage(.notStarted)) }
    observer.handle(.stored(directory: directory.path, command: command.line))
    if case .interrupted(let signal) = ending {
      return TestResult(.interrupted(signal), directory: directory.path)
    }
    let findings: [SweepFinding] = verdict.findings(seed: options.seed, command: command.line)
    return TestResult(TestVerdict(verdict), findings: findings, directory: directory.path)
  }

  private static func verdict(of run: TestRun, _ found: RunConclusion.Explanation) -> RunVerdict {
    if let results = found.results { return RunVerdict(results) }
    let signature = FailureSignature(name: run.failure?.cause.kind ?? "interrupted")
    return RunVerdict(nil, .aborted(RunVerdict.Abort(signature, reason: found.reason, node: nil)))
  }

  /// The environment variables that the flags give the nodes.
  private var variables: [String: String] {
    var variables: [String: String] = request.withholdsDisks ? [RunVariable.noDisk: "1"] : [:]
    for entry in request.programs.env {
      let parts = entry.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      if parts.count == 2 { variables[String(parts[0])] = String(parts[1]) }
    }
    return variables
  }

  /// The command line with the run's seed. If a flag is given twice, the last one counts.
  private func replayArguments(seed: UInt64) -> [String] {
    var words: [String] = request.arguments.without(ReportFiles.flags, switches: [])
    if texts[PlanOption.seed.name] != String(seed) {
      words.insert(contentsOf: ["--seed", "\(seed)"], at: words.firstIndex(of: "--") ?? words.endIndex)
    }
    if request.testCount > 1 {
      words.insert(contentsOf: ["--test-count", "1"], at: words.firstIndex(of: "--") ?? words.endIndex)
    }
    return words
  }

  /// What the built-in nodes guarantee; nil if other programs run.
  private func ownPromise(_ options: TestOptions) throws -> NodePromise? {
    guard bins.isEmpty else { return nil }
    guard ThisProgram.workloads.isEmpty, request.workload != nil else {
      throw UsageError(
        "nothing to test: give your program with --bin"
          + (ThisProgram.workloads.isEmpty ? ", or select a workload of eddy-node with -w" : ""))
    }
    do { return try HandlerRegistry.flags(options.workload, arguments: request.nodeArguments)?.promise } catch
    {
      throw UsageError(
        "invalid node flags: \(error)\nTo pass a daemon flag such as --data-dir, use --bin eddy-node -- \(options.workload)."
      )
    }
  }

  /// `eddy-node`, beside this program or else on `PATH`.
  private func ownProgram() throws -> Program {
    // It rejects a command without a workload, and flags that the nodes do not have.
    _ = try ownPromise(plan.options)
    let words =
      [plan.options.workload] + request.nodeArguments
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
      return try Program(ofNodes: bins, arguments: request.nodeArguments)
    } catch {
      throw UsageError("--bin: \(error)")
    }
  }
}

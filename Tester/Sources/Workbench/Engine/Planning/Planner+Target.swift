import EddyComposeFiles
import EddyEventLoop
import EddyHistory
import EddyNode
import EddyProcess
import EddyProcessCluster
import EddyRegistry
import EddyRun
import EddyRunner
import EddyServices
import EddySimulatedRuns
import EddyVirtualProcesses

// Finds out what the flags ask to test. No other code of `eddy simulate` looks for the target's files.

extension Planner {
  init(_ request: TestRequest) throws {
    self.request = request
    var texts: [String: String] = request.texts
    let isUnspecified =
      request.programs.bins.isEmpty && request.workload == nil && ThisProgram.workloads.isEmpty
    let firstFile = request.project.files.files.first
    let isCrashTest: Bool = request.project.crash != nil
    let found =
      isUnspecified && firstFile == nil && !isCrashTest
      ? ComposeFile.inWorkingDirectory(variables: System.environment) : nil
    let lacksFile: Bool = isUnspecified && firstFile == nil && found == nil
    let isAlone: Bool =
      lacksFile && request.project.needsNoService && [[], ["."]].contains(request.nodeArguments)
    if lacksFile, !isAlone, !request.isJob { try Self.rejectNearbyComposeFile(request) }
    let isImplicit = found != nil && request.nodeArguments.isEmpty
    target = try Self.target(
      of: request, composePath: isImplicit || isAlone ? "." : Self.composePath(in: request) ?? firstFile,
      hasFile: !isAlone)
    promise = Self.promise(of: target, request)
    // A command line for built-in nodes stays valid in a directory with a Compose file.
    var warnings = try Self.removeOptions(notFor: target.kind, from: &texts, isLenient: isImplicit)
    if let found, target.kind == .builtIn {
      warnings.append(
        .warning(
          .composeFileNotTested, "\(found) is not tested, because the flags after -- are for built-in nodes.")
      )
    }
    if isAlone, !isCrashTest, let file = ComposeFile.nearWorkingDirectory() {
      let text: String =
        "the services of \(file.path) do not run. To start them, use: eddy simulate \(file.argument.shellQuoted) [FLAGS]"
      warnings.append(.warning(.composeFileNotTested, text))
    }
    if !target.kind.hasWorkload {
      texts[PlanOption.workload.name] = TestOptions.selfDriven
    }
    if let services = target.project?.test.composition.services {
      texts[PlanOption.nodes.name] = services.map(\.name).joined(separator: ",")
    }
    if let project = target.project, Self.hasNothingToKeep(project, request, texts) {
      let reason: String =
        request.project.suite != nil
        ? "cannot be combined with --suite, which heals its faults. To choose the faults yourself, use --run"
        : """
        keeps no random faults in a Compose test. Add a kill, pause or partition without an end time, as in \
        --fault 'kill SERVICE 5..', or declare may_lose in x-eddy and let --swarm choose the faults
        """
      guard isImplicit else { throw UsageError("--no-heal \(reason)") }
      texts[PlanOption.noHeal.name] = nil
      warnings.append(PlanOption.noHeal.warning(because: reason))
    }
    if let warning = request.programs.dateWarning { warnings.append(warning) }
    self.texts = texts
    self.warnings = warnings
  }

  /// Whether a Compose test has `--no-heal`, but no fault that could last.
  private static func hasNothingToKeep(
    _ project: ComposeProject, _ request: TestRequest, _ texts: [String: String]
  ) -> Bool {
    guard let options = try? SimulationPlan(texts).options, options.keepsFaults else { return false }
    let drawsFaults: Bool = request.isDrawn && !request.has(.nemesis) && options.script.isEmpty
    return drawsFaults
      ? project.test.composition.lossGroups.isEmpty : !options.script.contains(where: \.canOutlastDrivers)
  }

  /// Rejects a command without a target if its user has probably meant a Compose file.
  private static func rejectNearbyComposeFile(_ request: TestRequest) throws {
    guard request.nodeArguments.isEmpty, let file = ComposeFile.nearWorkingDirectory() else { return }
    let removal: String = request.project.firstFlag.map { " and remove \($0)" } ?? ""
    throw UsageError(
      """
      found \(file.path), but no compose.yaml in the working directory.
      To test that project, run: eddy simulate \(file.argument.shellQuoted) [FLAGS]
      To test Eddy's built-in nodes, add -w \(WorkloadRegistry.standard)\(removal).
      """)
  }

  /// The Compose file or directory among the arguments; nil if there is none.
  private static func composePath(in request: TestRequest) -> String? {
    guard request.programs.bins.isEmpty, let path = request.nodeArguments.first, !path.hasPrefix("-") else {
      return nil
    }
    // The arguments of a custom workload can be anything.
    let isDirectory = ThisProgram.workloads.isEmpty && (try? FileSystem.entries(of: path)) != nil
    return ComposeFile.isYAML(path) || isDirectory || request.project.firstFlag != nil ? path : nil
  }

  private static func target(of request: TestRequest, composePath: String?, hasFile: Bool) throws -> Target {
    try rejectCommandWithoutProject(request, hasProject: composePath != nil)
    if let flag = composePath == nil
      ? request.project.firstFlag : hasFile ? nil : request.project.firstFlagForFile
    {
      throw UsageError(
        "\(flag) requires a Compose file, as in: eddy simulate compose.yaml \(flag) …")
    }
    if composePath != nil, !request.programs.bins.isEmpty {
      throw UsageError("-f cannot be combined with --bin")
    }
    guard composePath != nil || !request.programs.bins.isEmpty else { return try builtInTarget(of: request) }
    guard ProgramLaunch.isSupported else {
      throw UsageError(
        "running programs in virtual time requires an x86-64 CPU. Use 'eddy test' to run them in real time")
    }
    if request.workload != nil, composePath != nil || request.has(.check) {
      throw UsageError(
        """
        --workload cannot be combined with \(composePath ?? "--check"). A workload runs Eddy's clients, but \
        in this test your programs generate the operations. Remove --workload, and select a checker with \
        --check
        """
      )
    }
    let settings = request.programs.settings
    if composePath != nil { return .compose(try project(request, hasFile: hasFile), settings) }
    do throws(Program.Unusable) {
      let program = try Program(ofNodes: request.programs.bins, arguments: request.nodeArguments)
      return !request.has(.check) ? .program(program, settings) : .selfDrivenProgram(program, settings)
    } catch {
      throw UsageError("\(error)")
    }
  }

  private static func project(_ request: TestRequest, hasFile: Bool) throws -> ComposeProject {
    let command: String? = request.project.suite ?? request.project.run
    let mayBeUnquoted: Bool =
      command?.contains(" ") == false
      && request.nodeArguments.contains { $0 != "." && !ComposeFile.isYAML($0) }
    let quoting: String = mayBeUnquoted ? "\nIf the test command has several words, put it in quotes." : ""
    if request.nodeArguments.count > 1 {
      throw UsageError(
        "unexpected argument \(request.nodeArguments[1]): to merge several Compose files, use -f\(quoting)")
    }
    var file = try request.project.files.composeFile(request.nodeArguments.first)
    file.exists = hasFile
    file.run = request.project.run
    file.suite = request.project.suite
    file.crash = request.project.crash
    file.until = request.project.until
    file.tests = request.project.tests
    file.knownFailures = request.knownFailures
    file.template = request.project.template
    file.readsInactiveServices = request.texts[PlanOption.controlNeeds.name]?.contains("profiles") == true
    do throws(ComposeFile.Problem) {
      return try ComposeProject(file, environment: request.programs.env, outputs: request.outputs)
    } catch {
      let hint =
        request.nodeArguments.isEmpty && request.project.firstFlag == nil
        ? "\nIf you did not mean to test the Compose file in this directory, add -w WORKLOAD." : quoting
      throw FileProblem("\(error)\(hint)")
    }
  }

  private static func builtInTarget(of request: TestRequest) throws -> Target {
    if let flag = request.programs.givenFlags.first {
      throw UsageError("\(flag) applies only to programs. Specify a program with --bin")
    }
    guard !request.has(.check) else {
      throw UsageError(
        """
        --check requires programs that record their operations. Specify a program with --bin, or a Compose \
        file
        """
      )
    }
    let workload = request.workload ?? WorkloadRegistry.standard
    do {
      if let make = try HandlerRegistry.factory(workload, arguments: request.nodeArguments) {
        return .builtIn(makeHandler: make)
      }
    } catch {
      if request.workload == nil, let word = request.nodeArguments.first, !word.hasPrefix("-") {
        throw UsageError(
          "unexpected argument \(word).\n\(ProjectOptions.runAdvice(for: request.nodeArguments))")
      }
      throw UsageError("invalid flags for the built-in nodes: \(error)")
    }
    throw UsageError("there are no built-in nodes for \(workload). Specify your node program with --bin")
  }

  private static func promise(of target: Target, _ request: TestRequest) -> NodePromise {
    let workload = request.workload ?? WorkloadRegistry.standard
    switch target.kind {
    case .compose, .program, .selfDrivenProgram: return NodePromise()
    case .builtIn where workload == HandlerRegistry.own?.workload:
      return NodePromise(
        lossWhenKilled: "Nodes may lose their state when they are killed. Add --disk to give them disks.")
    case .builtIn:
      return (try? HandlerRegistry.flags(workload, arguments: request.nodeArguments))?.promise
        ?? NodePromise()
    }
  }

  /// Removes the options that do not apply to a kind of target, and returns a warning for each.
  ///
  /// - Parameter isLenient: Whether options that would be usage errors get a warning too.
  private static func removeOptions(
    notFor kind: TargetKind, from texts: inout [String: String], isLenient: Bool
  )
    throws -> [Diagnostic]
  {
    try PlanOption.all.filter { !$0.scope.targets.contains(kind) }.compactMap { option in
      guard let text = texts.removeValue(forKey: option.name) else { return nil }
      // A run must not pass without a check that the user has asked for.
      let isCheck: Bool = option.name == PlanOption.availability.name
      if option.scope.isStrict, !isLenient || isCheck, text != option.standard {
        throw UsageError("--\(option.name) \(option.scope.purpose)")
      }
      return option.warning(because: option.scope.purpose)
    }
  }
}

import ArgumentParser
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
  /// - Parameter isBatch: Whether a sweep has already accepted the flags.
  init(_ flags: PlanFlags, isBatch: Bool = false) throws {
    self.flags = flags
    var texts = try flags.run.texts().merging(PlanArgument.texts(of: flags.simulation)) { first, _ in first }
      .merging(flags.checker.texts) { first, _ in first }
    if !flags.controlNeeds.isEmpty {
      let option: PlanOption = .controlNeeds
      texts[option.name] = flags.controlNeeds.joined(separator: option.separator)
    }
    let isUnspecified =
      flags.programs.bins.isEmpty && flags.run.workload == nil && ThisProgram.workloads.isEmpty
    let firstFile = flags.project.files.files.first
    let found =
      isUnspecified && firstFile == nil ? ComposeFile.inWorkingDirectory(variables: System.environment) : nil
    let lacksFile: Bool = isUnspecified && firstFile == nil && found == nil
    let isAlone: Bool =
      lacksFile && flags.project.needsNoService && [[], ["."]].contains(flags.nodeArguments)
    if lacksFile, !isAlone, !isBatch { try Self.rejectNearbyComposeFile(flags) }
    let isImplicit = found != nil && flags.nodeArguments.isEmpty
    target = try Self.target(
      of: flags, composePath: isImplicit || isAlone ? "." : Self.composePath(in: flags) ?? firstFile,
      hasFile: !isAlone)
    promise = Self.promise(of: target, flags)
    // A command line for built-in nodes stays valid in a directory with a Compose file.
    var warnings = try Self.removeOptions(notFor: target.kind, from: &texts, isLenient: isImplicit)
    if let found, target.kind == .builtIn {
      warnings.append(
        .warning(
          .composeFileNotTested, "\(found) is not tested, because the flags after -- are for built-in nodes.")
      )
    }
    if isAlone, let file = ComposeFile.nearWorkingDirectory() {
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
    if let project = target.project, Self.hasNothingToKeep(project, flags, texts) {
      let reason: String =
        flags.project.suite != nil
        ? "cannot be combined with --suite, which heals its faults. To choose the faults yourself, use --run"
        : """
        keeps no random faults in a Compose test. Add a kill, pause or partition without an end time, as in \
        --fault 'kill SERVICE 5..', or declare may_lose in x-eddy and let --swarm choose the faults
        """
      guard isImplicit else { throw ValidationError("--no-heal \(reason)") }
      texts[PlanOption.noHeal.name] = nil
      warnings.append(PlanOption.noHeal.warning(because: reason))
    }
    if let warning = flags.programs.dateWarning { warnings.append(warning) }
    self.texts = texts
    self.warnings = warnings
  }

  /// Whether a Compose test has `--no-heal`, but no fault that could last.
  private static func hasNothingToKeep(
    _ project: ComposeProject, _ flags: PlanFlags, _ texts: [String: String]
  ) -> Bool {
    guard let options = try? SimulationPlan(texts).options, options.keepsFaults else { return false }
    let drawsFaults: Bool = flags.simulation.isDrawn && flags.run.nemesis == nil && options.script.isEmpty
    return drawsFaults
      ? project.test.composition.lossGroups.isEmpty : !options.script.contains(where: \.canOutlastDrivers)
  }

  /// Rejects a command without a target if its user has probably meant a Compose file.
  private static func rejectNearbyComposeFile(_ flags: PlanFlags) throws {
    guard flags.nodeArguments.isEmpty, let file = ComposeFile.nearWorkingDirectory() else { return }
    let removal: String = flags.project.firstFlag.map { " and remove \($0)" } ?? ""
    throw ValidationError(
      """
      found \(file.path), but no compose.yaml in the working directory.
      To test that project, run: eddy simulate \(file.argument.shellQuoted) [FLAGS]
      To test Eddy's built-in nodes, add -w \(WorkloadRegistry.standard)\(removal).
      """)
  }

  /// The Compose file or directory among the arguments; nil if there is none.
  private static func composePath(in flags: PlanFlags) -> String? {
    guard flags.programs.bins.isEmpty, let path = flags.nodeArguments.first, !path.hasPrefix("-") else {
      return nil
    }
    // The arguments of a custom workload can be anything.
    let isDirectory = ThisProgram.workloads.isEmpty && (try? FileSystem.entries(of: path)) != nil
    return ComposeFile.isYAML(path) || isDirectory || flags.project.firstFlag != nil ? path : nil
  }

  private static func target(of flags: PlanFlags, composePath: String?, hasFile: Bool) throws -> Target {
    try rejectCommandWithoutProject(flags, hasProject: composePath != nil)
    if let flag = composePath == nil
      ? flags.project.firstFlag : hasFile ? nil : flags.project.firstFlagForFile
    {
      throw ValidationError(
        "\(flag) requires a Compose file, as in: eddy simulate compose.yaml \(flag) …")
    }
    if composePath != nil, !flags.programs.bins.isEmpty {
      throw ValidationError("-f cannot be combined with --bin")
    }
    guard composePath != nil || !flags.programs.bins.isEmpty else { return try builtInTarget(of: flags) }
    guard ProgramLaunch.isSupported else {
      throw ValidationError(
        "running programs in virtual time requires an x86-64 CPU. Use 'eddy test' to run them in real time")
    }
    if flags.run.workload != nil, composePath != nil || flags.checker.check != nil {
      throw ValidationError(
        """
        --workload cannot be combined with \(composePath ?? "--check"). A workload runs Eddy's clients, but \
        in this test your programs generate the operations. Remove --workload, and select a checker with \
        --check
        """
      )
    }
    let settings = flags.programs.settings
    if composePath != nil { return .compose(try project(flags, hasFile: hasFile), settings) }
    do throws(Program.Unusable) {
      let program = try Program(ofNodes: flags.programs.bins, arguments: flags.nodeArguments)
      return flags.checker.check == nil ? .program(program, settings) : .selfDrivenProgram(program, settings)
    } catch {
      throw ValidationError("\(error)")
    }
  }

  private static func project(_ flags: PlanFlags, hasFile: Bool) throws -> ComposeProject {
    let command: String? = flags.project.suite ?? flags.project.run.first
    let mayBeUnquoted: Bool =
      command?.contains(" ") == false && flags.nodeArguments.contains { $0 != "." && !ComposeFile.isYAML($0) }
    let quoting: String = mayBeUnquoted ? "\nIf the test command has several words, put it in quotes." : ""
    if flags.nodeArguments.count > 1 {
      throw ValidationError(
        "unexpected argument \(flags.nodeArguments[1]): to merge several Compose files, use -f\(quoting)")
    }
    var file = try flags.project.files.composeFile(flags.nodeArguments.first)
    file.exists = hasFile
    file.run = flags.project.run.first
    file.suite = flags.project.suite
    file.until = flags.project.until
    file.tests = flags.project.tests
    file.knownFailures = flags.knownFailures
    file.template = flags.project.template
    file.readsInactiveServices = flags.controlNeeds.contains { $0.contains("profiles") }
    do throws(ComposeFile.Problem) {
      return try ComposeProject(file, environment: flags.programs.env, outputs: flags.outputs)
    } catch {
      let hint =
        flags.nodeArguments.isEmpty && flags.project.firstFlag == nil
        ? "\nIf you did not mean to test the Compose file in this directory, add -w WORKLOAD." : quoting
      throw FileProblem("\(error)\(hint)")
    }
  }

  private static func builtInTarget(of flags: PlanFlags) throws -> Target {
    if let flag = flags.programs.givenFlags.first {
      throw ValidationError("\(flag) applies only to programs. Specify a program with --bin")
    }
    guard flags.checker.check == nil else {
      throw ValidationError(
        """
        --check requires programs that record their operations. Specify a program with --bin, or a Compose \
        file
        """
      )
    }
    let workload = flags.run.workload?.text ?? WorkloadRegistry.standard
    do {
      if let make = try HandlerRegistry.factory(workload, arguments: flags.nodeArguments) {
        return .builtIn(makeHandler: make)
      }
    } catch {
      if flags.run.workload == nil, let word = flags.nodeArguments.first, !word.hasPrefix("-") {
        throw ValidationError("unexpected argument \(word).\n\(runAdvice(for: flags.nodeArguments))")
      }
      throw ValidationError("invalid flags for the built-in nodes: \(error)")
    }
    throw ValidationError("there are no built-in nodes for \(workload). Specify your node program with --bin")
  }

  private static func promise(of target: Target, _ flags: PlanFlags) -> NodePromise {
    let workload = flags.run.workload?.text ?? WorkloadRegistry.standard
    switch target.kind {
    case .compose, .program, .selfDrivenProgram: return NodePromise()
    case .builtIn where workload == HandlerRegistry.own?.workload:
      return NodePromise(
        lossWhenKilled: "Nodes may lose their state when they are killed. Add --disk to give them disks.")
    case .builtIn:
      return (try? HandlerRegistry.flags(workload, arguments: flags.nodeArguments))?.promise ?? NodePromise()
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
        throw ValidationError("--\(option.name) \(option.scope.purpose)")
      }
      return option.warning(because: option.scope.purpose)
    }
  }
}

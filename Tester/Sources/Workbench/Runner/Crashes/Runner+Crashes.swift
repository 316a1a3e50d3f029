import EddyEventLoop
import EddyHistory
import EddyProcess
package import EddyRun
import EddyServices
import EddySimulatedRuns
import EddyVirtualDisk
package import EddyVirtualProcesses

// The runs that precede the crashes of a single store or of `eddy crash`.

extension Runner {
  /// A recording whose states go into a file that ends with this process.
  package static func makeRecording() throws(Problem) -> NodeRecording {
    let path: String = "\(ProgramLaunch.layerDirectory)/eddy-states-\(UInt64.random(in: 0...UInt64.max))"
    do { return NodeRecording(savingInto: try BlobFile(at: path)) } catch {
      throw Problem(description: "cannot create a file for the crash states in \(path.parentPath): \(error)")
    }
  }

  /// Runs the commands of `eddy crash` once, and puts the directories that they change on the disk.
  ///
  /// - Returns: Whether a saved state has all files that the commands leave.
  package func findChangedDirectories(for plan: SimulationPlan, _ settings: RunSettings) throws(Problem)
    -> Bool
  {
    guard case .compose(var project, let programs) = target else { return false }
    var trial: ServiceTest = project.test
    let lines: [String] = trial.composition.templates[0].commands.map {
      $0.arguments.map(\.shellQuoted).joined(separator: " ")
    }
    let all = TestTemplate.Command(
      .singletonDriver, service: 0, path: "commands",
      arguments: ["/bin/sh", "-c", lines.joined(separator: "\n")])
    trial.composition.templates[0].commands = [all]
    trial.composition.hostCommand?.crash = nil
    trial.composition.services[0].program.environment.append("EDDY_OUTPUT=/dev/null")
    var listing: SimulationPlan = plan.withoutFaults
    listing.removeDisks()
    listing.options.census = CensusRequest()
    listing.options.census?.isOfCommand = true
    var plain: ComposeProject = project
    plain.test = trial
    let outcome: SimulationOutcome? = try ProgramRunner(
      .compose(plain, programs), programs, deadline: deadline
    )
    .run(listing, settings)
    let program: ServiceProgram = trial.composition.services[0].program
    let home: String? = program.environment.first { $0.hasPrefix("HOME=") }.map { String($0.dropFirst(5)) }
    let paths = ChangedPaths(
      outcome?.run.census.sites.map(\.call) ?? [],
      in: Paths.real(program.workingDirectory) ?? program.workingDirectory, home: home.flatMap(Paths.real))
    project.test.composition.services[0].files.mounts = paths.mounts
    target = .compose(project, programs)
    return !paths.leavesOtherFiles
  }

  /// Lists the command of `eddy crash` again, and gives the processes that it leaves a minute to go on.
  package func countChangesWithBackground(for listing: SimulationPlan, _ settings: RunSettings)
    throws(Problem) -> Int
  {
    guard case .compose(var project, let programs) = target else { return 0 }
    let commands: [TestTemplate.Command] = project.test.composition.templates[0].commands
    for (index, command) in commands.enumerated() where command.kind == .singletonDriver {
      project.test.composition.templates[0].commands[index].arguments =
        ["/bin/sh", "-c", #""$@"; sleep 60"#, "sh"] + command.arguments
    }
    var (plan, settings): (SimulationPlan, RunSettings) = (listing, settings)
    plan.options.census?.states = .none
    settings.recording = nil
    let runner = ProgramRunner(.compose(project, programs), programs, deadline: deadline)
    return try runner.run(plan, settings)?.run.census.changeCount ?? 0
  }

  /// Gives each later run a ``FileRule``. Returns whether the rule has any file to check.
  package func watchFiles(of census: CallCensus, in recording: NodeRecording) -> Bool {
    guard case .compose(var project, let programs) = target else { return false }
    let composition: Composition = project.test.composition
    let steps: [(after: CallKind?, files: DiskSnapshot)] = census.points.compactMap { point in
      point.crash.states.first.map {
        (point.crash.isEntering ? nil : point.kind, DiskSnapshot($0.snapshot, in: recording.blobs))
      }
    }
    guard !steps.isEmpty else { return false }
    let rule = FileRule(
      steps, renamed: Set(census.sites.map(\.call.target)),
      in: composition.services[0].program.workingDirectory,
      ignored: composition.hostCommand?.crash?.ignoredFiles ?? [])
    project.fileRule = rule
    target = .compose(project, programs)
    return !rule.isEmpty
  }
}

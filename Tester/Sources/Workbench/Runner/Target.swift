import EddyComposeFiles
package import EddyNode
package import EddyProcessCluster
package import EddyRun
import EddyServices
import EddySimulatedRuns
package import EddyVirtualProcesses

/// The system under test. It is resolved once from the command line, and is the same for all seeds and reruns.
package indirect enum Target {
  case builtIn(makeHandler: () -> any Handler)
  case program(Program, ProgramSettings)
  case selfDrivenProgram(Program, ProgramSettings)
  case compose(ComposeProject, ProgramSettings)

  package var kind: TargetKind {
    switch self {
    case .builtIn: .builtIn
    case .program: .program
    case .selfDrivenProgram: .selfDrivenProgram
    case .compose: .compose
    }
  }

  /// The program of `--bin`; nil for other targets.
  package var program: Program? {
    switch self {
    case .program(let program, _), .selfDrivenProgram(let program, _): program
    case .builtIn, .compose: nil
    }
  }

  /// Nil for the built-in nodes.
  package var settings: ProgramSettings? {
    switch self {
    case .program(_, let settings), .selfDrivenProgram(_, let settings), .compose(_, let settings): settings
    case .builtIn: nil
    }
  }

  package var project: ComposeProject? { if case .compose(let project, _) = self { project } else { nil } }

  /// Reads a project again, with the services of its inactive profiles.
  package func withInactiveServices() throws(Runner.Problem) -> Target {
    guard case .compose(let project, let settings) = self, var source = project.source,
      !project.test.composition.inactiveGroups.isEmpty
    else { return self }
    source.file.readsInactiveServices = true
    do {
      var whole = try ComposeProject(source.file, environment: source.environment, outputs: source.outputs)
      whole.test.awaitsSetup = project.test.awaitsSetup
      whole.setupTrial = project.setupTrial
      return .compose(whole, settings)
    } catch {
      throw Runner.Problem(description: "cannot read the services of inactive profiles: \(error)")
    }
  }

  /// Whether the nodes are programs whose volumes or arguments name directories that simulated disks can hold.
  package var hasDataDirectories: Bool {
    project?.test.composition.hasVolumes ?? program?.needsDirectory ?? false
  }
}

/// How programs run in virtual time.
package struct ProgramSettings {
  /// Entries `NAME=VALUE`, or `NAME` for the value in this process.
  package var environment: [String] = []
  /// The wall clocks at the start, in seconds since 1970; nil for the default.
  package var date: Int?
  package var execs: [ScheduledCommand] = []
  /// Whether each plan runs twice, and the output of both runs is compared.
  package var verifies = false
  /// The CPU that this process and the programs share; nil for the one that this process runs on.
  package var processor: Int32?

  package init() {}
}

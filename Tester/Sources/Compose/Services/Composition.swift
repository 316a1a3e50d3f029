package import EddyText

/// The services of a self-driven test, and its commands.
package struct Composition: Sendable, Equatable {
  /// The project's name, which can be a file's.
  package var name: String
  /// In the order of the file.
  package var services: [ServiceDefinition]
  /// Sorted by name. A run uses one; without any the services are the whole test.
  package var templates: [TestTemplate] = []
  /// The command of `--suite`, which is also the only command of the only template.
  package var suite: TestTemplate.Command?
  /// Nil unless `--suite` or `--run` names no service.
  package var hostCommand: HostCommand?
  /// The variables of Eddy's environment that the file uses, sorted.
  package var variables: [String] = []
  /// Notes on what is ignored.
  package var notes: [Diagnostic] = []
  /// Warnings on what behaves differently than under Docker.
  package var warnings: [String] = []
  /// The paths of the Compose files that were merged, without included files.
  package var files: [String] = []
  /// The names of the failures that `x-eddy` lists as known.
  package var knownFailures: [String] = []
  /// Where each service is defined, by its name.
  package var places: [String: SourcePlace] = [:]
  /// The services as the file names them, including those of inactive profiles.
  package var groups: [ServiceGroup] = []
  /// The numbers of the services that only `eddy-ctl` starts.
  package var onDemand: [Int] = []
  package var lossGroups: [LossGroup] = []

  package init(name: String, services: [ServiceDefinition]) { (self.name, self.services) = (name, services) }

  /// The services of inactive profiles that are not among ``services``.
  package var inactiveGroups: [ServiceGroup] { groups.filter { $0.nodes.isEmpty && !$0.profiles.isEmpty } }

  /// Whether a command on the host is all that runs.
  package var isOneCommand: Bool { hostCommand != nil && services.count == 1 }

  /// Whether a service has a volume, or a bind mount that can be on its disk.
  package var hasVolumes: Bool {
    hostCommand?.crash != nil || services.contains { !$0.volumes.isEmpty || !$0.ownBindMounts.isEmpty }
  }
}

/// A test command that runs as if in the user's shell.
package struct HostCommand: Sendable, Equatable {
  /// The number of the service that stands for the host.
  package var service: Int
  package var arguments: [String]
  /// The variables that it has only because the shell exports them, sorted. They need not matter to the test.
  package var shellVariables: [String]
  /// Nil unless it is the command of `eddy crash`.
  package var crash: CrashOptions?

  package init(service: Int, arguments: [String], shellVariables: [String]) {
    (self.service, self.arguments, self.shellVariables) = (service, arguments, shellVariables)
  }
}

/// The flags of `eddy crash` that belong to its test.
package struct CrashOptions: Sendable, Equatable {
  package let setup: String?
  package let check: String?
  package let ignoredFiles: [String]

  package init(setup: String?, check: String?, ignoredFiles: [String]) {
    (self.setup, self.check, self.ignoredFiles) = (setup, check, ignoredFiles)
  }

  /// The words of the command line that repeat them.
  package var words: [String] {
    (setup.map { ["--setup", $0] } ?? []) + (check.map { ["--after", $0] } ?? [])
      + ignoredFiles.flatMap { ["--ignore", $0] }
  }
}

/// A service of a Compose file, with its replicas.
package struct ServiceGroup: Sendable, Equatable {
  package var name: String
  package var nodes: [Int]
  package var profiles: [String]
  /// Why a service of an inactive profile cannot be started.
  package var problem: String?

  package init(name: String, nodes: [Int], profiles: [String] = []) {
    self.name = name
    self.nodes = nodes
    self.profiles = profiles
  }
}

/// An entry of `may_lose`: the project must work without any `count` of these services. Groups have no member in common.
package struct LossGroup: Sendable, Equatable {
  package let count: Int
  package let members: [String]

  package init(any count: Int, of members: [String]) { (self.count, self.members) = (count, members) }
}

/// A line of a file on the host.
package struct SourcePlace: Sendable, Equatable {
  package var file: String
  package var line: Int

  package init(file: String, line: Int) { (self.file, self.line) = (file, line) }
}

/// Test commands that belong together. They may be spread over several services.
package struct TestTemplate: Sendable, Equatable {
  package var name: String
  /// Sorted by service and path.
  package var commands: [Command]

  package init(name: String, commands: [Command]) { (self.name, self.commands) = (name, commands) }

  package struct Command: Sendable, Equatable {
    package var kind: CommandKind
    /// The number of the service that it runs in.
    package var service: Int
    /// Its absolute path among the service's files.
    package var path: String
    /// The program and its arguments. The command of `--run` or `--suite` has no file, so its path is only a name.
    package var arguments: [String]

    package init(_ kind: CommandKind, service: Int, path: String, arguments: [String]? = nil) {
      (self.kind, self.service, self.path, self.arguments) = (kind, service, path, arguments ?? [path])
    }

    /// The name of its file, or of the program of `--run`. Fingerprints depend on the prefix in that one's path.
    package var name: String {
      guard path.hasPrefix(kind.rawValue), !arguments.contains(where: { $0.contains(path) }) else {
        return path.split(separator: "/").last.map(String.init) ?? path
      }
      let program = String(path.dropFirst(kind.rawValue.count))
      // A program such as `first_test.sh` must not pass for another kind of command.
      return CommandKind.allCases.contains(where: { program.hasPrefix($0.rawValue) })
        ? "run:\(program)" : program
    }
  }
}

/// When a test command runs. The raw value is the beginning of its file's name.
package enum CommandKind: String, CaseIterable, Sendable {
  case first = "first_"
  case parallelDriver = "parallel_driver_"
  case serialDriver = "serial_driver_"
  case singletonDriver = "singleton_driver_"
  case anytime = "anytime_"
  case eventually = "eventually_"
  case finally = "finally_"
}

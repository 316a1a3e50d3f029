import EddyEventLoop
import EddyProcess
import EddyServices
import EddySimulatedRuns
import EddyStore

// What a test command on the host sees, and what its runs depend on.

extension ComposeProject {
  var hostService: ServiceDefinition? {
    test.composition.hostCommand.map { test.composition.services[$0.service] }
  }

  /// Removes what differs between shells and users that run the same test.
  func withoutShell(_ service: ServiceDefinition) -> ServiceDefinition {
    guard let command = test.composition.hostCommand, service.name == hostService?.name else {
      return service
    }
    var service: ServiceDefinition = service
    let prefixes: [String] = (command.shellVariables + ["PWD"]).map { $0 + "=" }
    service.program.environment.removeAll { entry in prefixes.contains { entry.hasPrefix($0) } }
    service.program.user = nil
    service.program.workingDirectory = "."
    service.files.mounts = []
    return service
  }

  /// The real paths of the outputs that contain none of the user's files. A test runner that searches the working directory
  /// would find more in them after each run, so that no run could be replayed.
  static func results(among outputs: [String]) -> [String] {
    let directory: String = Paths.real(".") ?? "/"
    // A replay command has no --store.
    let earlier: [String] = ((try? FileSystem.entries(of: directory)) ?? []).filter {
      Paths.real("\($0)/latest/node-logs") != nil
    }
    let paths: [String] = (outputs + earlier + [ResultsDirectory.name(in: directory)]).map {
      Paths.real($0) ?? Paths.join(directory, $0)
    }
    return Set<String>(paths).sorted().filter { (path: String) -> Bool in
      guard path.hasPrefix(directory + "/") else { return false }
      guard Paths.isFolder(path) else { return true }
      let (files, isComplete) = Fingerprint.files(below: path, ignoring: [])
      return isComplete && files.allSatisfy { GeneratedFiles.belongsWithResults($0.path) }
    }
  }
}

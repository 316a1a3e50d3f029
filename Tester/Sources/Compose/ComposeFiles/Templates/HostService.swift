import EddyProcess
import EddyServices
import EddyText

/// The service in which a command runs as in the user's shell: with the host's files, and the published ports on `localhost`.
struct HostService {
  let command: SuiteCommand
  let file: ComposeFile
  let notes: Notes

  /// Makes the commands of `eddy crash` the whole test.
  func add(crashing options: CrashOptions, to composition: inout Composition) throws {
    let number: Int = try add(to: &composition)
    func step(_ kind: CommandKind, _ name: String, _ text: String?, flag: String) throws -> [TestTemplate
      .Command]
    {
      guard let arguments = try text.map({ try SuiteCommand($0, flag: flag, isOnHost: true).arguments })
      else { return [] }
      return [
        TestTemplate.Command(kind, service: number, path: "/\(kind.rawValue)\(name)", arguments: arguments)
      ]
    }
    let commands: [TestTemplate.Command] =
      try step(.first, "setup", options.setup, flag: "--setup") + [command.asDriver(in: number)]
      + step(.eventually, "check", options.check, flag: "--after")
    composition.templates = [TestTemplate(name: "crash", commands: commands)]
    composition.services[number].sparedFrom = []
    composition.hostCommand?.crash = options
  }

  /// Returns its number.
  func add(to composition: inout Composition) throws -> Int {
    guard let directory = Paths.real(file.workingDirectory) else {
      throw Problem("\(command.flag): the working directory no longer exists")
    }
    // A setup may create the program.
    if file.crash?.setup == nil { try checkProgram(in: directory, services: composition.groups.map(\.name)) }
    let number: Int = composition.services.count
    let name: String = composition.unusedName(file.crash == nil ? "host" : "command")
    let environment = HostEnvironment(of: command, file, notes: notes)
    var host = ServiceDefinition(name: name, program: ServiceProgram(SuiteService.idleCommand))
    host.program.environment = (environment.entries + ["PWD=\(directory)"]).sorted()
    host.program.workingDirectory = directory
    host.program.user = FileSystem.info(of: "/proc/self").map { "\($0.owner):\($0.group)" }
    host.host.localhost = number
    host.sparedFrom = .kill
    host.files.mounts = sharedDirectories(of: composition, in: directory).map { .init(.path($0), at: $0) }
    composition.services.append(host)
    composition.groups.append(ServiceGroup(name: name, nodes: [number]))
    composition.hostCommand = HostCommand(
      service: number, arguments: command.arguments, shellVariables: environment.shellVariables)
    return number
  }

  /// The project's directories that services mount. As under Docker, the test and the services see each other's writes there.
  private func sharedDirectories(of composition: Composition, in directory: String) -> [String] {
    let roots: [String] = [directory] + composition.files.compactMap { Paths.real(Paths.folder(of: $0)) }
    let sources: [String] = composition.services.flatMap(\.files.mounts).compactMap { mount in
      guard case .path(let path) = mount.source, path != "/", Paths.isFolder(path) else { return nil }
      return path.hasPrefix("/tmp/") || roots.contains { path.path(below: $0) != nil } ? path : nil
    }
    return sources.uniqued().sorted()
  }

  /// A missing program is a usage error, and not a failed test. It is often a service without its colon.
  private func checkProgram(in directory: String, services: [String]) throws {
    let name: String = command.arguments[0]
    // A service may yet write the program into a shared directory.
    if name.contains("/"), services.isEmpty, Paths.real(Paths.join(directory, name)) == nil {
      throw Problem("\(command.flag): the program \(name.quoted) does not exist")
    }
    guard !name.contains("/"), name != "eddy-ctl", !file.givenVariables.contains("PATH"),
      let search = file.variables["PATH"]
    else { return }
    for entry in search.split(separator: ":", omittingEmptySubsequences: false) {
      let place: String = entry.hasPrefix("/") ? String(entry) : "\(directory)/\(entry)"
      if FileSystem.info(of: "\(place)/\(name)")?.isRegular == true { return }
    }
    let service: String = services.contains(name) ? name : "SERVICE"
    let advice: String =
      services.isEmpty
      ? ""
      : "\nTo run the command in a service, use \(command.flag) '\(service): COMMAND'. Services: \(services.listed)"
    throw Problem("\(command.flag): cannot find the program \(name.quoted) in your PATH.\(advice)")
  }
}

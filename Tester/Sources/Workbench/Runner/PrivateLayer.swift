import EddyContainers
import EddyEventLoop
import EddyProcess
import EddyServices
import EddyVirtualProcesses

/// Describes a node of `--bin` or a build as a service over the host's files, which has a private layer.
struct PrivateLayer {
  var service: ServiceDefinition

  init(named name: String, host: String, workingDirectory: String) {
    service = ServiceDefinition(name: name, program: ServiceProgram([]))
    service.host.name = host
    service.program.workingDirectory = workingDirectory
    service.program.user = FileSystem.info(of: "/proc/self").map { "\($0.owner):\($0.group)" }
  }

  /// A node with its working directory, and without its data directory.
  init(ofNode node: String, _ directories: NodeDirectories) {
    self.init(named: directories.layerName, host: node, workingDirectory: NodeDirectories.workingPath)
    mount(.host(directories.working), at: NodeDirectories.workingPath)
  }

  /// Does nothing if something is already mounted there.
  mutating func mount(_ source: ServiceFiles.Mount.Source, at target: String, isReadOnly: Bool = false) {
    guard !service.files.mounts.contains(where: { $0.target == target }) else { return }
    service.files.mounts.append(ServiceFiles.Mount(source, at: target, isReadOnly: isReadOnly))
    service.files.mounts.sort { $0.target < $1.target }
  }

  /// - Parameter programs: The paths of the programs, which often write beside themselves.
  static func access(for programs: [String]) -> HostAccess {
    var access = HostAccess()
    access.names = .hostsFile
    if Confinement.ofThisProcess == nil {
      access.directories =
        programs.map(\.parentPath) + [Paths.real("."), SystemFiles.home].compactMap(\.self)
    } else {
      access.emptyDirectories = SystemFiles.emptyDirectories
    }
    return access
  }
}

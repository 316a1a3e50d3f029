import EddyContainers
import EddyEventLoop
import EddyProcess
import EddyServices
import EddyVirtualProcesses

/// Describes a node of `--bin` or a build as a service over the host's files, which has a private layer.
struct PrivateLayer {
  /// All capabilities but those over files, signals and low ports: CHOWN, DAC_OVERRIDE, FOWNER, KILL and NET_BIND_SERVICE.
  private static let droppedCapabilities: UInt64 = ~0b100_0010_1011

  private(set) var service: ServiceDefinition

  /// - Parameter hidden: The paths that are absent; nil unless the program is confined.
  init(named name: String, host: String, workingDirectory: String, hiding hidden: [String]?) {
    service = ServiceDefinition(name: name, program: ServiceProgram([]))
    service.host.name = host
    service.program.workingDirectory = workingDirectory
    service.program.user = FileSystem.info(of: "/proc/self").map { "\($0.owner):\($0.group)" }
    service.hiddenPaths = hidden ?? []
    if hidden != nil { service.restrictions.droppedCapabilities = Self.droppedCapabilities }
  }

  /// A node with its working directory, and without its data directory.
  init(ofNode node: String, _ directories: NodeDirectories, hiding hidden: [String]?) {
    self.init(
      named: directories.layerName, host: node, workingDirectory: NodeDirectories.workingPath, hiding: hidden)
    show(directories.working, at: NodeDirectories.workingPath)
  }

  /// Shows a real file or directory of the host, without a layer.
  mutating func show(_ path: String, at target: String? = nil, isReadOnly: Bool = false) {
    service.files.mounts.append(ServiceFiles.Mount(.host(path), at: target ?? path, isReadOnly: isReadOnly))
    service.files.mounts.sort { $0.target < $1.target }
  }

  /// - Parameter programs: The paths of the programs, which often write beside themselves.
  static func access(for programs: [String]) -> HostAccess {
    var access = HostAccess()
    access.directories =
      programs.map(\.parentPath) + [Paths.real("."), System.environment["HOME"]].compactMap(\.self)
    return access
  }
}

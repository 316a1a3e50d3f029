import CEddyVirtualProcess
package import EddyEventLoop
package import EddyProcess
package import EddyServices
package import EddyVirtualKernel

/// The files of one service, for one run.
package final class ServiceRoot {
  /// A tmpfs, by its path in the root.
  typealias Memory = (path: String, device: UInt64)

  /// Where it is on the stage.
  package let path: String
  package let clocks: Descriptor
  /// Whether there is one real user, who appears as the service's.
  package let hasOneUser: Bool
  /// The path in it of the folder for lines for the test, without links.
  package let output: String
  /// The mounts in the Compose file.
  package internal(set) var mounts: [MountEntry] = []
  /// The limit that its cgroup shows, in bytes.
  package internal(set) var memoryLimit: Int?
  private let memory: [Memory]
  /// The places of its mounts, and its working directory.
  private let kept: [String]
  private var incarnation = 0

  init(
    path: String, clocks: consuming Descriptor, hasOneUser: Bool, output: String, memory: [Memory],
    kept: [String]
  ) {
    self.clocks = clocks
    self.path = path
    self.hasOneUser = hasOneUser
    self.output = output
    self.memory = memory
    self.kept = kept
  }

  /// Empties the folders in memory, unless the service has started a program in this incarnation.
  package func begin(incarnation: Int, in root: RootFolder) {
    guard incarnation != self.incarnation else { return }
    self.incarnation = incarnation
    for (path, device) in memory { empty(path, of: device, in: root) }
  }

  private func empty(_ folder: String, of device: UInt64, in root: RootFolder) {
    guard let status = FileStatus(root.path + folder), status.isDirectory, status.device == device else {
      return
    }
    for path in ((try? FileSystem.entries(of: root.path + folder)) ?? []).map({ "\(folder)/\($0)" }) {
      if kept.contains(where: { $0.path(below: path) != nil }) {
        empty(path, of: device, in: root)
      } else {
        try? FileSystem.removeTree(root.path + path)
      }
    }
  }
}

/// The root file systems of a run's services.
///
/// **Design.** Each root is an overlay of the service's image, or of the host's files, with the service's volumes mounted in
/// it. All roots are built together in one mount namespace, because services share volumes and bind mounts. Each service
/// then enters a copy of that namespace, and makes its root the root directory.
///
/// **Invariant.** Nothing that a service writes reaches the image, or a file of the host outside the run's data directory.
package final class ServiceRoots {
  /// The mount namespace that has them; negative if there is none.
  package private(set) var stage: Int32 = -1
  package private(set) var all: [Result<ServiceRoot, ContainerError>] = []
  private let services: [ServiceDefinition]
  private let hosts: Hosts
  private let folder: String

  package init(_ services: [ServiceDefinition], hosts: Hosts, folder: String) {
    (self.services, self.hosts, self.folder) = (services, hosts, folder)
    stage = eddy_stage_make(
      { Unmanaged<ServiceRoots>.fromOpaque($0).takeUnretainedValue().build() },
      Unmanaged.passUnretained(self).toOpaque())
    if stage < 0 { failAll(.forbidden("namespaces", Errno(code: -stage))) }
  }

  deinit { if stage >= 0 { _ = Descriptor(owning: stage) } }

  private func failAll(_ error: ContainerError) { all = services.map { _ in .failure(error) } }

  private func build() {
    let stage: StagingMount
    do { stage = try StagingMount(folder: folder) } catch { return failAll(error) }
    for path in services.map({ "\(stage.folder)/\($0.name)" }) {
      try? FileSystem.removeTree(path)
      try? FileSystem.makeDirectories(path + "/volumes")
      // Copies there may be of files that only their folders protect.
      _ = eddy_file_set_mode(path, 0o700)
    }
    let shared = SharedFiles(of: services, on: stage)
    all = services.enumerated().map { node, service in
      Result { () throws(ContainerError) in
        var builder = try RootBuilder(service, sharing: shared, on: stage)
        return try builder.build(
          hosts: service.host.extraHosts.map { $0 + "\n" }.joined() + hosts.file(of: node))
      }
    }
  }
}

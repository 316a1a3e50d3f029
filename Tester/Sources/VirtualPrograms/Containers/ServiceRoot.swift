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
  var droppedCapabilities: UInt64 = 0
  private let memory: [Memory]
  /// The places of its mounts, and its working directory.
  private let kept: [String]
  private let layer: WritableLayer
  private var incarnation = 0

  init(
    path: String, clocks: consuming Descriptor, hasOneUser: Bool, output: String, memory: [Memory],
    kept: [String], layer: WritableLayer
  ) {
    self.clocks = clocks
    self.path = path
    self.hasOneUser = hasOneUser
    self.output = output
    self.memory = memory
    self.kept = kept
    self.layer = layer
  }

  fileprivate var writtenPaths: [String] { layer.paths(except: kept + ["/tmp"]) }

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
/// **Invariant.** Nothing that a service writes reaches the image, or a file of the host outside the run's data directory and
/// the mounts of the kind `host`.
package final class ServiceRoots {
  /// The mount namespace that has them; negative if there is none.
  package private(set) var stage: Int32 = -1
  package private(set) var all: [Result<ServiceRoot, ContainerError>] = []
  /// A sample of what was written to the last root that has been replaced.
  package private(set) var discardedPaths: [String] = []
  private var services: [ServiceDefinition]
  private var hosts: Hosts
  private let folder: String
  private let bytecode: BytecodeStore?
  private let hasDisks: Bool
  package let access: HostAccess
  private var staging: (mount: StagingMount, shared: SharedFiles)?
  /// The node of each call of ``replace(_:with:hosts:)``.
  private var replaced: [Int] = []

  /// Each service begins in its oldest version.
  package init(
    _ services: [ServiceDefinition], hosts: Hosts, folder: String, bytecode: BytecodeStore?, hasDisks: Bool,
    access: HostAccess
  ) {
    (self.bytecode, self.hasDisks, self.access) = (bytecode, hasDisks, access)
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
    stage.bytecode = bytecode
    stage.access = access
    stage.hiddenPaths = Set(services.flatMap(\.hiddenPaths)).sorted()
    for path in services.map({ "\(stage.folder)/\($0.name)" }) {
      try? FileSystem.makeDirectories(path + "/volumes")
      // Copies there may be of files that only their folders protect.
      _ = eddy_file_set_mode(path, 0o700)
    }
    let shared = SharedFiles(of: services, on: stage, hasDisks: hasDisks)
    staging = (stage, shared)
    services = services.map(\.beforeUpgrade)
    all = services.indices.map { makeRoot(of: $0, layer: "files", shared, stage) }
    shared.sealVolumes()
  }

  private func makeRoot(of node: Int, layer: String, _ shared: SharedFiles, _ stage: StagingMount) -> Result<
    ServiceRoot, ContainerError
  > {
    let service = services[node]
    let extraHosts: String = service.host.extraHosts.map { $0 + "\n" }.joined()
    do throws(ContainerError) {
      var builder = try RootBuilder(service, layer: layer, sharing: shared, on: stage)
      return .success(
        try builder.build(
          hosts: extraHosts + (access.names == .hostsFile ? hosts.file : hosts.file(of: node))))
    } catch {
      return .failure(error)
    }
  }

  /// Fills the ``BytecodeStore``, if this run is to do that. All programs must have ended.
  package func collectBytecode() {
    guard bytecode?.isCollecting == true else { return }
    _ = eddy_stage_visit(
      stage,
      { Unmanaged<ServiceRoots>.fromOpaque($0).takeUnretainedValue().staging?.mount.bytecode?.collect() },
      Unmanaged.passUnretained(self).toOpaque())
  }

  /// Empties a volume for a new container. Returns its directory.
  package func empty(volume name: String) throws(Errno) -> String? {
    try staging?.shared.empty(volume: name)
  }

  /// Gives a service a new root in ``all``, with an empty writable layer and the same volumes.
  package func replace(_ node: Int, with service: ServiceDefinition, hosts: Hosts) {
    services[node] = service
    self.hosts = hosts
    replaced.append(node)
    let result = eddy_stage_visit(
      stage, { Unmanaged<ServiceRoots>.fromOpaque($0).takeUnretainedValue().buildReplacement() },
      Unmanaged.passUnretained(self).toOpaque())
    if result < 0 { all[node] = .failure(.forbidden("namespaces", Errno(code: -result))) }
  }

  private func buildReplacement() {
    guard let staging, let node = replaced.last else { return }
    let result = eddy_stage_enter(staging.mount.path)
    guard result == 0 else {
      all[node] = .failure(.forbidden("mounts", Errno(code: -result)))
      return
    }
    discardedPaths = (try? all[node].get())?.writtenPaths ?? []
    let count: Int = replaced.count(where: { $0 == node })
    for other in services.indices {
      if other == node {
        all[node] = makeRoot(of: node, layer: "files.\(count + 1)", staging.shared, staging.mount)
      } else if staging.shared.hasUnfilledVolume(services[other]) {
        // As at the start of the run, the image of any service that mounts an empty volume may fill it.
        _ = makeRoot(of: other, layer: "unused.\(replaced.count)", staging.shared, staging.mount)
      }
    }
    staging.shared.sealVolumes()
  }
}

import CEddyVirtualProcess
import EddyContainers
import EddyEventLoop
import EddyProcess
import EddyVirtualDisk
import EddyVirtualKernel

/// The namespaces that a node's programs run in, with memory for their clocks.
final class Namespaces {
  /// The number of clocks. A process beyond them has one of its own, which costs calls.
  private static let clockCount: Int32 = 1 << 11

  /// The process IDs of a saved state, as in a stale lock file, must not be in use.
  private static let lastIDOfSavedState: Int = 30_000

  let number: Int
  private let lastID: Int32
  private var world: eddy_world
  private var used: Int32 = 0
  private var free: [Int32] = []
  private let isShared: Bool
  /// The files of its service, or why it has none; nil if it is no service's.
  private(set) var root: Result<ServiceRoot, ContainerError>?

  private(set) lazy var statusCache: StatusCache? = world.clocks.map {
    StatusCache(memory: $0 + Int(Self.clockCount) * Int(EDDY_PAGE_SIZE))
  }

  /// Nil if no namespace may be made here.
  ///
  /// - Parameters:
  ///   - node: The node's number. Nodes have other process ids than each other, as programs name files by them.
  ///   - hosts: The hosts of the cluster.
  ///   - isShared: Whether other nodes run in it too.
  ///   - directories: Those of a node without a root.
  ///   - isRestored: Whether the node starts from a saved state.
  init?(
    node: Int, hosts: Hosts, roots: ServiceRoots? = nil, directories: NodeDirectories? = nil,
    isShared: Bool = false, isRestored: Bool = false
  ) {
    number = node
    lastID = Int32(clamping: isRestored ? Self.lastIDOfSavedState : node * Int(EDDY_IDS_PER_WORLD))
    self.isShared = isShared
    root = roots?.all[node]
    world = eddy_world()
    if let roots, case .success(let own) = root {
      let result = own.path.withCString { path in
        withUnsafePointer(
          to: eddy_root(
            stage: roots.stage, path: path, clocks: own.clocks.number,
            memory_limit: Int64(own.memoryLimit ?? 0), keeps_network: roots.access.keepsNetwork)
        ) {
          begin(among: hosts, root: $0)
        }
      }
      guard result < 0 else { return }
      root = .failure(.forbidden("a private root directory and /proc", Errno(code: -result)))
    }
    if begin(among: hosts, root: nil, directories) < 0 { return nil }
  }

  private func begin(
    among hosts: Hosts, root: UnsafePointer<eddy_root>?, _ directories: NodeDirectories? = nil
  ) -> Int32 {
    let paths: [String] = directories.map { [$0.data, $0.working] } ?? []
    return withArgumentVector([hosts.hostName(of: number), hosts.file] + paths) { texts in
      var host = eddy_host(
        name: texts[0]!, address: hosts.number(of: number), number: UInt32(number + 1), hosts: texts[1]!,
        root: root,
        data_directory: texts[2], working_directory: paths.isEmpty ? nil : texts[3])
      return eddy_world_begin(Self.clockCount, lastID, &host, &world)
    }
  }

  /// The files that its programs see.
  var files: RootFolder { RootFolder("/proc/\(world.first_process)/root") }

  /// The path by which this process reaches the node's directory for the lines of the test; nil if it has none of its own.
  var outputDirectory: String? {
    if let root { return (try? root.get()).map { files.path + $0.output } }
    guard !isShared, let path = files.locate(EDDY_OUTPUT_FOLDER), let own = FileStatus(path) else {
      return nil
    }
    return own.device == FileStatus(path + "/..")?.device ? nil : path
  }

  var rootProblem: String? { if case .failure(let error) = root { "\(error)" } else { nil } }

  var hasOwnMounts: Bool { outputDirectory != nil }

  /// The mounts in the Compose file; nil if it is no service's.
  var serviceMounts: [MountEntry]? {
    guard case .success(let own) = root else { return nil }
    return own.mounts
  }

  /// Whether its network is another than the host's.
  var hasOwnNetwork: Bool { eddy_world_has_network(&world) }

  /// A Unix socket in the node's network.
  func makeSocket(isStream: Bool) -> Int32 { eddy_socket_make(&world, isStream) }

  /// Releases all but the mounts and the clocks.
  func retire() { eddy_world_retire(&world) }

  /// Kills all programs.
  deinit { eddy_world_end(&world) }

  /// Calls `start`. The programs that it starts are in these namespaces.
  func enter<Result>(_ start: () throws -> Result) rethrows -> Result {
    _ = eddy_world_enter(&world)
    defer { _ = eddy_world_enter(nil) }
    return try start()
  }

  /// Takes a clock that no process has, and its number; nil if there is none.
  func takeClock() -> (clock: SharedClock, index: Int32)? {
    guard let memory = world.clocks else { return nil }
    if free.isEmpty, used < Self.clockCount {
      free.append(used)
      used += 1
    }
    guard let place = free.popLast() else { return nil }
    let page = (memory + Int(place) * Int(EDDY_PAGE_SIZE)).assumingMemoryBound(to: ClockPage.self)
    return (SharedClock(page) { [weak self] in self?.free.append(place) }, place)
  }
}

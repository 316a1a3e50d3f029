import CEddyVirtualProcess
import EddyContainers
import EddyEventLoop
import EddyProcess
import EddyServices
import EddyVirtualDisk
import EddyVirtualKernel

/// How the next container of a service differs from the last, apart from its empty writable layer.
struct ContainerChange {
  var hasNewAddress = false
  /// An index of the service's versions; nil for the same version.
  var version: Int?
  var wipedVolumes: [String] = []
}

/// Gives the services of a run new containers: namespaces, a root and an address.
final class ContainerReplacer {
  var nodes: () -> [TracedNode] = { [] }
  private let services: [ServiceDefinition]
  private let roots: ServiceRoots
  private let fileTimes: FileTimes
  private var hosts: Hosts
  private var versions: [Int]
  /// Their mounts stay, because Linux would reuse the device numbers in an order that the seed does not determine.
  private var retired: [Namespaces] = []

  init(_ services: [ServiceDefinition], _ roots: ServiceRoots, _ hosts: Hosts, _ fileTimes: FileTimes) {
    self.services = services
    self.roots = roots
    self.hosts = hosts
    self.fileTimes = fileTimes
    versions = Array(repeating: 0, count: services.count)
  }

  /// The node must have no process. If the new root cannot be built, the start of its program says why.
  func replace(_ node: TracedNode, _ change: ContainerChange) throws {
    // A new thread or process would inherit the traps on rdtsc and cpuid.
    eddy_take_counter()
    defer { eddy_give_up_counter() }
    let number = node.number
    if let version = change.version { versions[number] = version }
    let service: ServiceDefinition = services[number].versions[versions[number]]
    node.setup.services?.all[number] = service
    if change.hasNewAddress { renewAddress(of: number) }
    try replaceRoot(of: node, with: service, wiping: change.wipedVolumes)
    guard let container = Namespaces(node: number, hosts: hosts, roots: roots) else {
      throw ContainerError.service("the namespaces of its new container cannot be created")
    }
    if let old = node.namespaces {
      old.retire()
      retired.append(old)
    }
    try node.enter(container)
  }

  private func replaceRoot(of node: TracedNode, with service: ServiceDefinition, wiping volumes: [String])
    throws
  {
    guard !volumes.isEmpty else { return roots.replace(node.number, with: service, hosts: hosts) }
    node.disk?.makeDurable()
    var directories: [String] = []
    for name in volumes {
      do {
        if let directory = try roots.empty(volume: name) { directories.append(directory) }
      } catch {
        throw ContainerError.service("the volume \(name) cannot be wiped: \(error)")
      }
    }
    // The disk must forget the old files before the copies from the image reuse their inodes.
    node.disk?.noticeOutsideChanges()
    let kept = Set<FileID>(directories.flatMap { FileTimes.files(below: $0) })
    roots.replace(node.number, with: service, hosts: hosts)
    node.disk?.noticeOutsideChanges()
    for directory in directories { fileTimes.noteCopies(below: directory, except: kept) }
  }

  private func renewAddress(of number: Int) {
    let old = hosts.line(of: number)
    hosts.renewAddress(of: number)
    let new = hosts.line(of: number)
    guard new != old else { return }
    for node in nodes() {
      node.kernel.net.setHosts(hosts)
      if node.number != number { replaceLine(old, with: new, inHostsFileOf: node) }
    }
  }

  /// Keeps whatever else the service has written there.
  private func replaceLine(_ old: String, with new: String, inHostsFileOf node: TracedNode) {
    // A node without a root sees the host's files.
    guard let namespaces = node.namespaces, case .success? = namespaces.root,
      let path = namespaces.files.locate("/etc/hosts"), FileStatus(path)?.isRegular == true,
      var bytes = try? FileSystem.bytes(of: path),
      let range = bytes.firstRange(of: Array("\n\(old)\n".utf8))
    else { return }
    bytes.replaceSubrange(range, with: Array("\n\(new)\n".utf8))
    do {
      let file = try RealFile(path, writes: true)
      try file.write(bytes, at: 0)
      try file.resize(to: bytes.count)
      fileTimes.created(at: path, now: node.kernel.wallTime)
    } catch {
      node.kernel.warn(
        "/etc/hosts of \(node.name) still has the old address of a recreated service: \(error)",
        about: "stale-hosts \(node.name)")
    }
  }
}

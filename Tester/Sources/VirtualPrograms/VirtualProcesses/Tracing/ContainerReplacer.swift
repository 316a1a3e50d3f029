import CEddyVirtualProcess
import EddyContainers
import EddyEventLoop
import EddyProcess
import EddyServices
import EddyVirtualDisk
import EddyVirtualKernel

/// How the next container of a service differs from the last, apart from its empty writable layer.
struct ContainerChange {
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
  /// The last address of each service whose next container has another.
  private var oldAddresses: [Int: String] = [:]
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
    try replaceRoot(of: node, with: service, wiping: change.wipedVolumes)
    guard let container = Namespaces(node: number, hosts: hosts, roots: roots) else {
      throw ContainerError.service("the namespaces of its new container cannot be created")
    }
    if let old = node.namespaces {
      old.retire()
      retired.append(old)
    }
    try node.enter(container)
    report(change, of: service, on: node)
  }

  private func report(_ change: ContainerChange, of service: ServiceDefinition, on node: TracedNode) {
    let wiped: [String] = change.wipedVolumes.compactMap { (name: String) -> String? in
      service.files.mounts.first { $0.source == .volume(name) }?.target
    }
    let address: [String] = oldAddresses.removeValue(forKey: node.number).map { [$0] } ?? []
    var message = IPCMessage()
    for texts in [roots.discardedPaths, wiped, address] {
      message.put(list: texts) { $0.put(bytes: Array($1.utf8)) }
    }
    node.report(NodeEvent(.newContainer, bytes: message.bytes))
  }

  private func replaceRoot(of node: TracedNode, with service: ServiceDefinition, wiping volumes: [String])
    throws
  {
    guard !volumes.isEmpty else { return roots.replace(node.number, with: service, hosts: hosts) }
    let disks: [ProgramDisk] = nodes().compactMap { (owner: TracedNode) -> ProgramDisk? in
      services.ownVolumes(of: owner.number).contains(where: { volumes.contains($0) }) ? owner.disk : nil
    }
    for disk in disks { disk.makeDurable() }
    var directories: [String] = []
    for name in volumes {
      do {
        if let directory = try roots.empty(volume: name) { directories.append(directory) }
      } catch {
        throw ContainerError.service("the volume \(name) cannot be wiped: \(error)")
      }
    }
    // The disk must forget the old files before the copies from the image reuse their inodes.
    for disk in disks { disk.noticeOutsideChanges() }
    let kept = Set<FileID>(directories.flatMap { FileTimes.files(below: $0) })
    roots.replace(node.number, with: service, hosts: hosts)
    for disk in disks { disk.noticeOutsideChanges() }
    for directory in directories { fileTimes.noteCopies(below: directory, except: kept) }
  }

  /// A service whose address changes must get a new container before it starts.
  func apply(_ change: EndpointChange) {
    let old: InternetAddress = hosts.address(of: change.node)
    switch change.endpoint {
    case .attached: hosts.attach(change.node, atNewAddress: false)
    case .attachedAtNewAddress: hosts.attach(change.node, atNewAddress: true)
    case .detached: hosts.detach(change.node)
    case .removed: hosts.remove(change.node)
    }
    let hasMoved: Bool = hosts.address(of: change.node) != old
    if hasMoved { oldAddresses[change.node] = old.description }
    let stacks: [NetStack] = nodes().map { $0.kernel.net }
    for stack in stacks {
      stack.setHosts(hosts)
      if hasMoved { stacks[change.node].skipPorts(usedBy: stack) }
    }
  }
}

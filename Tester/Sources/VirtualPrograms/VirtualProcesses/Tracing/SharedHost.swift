import EddyProcess
import EddyServices
import EddyVirtualDisk
import EddyVirtualKernel

/// What the nodes of a run have in common through the host's file system and CPU.
final class SharedHost {
  let fileTimes: FileTimes
  /// Nil without `--delay-threads`.
  let sites: SiteSelection?
  /// When and where a thread was first preempted.
  var firstPreemption: String?
  /// Whether Linux may send signals that no stop announces, such as those of a terminal.
  var hasUnannouncedSignals: Bool = false
  /// For each node, the other nodes that can wake its threads through a socket, a FIFO, a lock or inotify.
  private(set) var peers: [[Int]]
  /// The node that has bound each Unix socket with a path.
  private var socketOwners: [FileID: Int] = [:]
  /// The same for paths that are not UTF-8, by file name.
  private var socketOwnersByName: [Substring: Int] = [:]

  init(_ setup: NodeSetup) {
    let hasOwnRoots: Bool = setup.hasRoots
    fileTimes = FileTimes(
      startTime: setup.date.map { $0 * 1_000_000_000 } ?? NodeClock.defaultDate, hasOwnRoots: hasOwnRoots,
      projectTimes: setup.projectTimes)
    sites = setup.delays.map { SiteSelection(seed: $0.seed) }
    let services = setup.services?.all ?? []
    peers = setup.hosts.names.indices.map { node in
      services.indices.filter { $0 != node && Self.shareWritableFiles(services[node], services[$0]) }
    }
  }

  private static func shareWritableFiles(_ a: ServiceDefinition, _ b: ServiceDefinition) -> Bool {
    a.versions.flatMap(\.files.mounts).contains { first in
      b.versions.flatMap(\.files.mounts).contains { second in
        guard !first.isReadOnly || !second.isReadOnly else { return false }
        switch (first.source, second.source) {
        case (.volume(let x), .volume(let y)): return x == y
        case (.path(let x), .path(let y)):
          guard let x = try? FileSystem.realPath(x), let y = try? FileSystem.realPath(y) else { return false }
          return x.path(below: y) != nil || y.path(below: x) != nil
        default: return false
        }
      }
    }
  }

  func didBindSocket(at path: String, by thread: VirtualThread, of node: Int, wallTime: Int) {
    if let name = undecodableName(path) { socketOwnersByName[name] = node }
    guard let file = locate(path, thread), let status = FileStatus(file) else { return }
    socketOwners[status.id] = node
    fileTimes.created(at: file, now: wallTime)
  }

  /// False if a path leads to a socket of the host. A socket of another node makes the two nodes peers.
  func mayReachSocket(at path: String, by thread: VirtualThread, of node: Int) -> Bool {
    let owner: Int?
    if let status = locate(path, thread).flatMap({ FileStatus($0, followsLink: true) }), status.isSocket {
      owner = socketOwners[status.id]
    } else if let name = undecodableName(path) {
      owner = socketOwnersByName[name]
    } else {
      // The path leads to no socket, and Linux reports the error.
      return true
    }
    guard let owner else { return false }
    if owner != node, !peers[node].contains(owner) {
      peers[node].append(owner)
      peers[owner].append(node)
    }
    return true
  }

  private func locate(_ path: String, _ thread: VirtualThread) -> String? {
    thread.hostPath(of: path, from: nil, hasOwnRoot: true, followsLast: true)
  }

  /// The file name, if a path is not UTF-8 and so cannot be looked up.
  private func undecodableName(_ path: String) -> Substring? {
    path.unicodeScalars.contains("\u{FFFD}") ? path.split(separator: "/").last : nil
  }
}

import EddyEventLoop
import EddyProcess
import EddyRunner
import EddyVirtualDisk

/// The files that the nodes of a job have written. Other jobs share the disk, so its free space says nothing about one job.
package struct JobFiles {
  private struct Identity: Hashable {
    let device, inode: UInt64
    init(_ file: FileStatus) { (device, inode) = (file.device, file.inode) }
  }

  /// The inodes of the files that nodes have created outside of their directories, by path.
  package final class Created {
    fileprivate var inodes: [String: UInt64] = [:]
    /// The paths at which no file existed before a node created it, with their latest inodes. Running jobs count too.
    fileprivate var newPaths: [String: UInt64] = [:]

    package init() {}
  }

  /// What an empty file counts, in bytes: a disk can run out of inodes too.
  private static let smallestSize = 4_096
  /// The directories in memory that each node has to itself in virtual time.
  private static let privateDirectories = ["/tmp/eddy-node", "/tmp/eddy-output", "/dev/shm"]

  /// The files of the jobs that have ended. Temporary files of running jobs do not count for this job.
  private let earlier: Created
  private let created = Created()
  /// The files that a node was seen to have open for writing, with their first and latest sizes.
  private var opened: [Identity: (path: String, first: Int, latest: Int)] = [:]

  init(_ earlier: Created) { self.earlier = earlier }

  /// Makes this process, which is a job, report the files that its nodes create.
  package static func startReporting(to send: @escaping (JobMessage) -> Void) {
    NewFiles.observer = { name in
      guard !name.path.hasPrefix(Runner.dataDirectoryPrefix) else { return }
      send(
        .created(path: name.path, inode: name.inode, isReplacement: name.isReplacement, origin: name.origin))
    }
  }

  /// Records a new or renamed file.
  func add(_ path: String, inode: UInt64, isReplacement: Bool, origin: String?) {
    // A file of the user stays the user's under another name.
    if let origin, earlier.newPaths[origin] != inode { return }
    created.inodes[path] = inode
    if !isReplacement || earlier.newPaths[path] != nil { earlier.newPaths[path] = inode }
  }

  /// The created files that still exist. A file that has replaced a file of the user is the user's.
  private var leftovers: [(path: String, status: FileStatus)] {
    earlier.inodes.merging(created.inodes) { $1 }.compactMap { path, inode in
      guard earlier.newPaths[path] != nil, let status = FileStatus(path) else { return nil }
      return status.inode == inode ? (path, status) : nil
    }
  }

  /// Makes the remaining files count for later jobs.
  func finish() { earlier.inodes = leftovers.reduce(into: [:]) { $0[$1.path] = $1.status.inode } }

  /// The bytes that would remain after the job.
  var leftoverSize: Int { leftovers.reduce(0) { $0 + Self.size(of: $1.status) } }

  /// Removes the files that the nodes have created. Files that existed before the job stay.
  func removeLeftovers() { for file in leftovers { try? FileSystem.remove(file.path) } }

  /// The bytes that the nodes' files occupy now.
  ///
  /// - Complexity: O(files + open descriptors).
  mutating func measure(job: Int32, nodes: [Int32]) -> Int {
    var sizes = growthOfOpenedFiles(nodes)
    for file in leftovers { sizes[Identity(file.status)] = Self.size(of: file.status) }
    for directory in Self.directories(job: job, nodes: nodes) { Self.addTree(directory, to: &sizes) }
    return sizes.values.reduce(0, +)
  }

  /// The bytes that a file occupies, or a directory with its content.
  package static func size(ofTree path: String) -> Int {
    var sizes: [Identity: Int] = [:]
    addTree(path, to: &sizes)
    return sizes.values.reduce(0, +)
  }

  private static func size(of file: FileStatus) -> Int { max(smallestSize, file.allocatedSize) }

  private static func addTree(_ root: String, to sizes: inout [Identity: Int]) {
    var paths = [root]
    while let path = paths.popLast() {
      guard let file = FileStatus(path), sizes.updateValue(size(of: file), forKey: Identity(file)) == nil,
        file.isDirectory
      else { continue }
      paths += entries(of: path)
    }
  }

  private static func entries(of directory: String) -> [String] {
    ((try? FileSystem.entries(of: directory)) ?? []).map { "\(directory)/\($0)" }
  }

  /// The directories that belong to the job's nodes alone.
  private static func directories(job: Int32, nodes: [Int32]) -> [String] {
    let data = entries(of: "/proc/\(job)/fd").compactMap { link -> String? in
      guard let path = try? FileSystem.targetOfLink(link) else { return nil }
      // A run in real time keeps the data directories next to its history.
      return path.hasSuffix("/history.jsonl")
        ? path.parentPath + "/node-data" : Runner.dataDirectory(lockedBy: path)
    }
    let mounts = privateDirectories.flatMap { directory in
      let shared = FileStatus(directory)?.device
      return nodes.map { "/proc/\($0)/root\(directory)" }.filter { FileStatus($0)?.device != shared }
    }
    return data + mounts
  }

  /// Finds the writes to files that have no name, or that the job has not reported.
  private mutating func growthOfOpenedFiles(_ nodes: [Int32]) -> [Identity: Int] {
    var current = opened.filter { FileStatus($0.value.path).map(Identity.init) == $0.key }
    for link in nodes.flatMap({ Self.entries(of: "/proc/\($0)/fd") }) {
      // The permissions of the link are the descriptor's access mode.
      guard let file = FileStatus(link, followsLink: true), file.isRegular,
        let mode = FileStatus(link)?.permissions, mode & 0o200 != 0,
        let path = try? FileSystem.targetOfLink(link)
      else { continue }
      let first = file.links == 0 ? 0 : opened[Identity(file)]?.first ?? file.allocatedSize
      current[Identity(file)] = (path, first, file.allocatedSize)
    }
    opened = current
    return current.mapValues { max(0, $0.latest - $0.first) }
  }
}

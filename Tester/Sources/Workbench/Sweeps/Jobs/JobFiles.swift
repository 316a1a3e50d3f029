import EddyEventLoop
import EddyProcess
import EddyRunner

/// The files that the nodes of a job have written. Other jobs share the disk, so its free space says nothing about one job.
package struct JobFiles {
  private struct Identity: Hashable {
    let device, inode: UInt64
    init(_ file: FileStatus) { (device, inode) = (file.device, file.inode) }
  }

  /// What an empty file counts, in bytes: a disk can run out of inodes too.
  private static let smallestSize = 4_096
  /// The directories in memory that each node has to itself.
  private static let privateDirectories = ["/dev", "/dev/shm", "/tmp/eddy-output"]

  /// The files that a node was seen to have open for writing, with their first and latest sizes.
  private var opened: [Identity: (path: String, first: Int, latest: Int)] = [:]

  /// The bytes that the nodes' files occupy now.
  ///
  /// - Complexity: O(files + open descriptors).
  mutating func measure(job: Int32, nodes: [Int32]) -> Int {
    var sizes = growthOfOpenedFiles(nodes)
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

  /// Finds the writes to files that have no name, or that are outside of those directories.
  private mutating func growthOfOpenedFiles(_ nodes: [Int32]) -> [Identity: Int] {
    var current = opened.filter { FileStatus($0.value.path).map(Identity.init) == $0.key }
    for link in nodes.flatMap({ Self.entries(of: "/proc/\($0)/fd") }) {
      // The permissions of the link are the descriptor's access mode.
      guard let file = FileStatus(link, followsLink: true), file.isRegular,
        let mode = FileStatus(link)?.permissions, mode & 0o200 != 0,
        let path = try? FileSystem.targetOfLink(link),
        // A file in a private layer counts with that layer.
        file.links == 0 || FileStatus(path).map(Identity.init) == Identity(file)
      else { continue }
      let first = file.links == 0 ? 0 : opened[Identity(file)]?.first ?? file.allocatedSize
      current[Identity(file)] = (path, first, file.allocatedSize)
    }
    opened = current
    return current.mapValues { max(0, $0.latest - $0.first) }
  }
}

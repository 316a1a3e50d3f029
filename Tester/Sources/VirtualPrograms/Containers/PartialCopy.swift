import CEddyVirtualProcess
import EddyEventLoop
import EddyProcess
import EddyVirtualDisk

/// Puts a directory of the host on a simulated disk, without copying the large parts that a command does not change.
///
/// A home directory is too large to copy for each run. So only the directories on the way to a changed path are copied.
/// Their other subdirectories and large files are mount points for the originals, which are below a writable layer.
struct PartialCopy {
  /// A mount point cannot be removed or renamed, so a small directory is copied whole.
  private static let wholeLimit: (entries: Int, bytes: Int) = (300, 4 << 20)
  private static let largeFile: Int = 64 << 10

  /// Where the original is shown, and where the copy goes.
  let original: String
  let copy: String
  /// The paths that the command changes, below the directory.
  let changed: Set<String>
  /// The paths below the copy on which the original has to be mounted.
  private(set) var mountPoints: [String] = []

  init(of original: String, at copy: String, changed: [String]) {
    (self.original, self.copy, self.changed) = (original, copy, Set(changed))
  }

  mutating func make() throws(Errno) {
    let (files, isComplete) = FileSystem.files(below: original, limit: Self.wholeLimit.entries) { _, _ in
      false
    }
    let isSmall: Bool = isComplete && files.reduce(0) { $0 + $1.info.size } <= Self.wholeLimit.bytes
    let parents: [String] = changed.flatMap { sequence(first: $0) { $0.count > 1 ? $0.parentPath : nil } }
    if isSmall {
      try copyEntry("")
    } else {
      try copyEntries(of: "", parents: Set(parents))
    }
    try restoreHardLinks()
  }

  private func restoreHardLinks() throws(Errno) {
    var first: [FileID: String] = [:]
    for (path, _) in FileSystem.files(below: copy, limit: .max, skips: { _, _ in false }).files {
      guard let status = path.path(below: copy).flatMap({ FileStatus(original + $0) }), status.links > 1
      else { continue }
      guard let other = first[status.id] else {
        first[status.id] = path
        continue
      }
      try FileSystem.remove(path)
      try FileSystem.hardLink(path, to: other)
    }
  }

  private func isLinkToChanged(_ file: FileStatus) -> Bool {
    file.links > 1 && changed.contains { FileStatus(original + $0)?.id == file.id }
  }

  /// Other programs may remove files meanwhile, above all in `/tmp`.
  private func copyEntry(_ path: String) throws(Errno) {
    do { try Errno.check(eddy_file_copy(original + path, copy + path)) } catch {
      if error != .noSuchFile || FileStatus(original + path) != nil { throw error }
    }
  }

  private mutating func copyEntries(of directory: String, parents: Set<String>) throws(Errno) {
    try FileSystem.makeDirectories(copy + directory)
    for path in try FileSystem.entries(of: original + directory).map({ "\(directory)/\($0)" }) {
      guard let status = FileStatus(original + path) else { continue }
      if changed.contains(path)
        || !status.isDirectory && (status.size < Self.largeFile || isLinkToChanged(status))
      {
        try copyEntry(path)
      } else if status.isDirectory, parents.contains(path) {
        try copyEntries(of: path, parents: parents)
      } else {
        if status.isDirectory { try FileSystem.makeDirectories(copy + path) }
        mountPoints.append(path)
      }
    }
    try Errno.check(eddy_file_resemble(copy + directory, original + directory))
  }
}

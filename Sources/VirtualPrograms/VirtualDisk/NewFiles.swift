import EddyProcess
import EddyVirtualKernel

/// Reports the regular files that the programs of a run create on the host file system.
package struct NewFiles {
  /// Gets each real path that such a file is given, and whether a file from before the run had that path.
  package typealias Observer = (_ path: String, _ inode: UInt64, _ isReplacement: Bool) -> Void

  /// Set before the first run, and never again.
  nonisolated(unsafe) package static var observer: Observer?

  private var files: Set<FileID> = []
  /// The real paths of old files that the run has tried to remove or rename. A new file at such a path replaces an old file.
  private var oldPaths: Set<String> = []

  mutating func created(_ file: FileStatus, at path: String) {
    guard Self.observer != nil else { return }
    files.insert(file.id)
    named(file, path)
  }

  /// Takes a path that is about to be removed, renamed or replaced.
  mutating func willChange(_ path: String) {
    guard Self.observer != nil, let file = FileStatus(path), file.isRegular, !files.contains(file.id),
      let real = Paths.real(path)
    else { return }
    oldPaths.insert(real)
  }

  /// Takes a path that was renamed or linked. Files that existed before the run are ignored.
  func named(_ file: FileStatus, _ path: String) {
    if file.isDirectory, !files.isEmpty {
      for entry in FileSystem.files(below: path, limit: 100_000, skips: { _, _ in false }).files
      where entry.info.isRegular {
        named(entry.info, entry.path)
      }
    }
    // On the host, a path in a node's private mount leads to another file, or to none.
    guard files.contains(file.id), let real = Paths.real(path), FileStatus(real)?.id == file.id else {
      return
    }
    Self.observer?(real, file.inode, oldPaths.contains(real))
  }
}

import EddyProcess
import EddyVirtualKernel

/// Reports the regular files that the programs of a run create or rename on the host file system.
package struct NewFiles {
  /// A path that a file has been given.
  package struct Name {
    package let path: String
    package let inode: UInt64
    /// Whether a file from before the run had this path.
    package let isReplacement: Bool
    /// The previous path of a file from before the run; nil if the run has created the file.
    package let origin: String?
  }

  /// Set before the first run, and never again.
  nonisolated(unsafe) package static var observer: ((Name) -> Void)?

  private var files: Set<FileID> = []
  /// The real paths of old files that the run has tried to remove or rename. A new file at such a path replaces an old file.
  private var oldPaths: Set<String> = []
  /// The path at which each such old file was last seen.
  private var origins: [FileID: String] = [:]

  mutating func created(_ file: FileStatus, at path: String) {
    guard Self.observer != nil else { return }
    files.insert(file.id)
    named(file, path)
  }

  /// Takes a path that is about to be removed, renamed or replaced.
  mutating func willChange(_ path: String, by change: FileCall.EntryChange) {
    guard Self.observer != nil, let status = FileStatus(path) else { return }
    // Only a rename affects the files below a directory.
    guard !status.isDirectory || change == .rename || change == .exchange else { return }
    for (path, file) in Self.regularFiles(at: path, status) where !files.contains(file.id) {
      guard let real = Paths.real(path) else { continue }
      oldPaths.insert(real)
      origins[file.id] = real
    }
  }

  /// Takes a path that was renamed or linked.
  func named(_ status: FileStatus, _ path: String) {
    guard !files.isEmpty || !origins.isEmpty else { return }
    for (path, file) in Self.regularFiles(at: path, status) { report(file, path) }
  }

  /// The file itself, or the files below a directory.
  private static func regularFiles(at path: String, _ status: FileStatus) -> [(
    path: String, info: FileStatus
  )] {
    let all =
      status.isDirectory
      ? FileSystem.files(below: path, limit: 100_000, skips: { _, _ in false }).files : [(path, status)]
    return all.filter(\.info.isRegular)
  }

  private func report(_ file: FileStatus, _ path: String) {
    let isNew = files.contains(file.id)
    // On the host, a path in a node's private mount leads to another file, or to none.
    guard isNew || origins[file.id] != nil, let real = Paths.real(path), FileStatus(real)?.id == file.id
    else { return }
    let origin = isNew ? nil : origins[file.id]
    Self.observer?(
      Name(path: real, inode: file.inode, isReplacement: oldPaths.contains(real), origin: origin))
  }
}

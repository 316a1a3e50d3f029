import EddyProcess
package import EddyVirtualKernel

/// Finds the calls with which a node that has no private layer would change a file of the host.
package struct HostWatch {
  /// These lead to files that the process has already opened, or to the process itself.
  private static let ownPaths: [String] = [
    "/dev/stdin", "/dev/stdout", "/dev/stderr", "/dev/fd", "/proc/self", "/proc/thread-self",
  ]

  private let directories: [String]

  /// - Parameter directories: The node's own directories, as it sees them.
  package init(directories: [String]) {
    self.directories = directories.map { Paths.real($0) ?? $0 } + Self.ownPaths
  }

  /// The first file outside of those directories that a call would change.
  package func foreignFile(in call: Syscall, by thread: VirtualThread, on host: any DiskHost) -> String? {
    for change in PathChange.all(in: call, host, thread.process) {
      guard let given = path(of: change.path, thread, host),
        !Self.ownPaths.contains(where: { given.path(below: $0) != nil })
      else { continue }
      let root = RootFolder("/proc/\(thread.id)/root")
      guard let path = root.resolve(given, followsLast: change.followsLink), !isOwn(path) else { continue }
      if hasEffect(change, on: root.path + path, parent: root.path + path.parentPath + "/") { return path }
    }
    return nil
  }

  /// Nil if Linux rejects the path, or if it is that of a pipe or a socket.
  private func path(of name: FileCall.Path, _ thread: VirtualThread, _ host: any DiskHost) -> String? {
    guard let bytes = name.address == 0 ? [] : host.pathBytes(at: name.address, of: thread.process) else {
      return nil
    }
    let path = String(decoding: bytes, as: UTF8.self)
    guard !path.isAbsolute else { return path }
    let link: String = "/proc/\(thread.id)/" + (name.directory.map { "fd/\($0)" } ?? "cwd")
    guard let base = try? FileSystem.targetOfLink(link), base.isAbsolute else { return nil }
    return "\(base)/\(path)"
  }

  private func isOwn(_ path: String) -> Bool {
    let names: [String] = path.pathNames
    // A named semaphore is usually removed at once.
    return directories.contains { path.path(below: $0) != nil } || path.hasPrefix("/dev/shm/sem.")
      || names.count > 2 && names[0] == "proc" && Int(names[1]) != nil
  }

  private func hasEffect(_ change: PathChange, on path: String, parent: String) -> Bool {
    // A name that is not UTF-8 cannot be looked up.
    if path.unicodeScalars.contains("\u{FFFD}") { return true }
    guard let status = FileStatus(path + (path.hasSuffix("/root") ? "/" : "")) else {
      return change.condition != .exists && FileStatus(parent) != nil
    }
    return change.condition != .isMissing && !(change.opens && status.isCharacterDevice)
  }
}

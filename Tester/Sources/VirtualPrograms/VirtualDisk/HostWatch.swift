import EddyProcess
package import EddyVirtualKernel

/// Finds the calls with which a node that has no private layer would change a file of the host.
package struct HostWatch {
  private let directories: [String]

  /// - Parameter directories: The node's own directories, as it sees them.
  package init(directories: [String]) {
    self.directories = directories.map { Paths.real($0) ?? $0 }
  }

  /// The first file outside of those directories that a call would change.
  package func foreignFile(in call: Syscall, by thread: VirtualThread, on host: any DiskHost) -> String? {
    for change in PathChange.all(in: call, host, thread.process) {
      guard let given = path(of: change.path, thread, host),
        let path = resolve(given, followsLast: change.followsLink, in: thread), !isOwn(path)
      else { continue }
      let root: String = "/proc/\(thread.id)/root"
      if hasEffect(change, on: root + path, parent: root + path.parentPath + "/") { return path }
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

  /// Follows the links as the thread would, for which `/proc/self` is another directory than for this process.
  private func resolve(_ path: String, followsLast: Bool, in thread: VirtualThread) -> String? {
    let resolved: Paths.Components<String>? = Paths.resolve(
      Paths.Components(path), parent: "..", followsLast: followsLast
    ) {
      let isOwn: Bool =
        $0.names.starts(with: ["proc", "self"]) || $0.names.starts(with: ["proc", "thread-self"])
      let names: [String] = isOwn ? Array($0.names.dropFirst(2)) : ["root"] + $0.names
      return (try? FileSystem.targetOfLink("/proc/\(thread.id)/" + names.joined(separator: "/"))).map(
        Paths.Components.init)
    }
    return resolved?.names.map { "/" + $0 }.joined()
  }

  private func isOwn(_ path: String) -> Bool {
    let names: [String] = path.pathNames
    // A named semaphore is usually removed at once.
    return directories.contains { path.path(below: $0) != nil } || path.hasPrefix("/dev/shm/sem.")
      || names.count > 2 && names[0] == "proc" && (Int(names[1]) != nil || names[1].hasSuffix("self"))
      || path.hasSuffix(" (deleted)")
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

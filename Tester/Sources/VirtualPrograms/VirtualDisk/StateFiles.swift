import EddyProcess
package import EddyVirtualKernel

extension DiskHost {
  /// Whether a call writes or creates a file that may hold a program's state. Files below `/dev`, which include the SDK's
  /// file, and Python's bytecode cache hold no state.
  package func writesState(_ call: Syscall, by thread: VirtualThread) -> Bool {
    let process = thread.process
    let path: String?
    switch FileCall(call, self, process) {
    case .write(let write): path = regularFile(write.fd, of: process)
    case .ftruncate(let fd, _), .fallocate(let fd, _, _), .mmap(let fd): path = regularFile(fd, of: process)
    case .open(let name, let flags) where flags.creates: path = self.path(name, of: process)
    case .mkdir(let name): path = self.path(name, of: process)
    default: path = nil
    }
    return path.map { holdsState($0) } ?? false
  }

  /// The file or directory that a call changes or syncs, as the program sees it. Nil if it holds no state, or has no name.
  package func stateFile(of call: FileCall, in process: VirtualProcess) -> String? {
    let path: String?
    switch call {
    case .write(let write): path = regularFile(write.fd, of: process)
    case .ftruncate(let fd, _), .fallocate(let fd, _, _), .mmap(let fd): path = regularFile(fd, of: process)
    case .sync(let fd?, _):
      let target = try? FileSystem.targetOfLink("/proc/\(process.id)/fd/\(fd)")
      path = target?.hasPrefix("/") == true ? target : nil
    case .open(let name, _), .mkdir(let name), .truncate(let name, _): path = self.path(name, of: process)
    case .changeEntries(let names, _): path = names.first.flatMap { self.path($0, of: process) }
    default: path = nil
    }
    guard let path, holdsState(path), !path.hasSuffix(" (deleted)") else { return nil }
    return path
  }

  /// The absolute form of each path that a call takes, such as the old and the new name of a rename.
  package func absoluteNames(in call: FileCall, of process: VirtualProcess) -> [String] {
    let names: [FileCall.Path] =
      switch call {
      case .open(let name, _), .mkdir(let name), .truncate(let name, _): [name]
      case .changeEntries(let names, _): names
      default: []
      }
    return names.map { absoluteName($0, of: process) }
  }

  /// The file whose permissions or times a call changes, as the program sees it. Nil if it holds no state.
  package func stateFile(of call: AttributeCall, in process: VirtualProcess) -> String? {
    let path: String? =
      switch call.target {
      case .descriptor(let fd): try? FileSystem.targetOfLink("/proc/\(process.id)/fd/\(fd)")
      case .path(let name, _): absoluteName(name, of: process)
      }
    return path.flatMap { $0.hasPrefix("/") && holdsState($0) && !$0.hasSuffix(" (deleted)") ? $0 : nil }
  }

  private func absoluteName(_ name: FileCall.Path, of process: VirtualProcess) -> String {
    var path: String = path(name, of: process) ?? ""
    if !path.hasPrefix("/") {
      let link: String = "/proc/\(process.id)/" + (name.directory.map { "fd/\($0)" } ?? "cwd")
      path = "\((try? FileSystem.targetOfLink(link)) ?? "")/\(path)"
    }
    var parts: [Substring] = []
    for part in path.split(separator: "/") where part != "." {
      if part == ".." { _ = parts.popLast() } else { parts.append(part) }
    }
    return "/" + parts.joined(separator: "/")
  }

  package func holdsState(_ path: String) -> Bool {
    let stateless = ["/dev/", "/proc/", "/memfd:", "/tmp/eddy-output/"]
    return !stateless.contains(where: path.hasPrefix) && !path.contains("__pycache__")
  }

  private func path(_ name: FileCall.Path, of process: VirtualProcess) -> String? {
    pathBytes(at: name.address, of: process).map { String(decoding: $0, as: UTF8.self) }
  }

  /// The path of an open file, as its process sees it. Nil if the file is not a regular file or is read-only.
  private func regularFile(_ fd: Int32, of process: VirtualProcess) -> String? {
    guard writableFile(fd, in: process) != nil else { return nil }
    return try? FileSystem.targetOfLink("/proc/\(process.id)/fd/\(fd)")
  }
}

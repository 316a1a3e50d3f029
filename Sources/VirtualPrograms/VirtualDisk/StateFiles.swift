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
    guard let path else { return false }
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

import EddyProcess
import EddyVirtualDisk
import EddyVirtualKernel

extension StopHandler {
  /// Explains an `EXDEV` that comes from overlayfs, and not from two different mounts.
  func warnOfUnmovableDirectory(_ call: Syscall, _ thread: VirtualThread) {
    guard setup.services != nil, let change = FileCall(call, host, thread.process) else { return }
    let names: [String] = host.absoluteNames(in: change, of: thread.process)
    guard names.count == 2 else { return }
    let directories: [FileStatus] = [names[0], names[1].parentPath].compactMap {
      (name: String) -> FileStatus? in
      thread.hostPath(of: name, from: nil, hasOwnRoot: true, followsLast: false).flatMap { FileStatus($0) }
    }
    guard directories.count == 2, directories[0].isDirectory, directories[0].device == directories[1].device
    else { return }
    kernel.warn(
      """
      \(node.name) could not rename the directory \(names[0]) (EXDEV), because it is older than the run. As in Docker, that \
      fails within an image. Elsewhere, it works only if Eddy runs as root
      """, about: "rename \(names[0])")
  }
}

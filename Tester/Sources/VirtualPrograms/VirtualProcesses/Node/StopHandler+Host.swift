import EddyHistory
import EddyVirtualDisk
import EddyVirtualKernel

// Keeps a node without a private layer from changing the host's files.

extension StopHandler {
  /// Nil if the call is to be handled as usual.
  func protectHost(from call: Syscall, of thread: VirtualThread) -> Step? {
    guard let hostWatch else { return nil }
    guard let path = hostWatch.foreignFile(in: call, by: thread, on: host) else {
      return PathChange.isOnlyWatched(call) ? run(thread) : nil
    }
    let isOfJVM: Bool = path.hasPrefix("/tmp/hsperfdata_")
    // That directory is one of the node's mounts.
    if isOfJVM, table.namespaces?.hasOwnMounts == true {
      return PathChange.isOnlyWatched(call) ? run(thread) : nil
    }
    // Python and the JVM do without these files.
    if isOfJVM || path.contains("/__pycache__") {
      return emulate(ErrorNumber.EROFS.result, thread)
    }
    guard case .readOnly = setup.hostFiles else {
      points.report(NodeEvent(.needsOtherFiles))
      node.halt()
      return .waits
    }
    kernel.warn(
      "\(node.name) could not write \(path.visible(limit: 200)) (EROFS), because this machine allows no private layer "
        + "over its files. Write to $EDDY_DATA_DIR or the working directory",
      about: "host files")
    return emulate(ErrorNumber.EROFS.result, thread)
  }
}

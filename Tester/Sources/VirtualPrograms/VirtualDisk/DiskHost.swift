import CEddyVirtualProcess
package import EddyProcess
package import EddyVirtualKernel

/// The disk's access to the processes that use it.
package protocol DiskHost: HostKernel {
  /// Calls `body` with a duplicate of a process's descriptor. Returns nil if the descriptor is not open.
  func withDuplicate<Result>(of fd: Int32, in process: VirtualProcess, _ body: (Int32) -> Result) -> Result?

  /// Nil unless the descriptor is a regular file that is open for writing.
  func writableFile(_ fd: Int32, in process: VirtualProcess) -> FileStatus?
}

extension DiskHost {
  func status(of fd: Int32, in process: VirtualProcess) -> FileStatus? {
    withDuplicate(of: fd, in: process, FileStatus.init(of:)) ?? nil
  }

  /// Nil if Linux rejects a sync of the descriptor at once: it is no file or directory, or was opened with `O_PATH`.
  func syncableFile(_ fd: Int32, in process: VirtualProcess) -> FileStatus? {
    withDuplicate(of: fd, in: process) { duplicate in
      guard let status = FileStatus(of: duplicate), status.isRegular || status.isDirectory else { return nil }
      return FileCall.OpenFlags(eddy_disk_flags(duplicate)).isOnlyPath ? nil : status
    } ?? nil
  }

  package func writableFile(_ fd: Int32, in process: VirtualProcess) -> FileStatus? {
    withDuplicate(of: fd, in: process, Self.writableFile(at:)) ?? nil
  }

  /// The same for a descriptor in Eddy's process.
  package static func writableFile(at duplicate: Int32) -> FileStatus? {
    guard let status = FileStatus(of: duplicate), status.isRegular else { return nil }
    return FileCall.OpenFlags(eddy_disk_flags(duplicate)).isWritable ? status : nil
  }

  /// Reads a null-terminated path from a process's memory. Nil if the path is not mapped or too long.
  func pathBytes(at address: UInt64, of process: VirtualProcess) -> [UInt8]? {
    var bytes: [UInt8] = []
    // Each read ends at a page boundary, because the next page may not be mapped.
    while !bytes.contains(0) {
      let next = address &+ UInt64(bytes.count)
      var part = [UInt8](repeating: 0, count: min(256, Range.pageSize - Int(next % UInt64(Range.pageSize))))
      guard bytes.count < Range.pageSize, part.withUnsafeMutableBytes({ read(process, at: next, into: $0) })
      else { return nil }
      bytes += part
    }
    return Array(bytes.prefix { $0 != 0 })
  }
}

extension VirtualThread {
  /// The path by which the tracer reaches a path of this thread.
  ///
  /// - Parameters:
  ///   - directory: The descriptor from which a relative path is resolved. Nil for the working directory.
  ///   - hasOwnRoot: Whether the thread's root directory differs from the tracer's, so that links must be resolved here.
  package func hostPath(of path: String, from directory: Int32?, hasOwnRoot: Bool, followsLast: Bool)
    -> String?
  {
    var path = path
    var start = path.utf8.first == UInt8(ascii: "/") ? "root" : directory.map { "fd/\($0)" } ?? "cwd"
    while start == "root", let (link, rest) = Self.splitOwnLink(path) {
      if rest.isEmpty { return "/proc/\(id)/\(link)" }
      (start, path) = (link, link == "root" ? "/" + rest : rest)
    }
    guard hasOwnRoot else { return "/proc/\(id)/\(start)/\(path)" }
    return RootFolder("/proc/\(id)/root").locate(path, from: "/proc/\(id)/\(start)", followsLast: followsLast)
  }

  /// Splits `/proc/self/fd/3/name` into `fd/3` and `name`. Nil for a path that does not begin with a link in `/proc/self`.
  /// The tracer cannot follow such a link, because `self` would be the tracer.
  private static func splitOwnLink(_ path: String) -> (link: String, rest: String)? {
    guard path.hasPrefix("/proc/") || path.hasPrefix("/dev/fd/") else { return nil }
    var names = path.split(separator: "/").dropFirst()
    if path.hasPrefix("/proc/") {
      guard let process = names.popFirst(), process == "self" || process == "thread-self" else { return nil }
    }
    guard let first = names.first, first == "fd" || first == "cwd" || first == "root" else { return nil }
    let count = first == "fd" ? 2 : 1
    return (names.prefix(count).joined(separator: "/"), names.dropFirst(count).joined(separator: "/"))
  }
}

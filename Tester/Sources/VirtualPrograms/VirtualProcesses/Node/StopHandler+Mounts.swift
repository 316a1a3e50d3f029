import CEddyVirtualProcess
import EddyEventLoop
import EddyProcess
import EddyRun
import EddyServices
import EddyVirtualDisk
import EddyVirtualKernel

// Where a container's mounts differ from Docker's.

extension StopHandler {
  /// The directories of a root file system whose files are not expected to survive a reboot.
  private static let transientDirectories: [String] = [
    "/run", "/tmp", "/var/cache", "/var/log", "/var/run", "/var/tmp",
  ]

  /// The ``DiskActivity/missedMount`` that a call of the test writes to.
  func mount(writtenBy call: Syscall, of thread: VirtualThread, beside disk: ProgramDisk) -> Int? {
    guard disk.hasTestBegun, let mounts = setup.services?.all[node.number].files.mounts,
      let change = FileCall(call, host, thread.process)
    else { return nil }
    guard case .write(let write) = change, write.count > 0,
      !disk.use(by: call, of: thread, on: host).contains(.touches),
      let path = host.stateFile(of: change, in: thread.process)
    else { return nil }
    if let index = mounts.lastIndex(where: { path.path(below: $0.target) != nil }) {
      return mounts[index].source == .memory ? nil : index
    }
    // Databases call their data files `wal.log` or `000003.log`.
    let name: String = path.pathNames.last ?? ""
    let isLog: Bool = name.hasSuffix(".log") && !name.contains("wal") && name.first?.isNumber == false
    let isTransient: Bool =
      Self.transientDirectories.contains { path.path(below: $0) != nil } || path.contains("/.cache/")
      || isLog || [".pid", ".lock"].contains(where: path.hasSuffix)
    return isTransient ? nil : mounts.count
  }

  /// Makes a rename that has failed with `EXDEV` only because of Eddy's mounts. Returns the result of the call; nil if the
  /// error stands.
  func retryRename(_ call: Syscall, _ thread: VirtualThread) -> Int? {
    guard let files = setup.roots?.all[node.number].files,
      let change = FileCall(call, host, thread.process), case .changeEntries(_, .rename) = change
    else { return nil }
    let names: [String] = host.absoluteNames(in: change, of: thread.process)
    let mounts: [Int?] = names.map { name in files.mounts.lastIndex { name.path(below: $0.target) != nil } }
    guard mounts[0] != mounts[1] else {
      return moveDirectory(names, by: thread, isInImage: files.image != nil && mounts[0] == nil)
    }
    // The mounts of `eddy crash` are directories of the host, which may be on one file system.
    let devices: [UInt64?] = mounts.map { $0.flatMap { FileStatus(files.mounts[$0].target)?.device } }
    guard setup.crashesCommand, devices[0] == devices[1] else { return nil }
    return disk?.rename(betweenMounts: call, by: thread, on: host)
  }

  /// Moves a directory that overlayfs has refused to rename. Within an image, the error stands, as in Docker.
  private func moveDirectory(_ names: [String], by thread: VirtualThread, isInImage: Bool) -> Int? {
    let paths: [String] = names.compactMap {
      thread.hostPath(of: $0, from: nil, hasOwnRoot: true, followsLast: false)
    }
    guard paths.count == 2, let status = FileStatus(paths[0]), status.isDirectory,
      status.device == FileStatus(paths[1].parentPath + "/")?.device
    else { return nil }
    guard !isInImage else {
      kernel.warn(
        "\(node.name) could not rename the directory \(names[0]) (EXDEV), because it is part of the image, as in Docker",
        about: "rename \(names[0])")
      return nil
    }
    // overlayfs copies each file that is renamed, and a signal would abort that.
    eddy_hold_tick(true)
    defer { eddy_hold_tick(false) }
    do throws(Errno) {
      try Self.moveToWritableLayer(paths[0])
      try FileSystem.rename(paths[0], to: paths[1])
      return 0
    } catch {
      return -Int(error.code)
    }
  }

  /// Replaces a directory by a new one with the same entries. Files are renamed, so those that are open stay the same.
  private static func moveToWritableLayer(_ directory: String) throws(Errno) {
    let new: String = "\(directory.parentPath)/.eddy-rename"
    let time: Int64 = FileStatus(directory)?.modified.seconds ?? 0
    try FileSystem.makeDirectories(new)
    try Errno.check(eddy_file_resemble(new, directory))
    for name in try FileSystem.entries(of: directory) {
      let entry: String = "\(directory)/\(name)"
      if FileStatus(entry)?.isDirectory == true { try moveToWritableLayer(entry) }
      try FileSystem.rename(entry, to: "\(new)/\(name)")
    }
    try FileSystem.rename(new, to: directory)
    _ = eddy_file_set_time(directory, time)
  }
}

import EddyEventLoop
import EddyProcess
package import EddyVirtualKernel

/// The timestamps that programs see on files, which follow the virtual clock.
///
/// **Design.** Linux stamps the real files with real time. This table records the virtual time of every change, by inode,
/// and replaces the timestamps in the results of stat(2). The real files are never touched, because a program of `--bin`
/// can see the user's files. All nodes of a run share one table, as they can share files. Access times behave as with the
/// mount option `noatime`.
///
/// A file that the run has not changed keeps its modification time, unless ``ProjectTimes`` moves it. Its other
/// timestamps depend on when the file was unpacked, so they are replaced with the modification time.
package final class FileTimes {
  private struct WeakCache { weak var cache: StatusCache? }

  private var table: [FileID: StatusResult.Times] = [:]
  /// Replaced in the same results as the timestamps.
  let numbers: FileNumbers
  package let listings: DirectoryListings
  /// The caches that hold results from this table.
  private var caches: [WeakCache] = []
  /// The virtual date at which the run starts, in nanoseconds since 1970.
  private let startTime: Int
  /// The real time at which the run starts. A newer file without an entry was created by Eddy or by Linux.
  private let realStartTime: Int
  /// Whether programs have their own root directories.
  private let hasOwnRoots: Bool
  private let projectTimes: ProjectTimes?
  /// What ``projectTimes`` has given for each file, which depends on its first name.
  private var movedTimes: [FileID: (real: Int, shown: Int)] = [:]
  /// The files of Python's cache that the run has created.
  private var bytecode: Set<FileID> = []

  package init(startTime: Int, hasOwnRoots: Bool, projectTimes: ProjectTimes?) {
    self.projectTimes = projectTimes
    self.startTime = startTime
    self.hasOwnRoots = hasOwnRoots
    // Files are stamped by a coarse clock, which only a new file shows.
    let probe = try? FileSystem.memoryFile(with: "")
    realStartTime =
      switch probe {
      case .some(let file): FileStatus(of: file.number)?.modificationTime ?? .max
      case .none: .max
      }
    numbers = FileNumbers(realStartTime: realStartTime)
    listings = DirectoryListings(numbers)
  }

  /// Handles a call that Linux is about to run. Returns a function that takes the call's result, if the result is needed.
  ///
  /// - Parameter clock: Returns the caller's wall time in nanoseconds since 1970, given whether the call takes time. Writing
  ///   bytecode takes none, because a run must not depend on what is cached.
  package func willRun(
    _ call: Syscall, by thread: VirtualThread, on host: any DiskHost,
    clock: @escaping (_ takesTime: Bool) -> Int
  ) -> ((Int) -> Void)? {
    func time(ofChangeTo path: String) -> Int { clock(!path.contains("__pycache__")) }
    let process = thread.process
    func path(_ path: FileCall.Path, followsLast: Bool = false) -> String? {
      host.pathBytes(at: path.address, of: process).flatMap { String(validating: $0, as: UTF8.self) }.flatMap
      {
        thread.hostPath(of: $0, from: path.directory, hasOwnRoot: hasOwnRoots, followsLast: followsLast)
      }
    }
    func status(of fd: Int32) -> FileStatus? { host.status(of: fd, in: process) }
    func onSuccess(_ body: @escaping (Int) -> Void) -> (Int) -> Void { { if $0 >= 0 { body($0) } } }

    if StatusResult.address(in: call) != nil {
      return onSuccess { [self] _ in replaceStatus(in: call, host, process) }
    }
    let now: Int = clock(false)
    if let change = AttributeCall(call, now: now, host, process) {
      let file: FileStatus? =
        switch change.target {
        case .descriptor(let fd): status(of: fd)
        case .path(let name, let follows):
          path(name, followsLast: follows).flatMap { FileStatus($0, followsLink: follows) }
        }
      return onSuccess { [self] _ in
        update(file, at: clock(true), access: change.access, modification: change.modification)
      }
    }
    switch FileCall(call, host, process) {
    case .write(let write) where write.count > 0:
      // Waiting for the result would double the stops of a write, so only the usual cause of a failure is checked.
      if let file = host.writableFile(write.fd, in: process) {
        modified(file, at: clock(!bytecode.contains(file.id)))
      }
    case .ftruncate(let fd, _), .fallocate(let fd, _, _):
      let file = status(of: fd)
      return onSuccess { [self] _ in modified(file, at: clock(true)) }
    case .truncate(let name, _):
      let file = path(name, followsLast: true).flatMap { FileStatus($0, followsLink: true) }
      return onSuccess { [self] _ in modified(file, at: clock(true)) }
    case .open(let name, let flags):
      guard let path = path(name, followsLast: true) else { return nil }
      let existing = flags.isTemporary ? nil : FileStatus(path, followsLink: true)
      guard existing == nil || flags.truncates && existing?.isRegular == true else { return nil }
      return onSuccess { [self] result in
        guard let file = status(of: Int32(result)), file.isRegular else { return }
        // A path that only the program can follow, such as /dev/stdout, leads to an existing file.
        let isNew = flags.isTemporary || existing == nil && FileStatus(path, followsLink: true)?.id == file.id
        let now: Int = time(ofChangeTo: path)
        if path.contains("__pycache__") { bytecode.insert(file.id) } else { bytecode.remove(file.id) }
        guard isNew else { return flags.truncates ? modified(file, at: now) : () }
        add(file, at: now)
        guard !flags.isTemporary else { return }
        modified(directory(of: path), at: now)
      }
    case .mkdir(let name):
      return path(name).map { path in onSuccess { [self] _ in created(at: path, now: time(ofChangeTo: path)) }
      }
    case .changeEntries(let names, .create):
      return path(names[0]).map { path in onSuccess { [self] _ in created(at: path, now: clock(true)) } }
    case .changeEntries(let names, _):
      let paths = names.compactMap { path($0) }
      // A rename may copy a file into an overlay's upper layer, so the files are looked up afterwards.
      return onSuccess { [self] _ in
        let now: Int = time(ofChangeTo: paths.first ?? "")
        for path in paths {
          update(FileStatus(path), at: now)
          modified(directory(of: path), at: now)
        }
      }
    default: break
    }
    return nil
  }

  /// Records a new file, and the change of its directory.
  package func created(at path: String, now: Int) {
    if let file = FileStatus(path) { add(file, at: now) }
    modified(directory(of: path), at: now)
  }

  /// Forgets the deleted files whose inodes the host has reused for Eddy's copies below a directory.
  ///
  /// - Parameter kept: The files that were there before the copies.
  package func noteCopies(below directory: String, except kept: Set<FileID>) {
    for file in Self.files(below: directory) where !kept.contains(file) {
      set(nil, of: file)
      numbers.forget(file)
    }
  }

  /// Everything below a directory, of any type.
  package static func files(below directory: String) -> [FileID] {
    var found: [FileID] = []
    for name in (try? FileSystem.entries(of: directory)) ?? [] {
      guard let status = FileStatus("\(directory)/\(name)") else { continue }
      found.append(status.id)
      if status.isDirectory { found += files(below: "\(directory)/\(name)") }
    }
    return found
  }

  private func add(_ file: FileStatus, at now: Int) {
    set(StatusResult.Times(now), of: file.id)
    numbers.forget(file.id)
  }

  private func directory(of path: String) -> FileStatus? {
    FileStatus("/" + path.pathNames.dropLast().joined(separator: "/"), followsLink: true)
  }

  private func modified(_ file: FileStatus?, at now: Int) { update(file, at: now, modification: now) }

  /// Sets the change time, and the other timestamps that are given.
  private func update(_ file: FileStatus?, at now: Int, access: Int? = nil, modification: Int? = nil) {
    guard let file else { return }
    var times: StatusResult.Times = times(of: file)
    times.access = access ?? times.access
    times.modification = modification ?? times.modification
    times.change = now
    set(times, of: file.id)
  }

  func times(of file: FileStatus) -> StatusResult.Times {
    let stamp = ProjectTimes.Stamp(time: file.modificationTime, size: file.size)
    return table[file.id] ?? initialTimes(of: file.id, stamp, isDirectory: file.isDirectory) { "" }
  }

  func hasChanged(_ file: FileID) -> Bool { table[file] != nil }

  func set(_ times: StatusResult.Times?, of file: FileID) {
    table[file] = times
    // Real timestamps are too coarse to show every change.
    for known in caches { known.cache?.remove(file) }
  }

  private func initialTimes(
    of file: FileID, _ stamp: ProjectTimes.Stamp, isDirectory: Bool, name: () -> String
  )
    -> StatusResult.Times
  {
    guard stamp.time < realStartTime else { return StatusResult.Times(startTime) }
    guard let projectTimes else { return StatusResult.Times(stamp.time) }
    if let known = movedTimes[file], known.real == stamp.time { return StatusResult.Times(known.shown) }
    let shown: Int = projectTimes.shown(stamp, isDirectory: isDirectory, start: startTime, name: name)
    movedTimes[file] = (stamp.time, shown)
    return StatusResult.Times(shown)
  }

  private func name(in call: Syscall, _ host: any DiskHost, _ process: VirtualProcess) -> String {
    let (fd, address): (Int32, UInt64?) = StatusResult.file(in: call)
    let path: [UInt8] = address.flatMap { host.pathBytes(at: $0, of: process) } ?? []
    return path.isEmpty
      ? (try? FileSystem.targetOfLink("/proc/\(process.id)/fd/\(fd)")) ?? ""
      : String(decoding: path, as: UTF8.self)
  }

  /// Replaces the real result of stat(2) or one of its variants.
  package func replaceStatus(
    in call: Syscall, _ host: any DiskHost, _ process: VirtualProcess, addingTo cache: StatusCache? = nil
  ) {
    guard var result = StatusResult(call, host, process) else { return }
    let real = result.bytes
    let file = FileID(device: result.device, number: result.inode)
    let stamp = ProjectTimes.Stamp(time: result.isSpecial ? .max : result.modificationTime, size: result.size)
    let times: StatusResult.Times =
      table[file]
      ?? initialTimes(of: file, stamp, isDirectory: result.isDirectory) { name(in: call, host, process) }
    result.setTimes(times)
    result.hideFileSystem()
    if !result.isSpecial {
      result.device = numbers.device(file.device)
      result.inode = numbers.inode(of: file)
    }
    result.store(host, process)
    guard let cache else { return }
    if !caches.contains(where: { $0.cache === cache }) {
      caches = caches.filter { $0.cache != nil } + [WeakCache(cache: cache)]
    }
    cache.insert(real: real, shown: result.bytes, of: file)
  }
}

extension FileStatus {
  /// In nanoseconds since 1970.
  package var modificationTime: Int {
    Int(min(max(modified.seconds, -1 << 32), 1 << 32) * 1_000_000_000 + modified.nanoseconds)
  }
}

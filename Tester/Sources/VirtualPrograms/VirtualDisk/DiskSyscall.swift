import CEddyVirtualProcess
import EddyEventLoop
import EddyProcess
package import EddyRun
package import EddyVirtualKernel

extension ProgramDisk {
  /// Decides a call that the kernel model has passed through.
  package func decide(_ call: Syscall, by thread: VirtualThread, on host: any DiskHost) -> Decision {
    let mustFail: Bool = faults.failingThreads.remove(thread.id) != nil
    return DiskSyscall(call: call, disk: self, host: host, thread: thread, mustFail: mustFail).decide()
  }

  /// What a call would do. This changes nothing.
  package func use(by call: Syscall, of thread: VirtualThread, on host: any DiskHost) -> DiskUse {
    let use: DiskUse = DiskSyscall(call: call, disk: self, host: host, thread: thread).use
    return faults.mayErr ? use.union(.mayFail) : use
  }

  /// What a change of the permissions or times of a service's file does.
  package func use(ofFileAt path: String, by thread: VirtualThread) -> DiskUse {
    let real: String? = thread.hostPath(of: path, from: nil, hasOwnRoot: true, followsLast: true)
    guard let status = real.flatMap({ FileStatus($0) }) else { return [] }
    return tree[status.id] == nil ? .misses : .touches
  }

  /// Makes a rename that Linux has refused, because its directories are on different mounts of the disk. Returns the
  /// result of the call; nil if one of them is not on the disk, or is read-only.
  package func rename(betweenMounts call: Syscall, by thread: VirtualThread, on host: any DiskHost) -> Int? {
    let paths: [String] = DiskSyscall(call: call, disk: self, host: host, thread: thread).renamedPaths
    // The tracer has rights that the command may lack.
    guard paths.count == 2,
      paths.allSatisfy({ FileStatus($0.parentPath).map { $0.permissions & 0o200 != 0 } == true })
    else { return nil }
    do throws(Errno) {
      if call.forbidsReplacing, FileStatus(paths[1]) != nil { throw .fileExists }
      try FileSystem.rename(paths[0], to: paths[1])
      return 0
    } catch {
      return -Int(error.code)
    }
  }

  /// The name of the open file of a call, if the file is on the disk and has one. It is a path in the service, or else below the
  /// node's directory.
  package func nameOfOpenFile(in call: FileCall, of process: VirtualProcess) -> String? {
    if case .msync(let address, _) = call {
      guard let (file, _) = mappedFile(at: address, of: process), !file.isRemoved else { return nil }
      return file.place?.title
    }
    guard let descriptor = call.descriptor,
      let status = FileStatus(
        OpenDescriptor(process: process.id, descriptor: descriptor).path, followsLink: true),
      status.isRegular, status.links > 0
    else { return nil }
    return tree[status.id]?.place?.title
  }

  /// The file that msync(2) syncs. A mapping counts if it is shared and its file was opened for writing, even if the mapping
  /// itself is read-only (`VM_SHARED` in Linux's mm/mmap.c and mm/msync.c).
  fileprivate func mappedFile(at address: UInt64, of process: VirtualProcess) -> (Inode, offset: Int)? {
    var place = eddy_shared_place()
    guard eddy_memory_shared_place(process.id, address, &place) == 1, place.may_write else {
      return nil
    }
    // Only the inode is compared, because /proc/PID/maps shows another device for an overlay.
    func isMapped(_ file: Inode) -> Bool { file.status.isRegular && file.status.inode == place.file }
    let file: Inode? = mapped.first(where: isMapped) ?? journal.unsynced.first(where: isMapped)
    return file.map { ($0, Int(place.offset)) }
  }

  /// Takes the result of a call that the disk has observed or rewritten. The call may still be delayed, and may fail.
  package func returned(_ result: Int) -> Decision { observer.take()?(result) ?? .passThrough }
}

/// One system call on a simulated disk: finds the files behind its descriptors and paths, and records the change.
struct DiskSyscall {
  let call: Syscall
  let disk: ProgramDisk
  let host: any DiskHost
  let thread: VirtualThread
  var mustFail: Bool = false

  func decide() -> Decision {
    guard let fileCall = FileCall(call, host, thread.process) else { return .passThrough }
    disk.concludeWrite()
    disk.noticeClosings()
    // A sync that fails has an effect on its pages. Any other call has none.
    if mustFail, !use.contains(.syncs) {
      disk.lastError = disk.now
      return .fail(.EIO)
    }
    switch fileCall {
    case .write(let write):
      return self.write(write, mayBeShort: call.number == .write || call.number == .pwrite64)
    case .truncate(let path, let size):
      return resize(self.path(path, followsLast: true), to: size) { _ in nil }
    case .ftruncate(let fd, let size): return resize(holder(fd).path, to: size) { _ in holder(fd) }
    case .fallocate(let fd, let mode, let range): return allocate(holder(fd).path, mode, range)
    case .mmap(let fd):
      if let (file, _) = file(at: holder(fd).path) { disk.map(file, at: holder(fd).path) }
      return .passThrough
    case .open(let path, let flags): return open(self.path(path, followsLast: true), flags)
    case .mkdir(let path):
      let path = self.path(path)
      let isNew = place(of: path) != nil && path.flatMap { FileStatus($0) } == nil
      return isNew && disk.room(for: 0..<1, in: nil) != nil ? .fail(.ENOSPC) : change([path], .create)
    case .changeEntries(let paths, let kind): return change(paths.map { path($0) }, kind)
    case .sync(let fd, let number): return sync(fd, number)
    case .msync(let address, let count):
      guard let (file, offset) = disk.mappedFile(at: address, of: thread.process) else { return .passThrough }
      return disk.sync(file, pages: (offset..<offset + count).pages, isForData: true, mustFail: mustFail)
        .decision()
    }
  }

  var use: DiskUse {
    switch FileCall(call, host, thread.process) {
    case .write(let write):
      guard let target = target(of: write) else { return write.count > 0 ? .misses : [] }
      // The last write may have taken the blocks.
      disk.concludeWrite()
      let allocates: Bool = disk.unreserved(target.range, in: target.file) != nil
      return [.touches, allocates ? .allocates : [], target.flags.syncsData ? .syncs : []]
    case .fallocate(let fd, let mode, let range):
      guard let (file, _) = file(at: holder(fd).path) else { return [] }
      return !mode.punchesHole && disk.unreserved(range, in: file) != nil ? [.touches, .allocates] : .touches
    case .sync(let fd?, let number):
      guard let status = host.syncableFile(fd, in: thread.process), disk.tree[status.id] != nil else {
        return []
      }
      return number == .syncfs ? .touches : [.touches, .syncs]
    case .msync(let address, _):
      return disk.mappedFile(at: address, of: thread.process) == nil ? [] : [.touches, .syncs]
    case .ftruncate(let fd, _), .mmap(let fd): return file(at: holder(fd).path) == nil ? .misses : .touches
    case .mkdir(let name):
      guard let path = path(name), place(of: path) != nil else { return [] }
      return FileStatus(path) == nil ? [.touches, .allocates] : .touches
    case .open(let name, _), .truncate(let name, _): return use(of: [name])
    case .changeEntries(let names, _): return use(of: names)
    case .sync(nil, _), nil: return []
    }
  }

  /// A call fails if its directory does not exist.
  private func use(of names: [FileCall.Path]) -> DiskUse {
    let paths: [String] = names.compactMap { path($0) }
    if paths.contains(where: { place(of: $0) != nil }) { return .touches }
    return paths.contains { FileStatus($0.parentPath, followsLink: true) != nil } ? .misses : []
  }

  /// Observes a call, and records its change if the call succeeds.
  private func observe(_ record: @escaping (Int) -> Void) -> Decision {
    disk.observer = {
      if $0 >= 0 { record($0) }
      return .passThrough
    }
    return .observe
  }
}

// MARK: - Finding files

extension DiskSyscall {
  private func holder(_ descriptor: Int32) -> OpenDescriptor {
    OpenDescriptor(process: thread.process.id, descriptor: descriptor)
  }

  /// The regular file of the disk that a path leads to, and its size.
  private func file(at path: String?) -> (Inode, size: Int)? {
    guard let status = path.flatMap({ FileStatus($0, followsLink: true) }), status.isRegular,
      let file = disk.tree[status.id]
    else { return nil }
    return (file, Int(status.size))
  }

  /// The part of a file of the disk that a write changes, and the size that the file has.
  private func target(of write: FileCall.Write) -> (
    file: Inode, range: Range<Int>, size: Int, flags: FileCall.OpenFlags
  )? {
    var position: Int64 = 0
    let found = host.withDuplicate(of: write.fd, in: thread.process) {
      duplicate -> (Inode, Int, FileCall.OpenFlags)? in
      guard let status = FileStatus(of: duplicate), status.isRegular, let file = disk.tree[status.id] else {
        return nil
      }
      return (file, status.size, FileCall.OpenFlags(eddy_disk_position(duplicate, &position) | write.flags))
    }
    guard case (let file, let size, let flags)?? = found, write.count > 0, position >= 0, flags.isWritable
    else { return nil }
    let start = flags.appends && !write.ignoresAppend ? size : write.offset ?? Int(position)
    return (file, start..<start + write.count, size, flags)
  }

  /// The path by which this process reaches what the program names.
  private func path(_ path: FileCall.Path, followsLast: Bool = false) -> String? {
    guard let bytes = host.pathBytes(at: path.address, of: thread.process) else { return nil }
    guard let text = String(validating: bytes, as: UTF8.self) else {
      disk.isInexact = true
      return nil
    }
    return thread.hostPath(
      of: text, from: path.directory, hasOwnRoot: disk.tree.service != nil, followsLast: followsLast)
  }

  /// The real paths of those names of a rename that are on the disk.
  fileprivate var renamedPaths: [String] {
    guard case .changeEntries(let names, .rename) = FileCall(call, host, thread.process) else { return [] }
    return names.compactMap { place(of: path($0)).flatMap { disk.tree.path(of: $0) } }
  }

  /// The directory of the disk in which a path ends, and its last name.
  private func place(of path: String?) -> Inode.Place? {
    var parts = path?.utf8.split(separator: UInt8(ascii: "/")).map { String(Substring($0)) } ?? []
    guard let name = parts.popLast(), name != ".", name != "..",
      let status = FileStatus("/" + parts.joined(separator: "/"), followsLink: true), status.isDirectory,
      let directory = disk.tree[status.id]
    else { return nil }
    let place = Inode.Place(directory: directory, name: name)
    return disk.tree.path(of: place) == nil ? nil : place
  }
}

// MARK: - Calls

extension DiskSyscall {
  private func write(_ write: FileCall.Write, mayBeShort: Bool) -> Decision {
    guard let (file, range, size, flags) = target(of: write) else { return .passThrough }
    let start: Int = range.lowerBound
    let room = disk.room(for: start..<start + write.count, in: file)
    if let room, room == 0 || !mayBeShort { return .fail(.ENOSPC) }
    let holder = holder(write.fd)
    let record = disk.willWrite(
      start..<start + write.count, of: file, at: holder.path, size: size, isDirect: flags.isDirect)
    // Fast path: skip the syscall-exit stop. A short append shows in st_size later. A short overwrite is harmless, because
    // undoing it restores unchanged bytes.
    if room == nil, !flags.syncsData, !write.isCopy, file.mapping == nil, file.place != nil {
      disk.unconcludedWrite = { [tree = disk.tree] in
        let end = start + write.count
        let newSize = end > size ? tree.path(ofFile: file).flatMap { FileStatus($0) }?.size : nil
        record(max(0, min(end, newSize ?? end) - start))
      }
      return .passThrough
    }
    disk.observer = { count in
      guard count > 0 else { return .passThrough }
      record(count)
      guard flags.syncsData else { return .passThrough }
      return disk.sync(
        file, pages: (start..<start + count).pages, isForData: !flags.syncsMetadata, by: holder,
        mustFail: mustFail
      ).decision(result: count)
    }
    return room.map { .rewrite(call.shortened(to: $0)) } ?? .observe
  }

  /// - Parameter holder: The descriptor by which it is done, from the call's result.
  private func resize(_ path: String?, to newSize: Int, holder: @escaping (Int) -> OpenDescriptor?)
    -> Decision
  {
    guard let path, let (file, size) = file(at: path) else { return .passThrough }
    let note = disk.willResize(file, at: path, from: size, to: newSize)
    return observe { note(holder($0)) }
  }

  /// fallocate(2).
  private func allocate(_ path: String, _ mode: FileCall.AllocationMode, _ range: Range<Int>) -> Decision {
    guard let (file, size) = file(at: path) else { return .passThrough }
    guard mode.isSupported else { return .fail(.EOPNOTSUPP) }
    if !mode.punchesHole, disk.room(for: range, in: file) != nil { return .fail(.ENOSPC) }
    let cleared = range.clamped(to: 0..<size)
    let clear = !mode.clearsData ? nil : disk.willWrite(cleared, of: file, at: path, size: size)
    let grows = !mode.keepsSize && range.upperBound > size
    let grow = grows ? disk.willResize(file, at: path, from: size, to: range.upperBound) : nil
    return observe { _ in
      clear?(cleared.count)
      grow?(nil)
      if !mode.punchesHole { file.data.preallocate(range) }
    }
  }

  private func open(_ path: String?, _ flags: FileCall.OpenFlags) -> Decision {
    guard let path else { return .passThrough }
    guard let status = FileStatus(path, followsLink: true) else {
      return flags.creates ? change([endOfLinks(from: path)], .create) : .passThrough
    }
    if flags.isTemporary, disk.tree[status.id] != nil {
      return observe { disk.madeNameless(holder(Int32($0))) }
    }
    guard flags.truncates else { return .passThrough }
    return resize(path, to: 0) { holder(Int32($0)) }
  }

  /// The path at which a file is made that is opened by a symbolic link to nothing.
  private func endOfLinks(from path: String) -> String {
    guard FileStatus(path)?.kind == .symbolicLink, let slash = path.lastIndex(of: "/") else { return path }
    let (directory, name) = (String(path[..<slash]), String(path[slash...].dropFirst()))
    return RootFolder("/proc/\(thread.id)/root").locate(name, from: directory) ?? path
  }

  private func change(_ paths: [String?], _ change: FileCall.EntryChange) -> Decision {
    let places = paths.map(place)
    guard places.contains(where: { $0 != nil }) else { return .passThrough }
    let note = disk.willChange(places, change)
    // The disk compares the entries before and after, so the result does not matter.
    disk.observer = { _ in
      note()
      return .passThrough
    }
    return .observe
  }

  private func sync(_ descriptor: Int32?, _ number: SyscallNumber) -> Decision {
    guard let descriptor else { return disk.sync(nil).decision() }
    guard let status = host.syncableFile(descriptor, in: thread.process) else { return .passThrough }
    guard let inode = disk.tree[status.id] else {
      guard number != .syncfs else { return disk.sync(nil).decision() }
      return .emulate(0)
    }
    return disk.sync(
      number == .syncfs ? nil : inode, isForData: number == .fdatasync, by: holder(descriptor),
      mustFail: mustFail
    )
    .decision()
  }
}

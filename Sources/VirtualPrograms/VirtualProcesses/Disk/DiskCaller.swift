import CEddyVirtualProcess
import EddyProcess
import EddyVirtualKernel

/// A thread's call as its node's disk meets it: finds the files that descriptors and paths mean, and says what becomes of it.
struct DiskCaller {
  enum Action {
    /// The real kernel makes it, and the disk is not concerned.
    case none
    /// It is not made.
    case answer(Int)
    /// It is not made, and waits for the disk.
    case wait(ProgramDisk.Wait)
    /// The real kernel makes it, with fewer bytes if `count` says so. Then the disk gets its result, and may make it wait.
    case observe(count: Int? = nil, (Int) -> ProgramDisk.Wait?)
  }

  private static let noSpace = -28

  let disk: ProgramDisk
  let machine: TracedMachine
  let thread: VirtualThread

  func action(on call: Call) -> Action {
    guard let found = FileCall(call, words: { machine.words($0, at: $1, of: thread.process) }) else {
      return .none
    }
    disk.concludeWrite()
    disk.noticeClosings()
    switch found {
    case .write(let write):
      return self.write(write, mayBeShort: call.number == .write || call.number == .pwrite64)
    case .truncate(let path, let size):
      return resize(self.path(path, followsLast: true), to: size) { _ in nil }
    case .resize(let descriptor, let size):
      return resize(holder(descriptor).path, to: size) { _ in holder(descriptor) }
    case .allocate(let descriptor, let mode, let range):
      return allocate(holder(descriptor).path, mode: mode, range)
    case .map(let descriptor):
      if let (file, _) = file(at: holder(descriptor).path) { disk.map(file, at: holder(descriptor).path) }
      return .none
    case .open(let path, let flags): return open(self.path(path, followsLast: true), flags: flags)
    case .makeDirectory(let path):
      let path = self.path(path)
      let isNew = place(of: path) != nil && path.flatMap { FileStatus($0) } == nil
      return isNew && disk.room(for: 0..<1, in: nil) != nil ? .answer(Self.noSpace) : change([path], .create)
    case .names(let paths, let kind): return change(paths.map { path($0) }, kind)
    case .sync(let descriptor, let number): return sync(descriptor, number)
    case .syncMap(let address, let count):
      // A file system that lies on others shows another device among the maps.
      guard let place = machine.sharedPlace(of: address, of: thread.process),
        let file = disk.mapped.first(where: { $0.status.inode == place.file })
      else { return .none }
      return .wait(
        disk.sync(file, pages: (Int(place.offset)..<Int(place.offset) + count).pages, isForData: true))
    }
  }

  /// The action for a call that changes the disk, and then does not wait.
  private func observe(_ note: @escaping (Int) -> Void) -> Action {
    .observe {
      if $0 >= 0 { note($0) }
      return nil
    }
  }
}

// MARK: - Finding files

extension DiskCaller {
  private func holder(_ descriptor: Int32) -> Holder {
    Holder(process: thread.process.id, descriptor: descriptor)
  }

  /// The regular file of the disk that a path leads to, and its size.
  private func file(at path: String?) -> (Inode, size: Int)? {
    guard let status = path.flatMap({ FileStatus($0, followsLink: true) }), status.isRegular,
      let file = disk.tree[status.id]
    else { return nil }
    return (file, Int(status.size))
  }

  /// The path by which this process reaches what the program names.
  private func path(_ path: FileCall.Path, followsLast: Bool = false) -> String? {
    var bytes: [UInt8] = []
    // A read ends with the page, as the next one may not be there.
    while !bytes.contains(0) {
      let address = path.address &+ UInt64(bytes.count)
      var part = [UInt8](
        repeating: 0, count: min(256, Range.pageSize - Int(address % UInt64(Range.pageSize))))
      let isRead = part.withUnsafeMutableBytes { machine.read(thread.process, at: address, into: $0) }
      guard isRead, bytes.count < Range.pageSize else { return nil }
      bytes += part
    }
    guard let text = String(validating: bytes.prefix { $0 != 0 }, as: UTF8.self) else {
      disk.host.remark("a file name is not valid UTF-8, so a power loss does not undo changes to that name")
      return nil
    }
    let directory = Int32(truncatingIfNeeded: path.directory)
    let isWorking = directory == Int32(truncatingIfNeeded: FileCall.Path.workingDirectory)
    let start = text.utf8.first == UInt8(ascii: "/") ? "root" : isWorking ? "cwd" : "fd/\(directory)"
    let process = "/proc/\(thread.id)/"
    guard disk.tree.service != nil else { return "\(process)\(start)/\(text)" }
    return RootFolder(process + "root").locate(text, from: process + start, followsLast: followsLast)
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

extension DiskCaller {
  private func write(_ write: FileCall.Write, mayBeShort: Bool) -> Action {
    var position: Int64 = 0
    let found = machine.with(write.descriptor, of: thread.process) { duplicate -> (Inode, Int, Int32)? in
      guard let status = FileStatus(of: duplicate), status.isRegular, let file = disk.tree[status.id] else {
        return nil
      }
      return (file, Int(status.size), eddy_disk_position(duplicate, &position) | write.flags)
    }
    guard case (let file, let size, let flags)?? = found, write.count > 0, position >= 0,
      flags & FileCall.Flag.writing != 0
    else { return .none }
    let start = flags & FileCall.Flag.append != 0 ? size : write.offset ?? Int(position)
    let room = disk.room(for: start..<start + write.count, in: file)
    if let room, room == 0 || !mayBeShort { return .answer(Self.noSpace) }
    let holder = holder(write.descriptor)
    let note = disk.willWrite(start..<start + write.count, of: file, at: holder.path, size: size)
    let isSynced = flags & FileCall.Flag.dataSync != 0
    // The usual write saves the stop for its result. If that is less than it asks for, the size of the file shows it, or the
    // bytes that count as lost are those that were there.
    if room == nil, !isSynced, !write.isCopy, file.mapping == nil, file.place != nil {
      disk.unconcludedWrite = { [tree = disk.tree] in
        let end = start + write.count
        let newSize = end > size ? tree.path(ofFile: file).flatMap { FileStatus($0) }?.size : nil
        note(max(0, min(end, newSize.map { Int($0) } ?? end) - start))
      }
      return .none
    }
    return .observe(count: room) { count in
      guard count > 0 else { return nil }
      note(count)
      guard isSynced else { return nil }
      return disk.sync(
        file, pages: (start..<start + count).pages, isForData: flags & FileCall.Flag.fullSync == 0, by: holder
      )
    }
  }

  /// - Parameter holder: The descriptor by which it is done, from the call's result.
  private func resize(_ path: String?, to newSize: Int, holder: @escaping (Int) -> Holder?) -> Action {
    guard let path, let (file, size) = file(at: path) else { return .none }
    let note = disk.willResize(file, at: path, from: size, to: newSize)
    return observe { note(holder($0)) }
  }

  /// fallocate(2).
  private func allocate(_ path: String, mode: UInt64, _ range: Range<Int>) -> Action {
    guard let (file, size) = file(at: path) else { return .none }
    let (keepsSize, punches, zeroes): (UInt64, UInt64, UInt64) = (1, 2, 16)
    // EOPNOTSUPP, as from most file systems, for what moves the rest of the file.
    guard mode & ~(keepsSize | punches | zeroes) == 0 else { return .answer(-95) }
    if mode & punches == 0, disk.room(for: range, in: file) != nil { return .answer(Self.noSpace) }
    let cleared = range.clamped(to: 0..<size)
    let clear = mode & ~keepsSize == 0 ? nil : disk.willWrite(cleared, of: file, at: path, size: size)
    let grows = mode & keepsSize == 0 && range.upperBound > size
    let grow = grows ? disk.willResize(file, at: path, from: size, to: range.upperBound) : nil
    return observe { _ in
      clear?(cleared.count)
      grow?(nil)
      if mode & punches == 0 { file.data.preallocate(range) }
    }
  }

  private func open(_ path: String?, flags: Int32) -> Action {
    guard let path else { return .none }
    guard let status = FileStatus(path, followsLink: true) else {
      return flags & FileCall.Flag.create != 0 ? change([endOfLinks(from: path)], .create) : .none
    }
    if flags & FileCall.Flag.nameless != 0, disk.tree[status.id] != nil {
      return observe { disk.madeNameless(holder(Int32($0))) }
    }
    guard flags & FileCall.Flag.truncate != 0 else { return .none }
    return resize(path, to: 0) { holder(Int32($0)) }
  }

  /// The path at which a file is made that is opened by a symbolic link to nothing.
  private func endOfLinks(from path: String) -> String {
    guard FileStatus(path)?.kind == .symbolicLink, let slash = path.lastIndex(of: "/") else { return path }
    let (directory, name) = (String(path[..<slash]), String(path[slash...].dropFirst()))
    return RootFolder("/proc/\(thread.id)/root").locate(name, from: directory) ?? path
  }

  private func change(_ paths: [String?], _ change: ProgramDisk.NameChange) -> Action {
    let places = paths.map(place)
    guard places.contains(where: { $0 != nil }) else { return .none }
    let note = disk.willChange(places, change)
    return .observe { _ in
      note()
      return nil
    }
  }

  private func sync(_ descriptor: Int32?, _ number: SystemCall) -> Action {
    guard let descriptor else { return .wait(disk.sync(nil)) }
    // For anything but a file, the real kernel returns the error at once.
    guard case let status?? = machine.with(descriptor, of: thread.process, FileStatus.init(of:)),
      status.isRegular || status.isDirectory
    else { return .none }
    guard let inode = disk.tree[status.id] else {
      guard number != .syncfs else { return .wait(disk.sync(nil)) }
      if status.isRegular { noteSyncElsewhere(by: holder(descriptor)) }
      return .answer(0)
    }
    return .wait(
      disk.sync(number == .syncfs ? nil : inode, isForData: number == .fdatasync, by: holder(descriptor)))
  }

  /// Says once that a service keeps data where its disk is not. Locks and temporary files are no such data.
  private func noteSyncElsewhere(by holder: Holder) {
    guard let service = disk.tree.service, !disk.hasSyncedElsewhere,
      let file = try? FileSystem.targetOfLink(holder.path),
      !["/dev", "/run", "/tmp", "/var/run"].contains(where: { file.path(below: $0) != nil })
    else { return }
    disk.hasSyncedElsewhere = true
    disk.host.remark(
      """
      \(service) syncs \(file), which is not in a volume that only this service writes to. Disk faults and \
      power losses do not affect such files
      """)
  }
}

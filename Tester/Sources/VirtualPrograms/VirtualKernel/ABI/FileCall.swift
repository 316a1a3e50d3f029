/// A system call that changes files or waits for the disk, in whichever of its variants a program made it.
package enum FileCall {
  /// The address of a path, and the directory from which a relative path is resolved.
  package struct Path {
    package var address: UInt64
    /// Nil for the working directory.
    package var directory: Int32?
  }

  /// The flags of open(2).
  package struct OpenFlags {
    package var bits: Int32

    package init(_ bits: Int32) { self.bits = bits }

    private func has(_ flag: Int32) -> Bool { bits & flag == flag }

    package var isWritable: Bool { bits & O_ACCMODE != 0 }
    package var creates: Bool { has(O_CREAT) }
    package var truncates: Bool { has(O_TRUNC) }
    package var appends: Bool { has(O_APPEND) }
    /// `O_SYNC` includes `O_DSYNC`.
    package var syncsData: Bool { has(O_DSYNC) }
    package var syncsMetadata: Bool { has(O_SYNC) }
    package var isDirect: Bool { has(O_DIRECT) }
    package var isTemporary: Bool { has(O_TMPFILE) }
    package var isOnlyPath: Bool { has(O_PATH) }
  }

  package struct Write {
    package var fd: Int32
    package var count: Int
    /// Nil for the file position.
    package var offset: Int?
    /// The flags of open(2) that pwritev2(2) adds for this call.
    package var flags: Int32 = 0
    /// Whether pwritev2(2) overrides the descriptor's `O_APPEND`.
    package var ignoresAppend: Bool = false
    /// Whether the data comes from another descriptor, which may have fewer bytes.
    package var isCopy = false
  }

  /// The mode of fallocate(2).
  package struct AllocationMode {
    var bits: Int32

    package var keepsSize: Bool { bits & FALLOC_FL_KEEP_SIZE != 0 }
    package var punchesHole: Bool { bits & FALLOC_FL_PUNCH_HOLE != 0 }
    package var clearsData: Bool { bits & (FALLOC_FL_PUNCH_HOLE | FALLOC_FL_ZERO_RANGE) != 0 }
    /// False for the modes that move the rest of the file.
    package var isSupported: Bool {
      bits & ~(FALLOC_FL_KEEP_SIZE | FALLOC_FL_PUNCH_HOLE | FALLOC_FL_ZERO_RANGE) == 0
    }
  }

  /// What a call does to directory entries.
  package enum EntryChange { case create, link, remove, rename, exchange }

  case write(Write)
  case truncate(Path, size: Int)
  case ftruncate(Int32, size: Int)
  case fallocate(Int32, AllocationMode, Range<Int>)
  case mmap(Int32)
  case open(Path, OpenFlags)
  case mkdir(Path)
  case changeEntries([Path], EntryChange)
  /// The descriptor is nil for sync(2).
  case sync(Int32?, SyscallNumber)
  case msync(address: UInt64, count: Int)

  /// The offsets and sizes that the model accepts. No file system has larger files.
  private static let offsetLimit: UInt64 = 1 << 61
  private static let pageSize: UInt64 = 4096

  /// The descriptor of the file that it changes or syncs; nil if it takes none.
  package var descriptor: Int32? {
    switch self {
    case .write(let write): write.fd
    case .ftruncate(let fd, _), .fallocate(let fd, _, _), .sync(let fd?, _): fd
    default: nil
    }
  }

  /// Nil for other calls, and for arguments that Linux rejects.
  package init?(_ call: Syscall, _ host: any HostKernel, _ process: VirtualProcess) {
    let all = call.arguments
    func size(_ index: Int) -> Int? { all[index] < Self.offsetLimit ? Int(all[index]) : nil }
    switch call.number {
    case .truncate, .ftruncate:
      guard let size = size(1) else { return nil }
      self =
        call.number == .truncate
        ? .truncate(Path(address: all[0]), size: size) : .ftruncate(call.fd, size: size)
    case .fallocate:
      guard let start = size(2), let count = size(3) else { return nil }
      self = .fallocate(call.fd, AllocationMode(bits: call.int(1)), start..<start + count)
    case .mmap: self = .mmap(call.int(4))
    case .sync: self = .sync(nil, .sync)
    case .fsync, .fdatasync, .syncfs: self = .sync(call.fd, call.number)
    case .msync:
      guard call.int(2) & ~MS_INVALIDATE == MS_SYNC, all[0] % Self.pageSize == 0, let count = size(1) else {
        return nil
      }
      self = .msync(address: all[0], count: count)
    default:
      guard let found = Self.pathCall(call, host, process) ?? Self.write(call, host, process).map(Self.write)
      else {
        return nil
      }
      self = found
    }
  }

  private static func pathCall(_ call: Syscall, _ host: any HostKernel, _ process: VirtualProcess)
    -> FileCall?
  {
    func path(_ index: Int) -> Path { Path(address: call.arguments[index]) }
    func at(_ index: Int) -> Path { call.path(at: index) }
    return switch call.number {
    case .open: .open(path(0), OpenFlags(call.int(1)))
    case .creat: .open(path(0), OpenFlags(O_CREAT | O_TRUNC))
    case .openat: .open(at(0), OpenFlags(call.int(2)))
    // struct open_how begins with the flags.
    case .openat2:
      host.load(Int32.self, at: call.arguments[2], of: process).map { .open(at(0), OpenFlags($0)) }
    case .mkdir: .mkdir(path(0))
    case .mkdirat: .mkdir(at(0))
    case .mknod: .changeEntries([path(0)], .create)
    case .mknodat: .changeEntries([at(0)], .create)
    case .symlink: .changeEntries([path(1)], .create)
    case .symlinkat: .changeEntries([at(1)], .create)
    case .link: .changeEntries([path(1)], .link)
    case .linkat: .changeEntries([at(2)], .link)
    case .unlink, .rmdir: .changeEntries([path(0)], .remove)
    case .unlinkat: .changeEntries([at(0)], .remove)
    case .rename: .changeEntries([path(0), path(1)], .rename)
    case .renameat: .changeEntries([at(0), at(2)], .rename)
    case .renameat2: .changeEntries([at(0), at(2)], call.int(4) & RENAME_EXCHANGE != 0 ? .exchange : .rename)
    default: nil
    }
  }

  private static func write(_ call: Syscall, _ host: any HostKernel, _ process: VirtualProcess) -> Write? {
    let all = call.arguments
    var fd = call.fd
    var length = all[2]
    var offset: UInt64?
    switch call.number {
    case .write: break
    case .pwrite64: offset = all[3]
    case .writev, .pwritev, .pwritev2:
      length = UInt64(host.vectors(at: all[1], count: all[2], process).byteCount)
      if call.number != .writev, all[3] != .max { offset = all[3] }
    case .sendfile: length = all[3]
    case .splice, .copy_file_range:
      fd = call.int(2)
      length = all[4]
      if all[3] != 0 { offset = host.load(UInt64.self, at: all[3], of: process) ?? .max }
    default: return nil
    }
    guard offset ?? 0 < offsetLimit else { return nil }
    var write = Write(fd: fd, count: Int(min(length, maximumTransfer)), offset: offset.map { Int($0) })
    write.isCopy = [.sendfile, .splice, .copy_file_range].contains(call.number)
    guard call.number == .pwritev2 else { return write }
    for (bit, flag) in [(RWF_DSYNC, O_DSYNC), (RWF_SYNC, O_SYNC), (RWF_APPEND, O_APPEND)]
    where call.int(5) & bit != 0 {
      write.flags |= flag
    }
    write.ignoresAppend = call.int(5) & RWF_NOAPPEND != 0
    return write
  }
}

extension Syscall {
  /// Whether it is a rename that fails if the new name exists.
  package var forbidsReplacing: Bool { number == .renameat2 && int(4) & RENAME_NOREPLACE != 0 }

  /// The pair of `dirfd` and `pathname` that begins at an argument.
  func path(at index: Int) -> FileCall.Path {
    FileCall.Path(address: arguments[index + 1], directory: int(index) == AT_FDCWD ? nil : int(index))
  }
}

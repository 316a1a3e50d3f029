/// The `struct stat` or `struct statx` that a call has returned to a program.
package struct StatusResult {
  /// Nanoseconds since 1970.
  package struct Times {
    package var access, modification, change, birth: Int

    package init(_ time: Int) {
      access = time
      modification = time
      change = time
      birth = time
    }
  }

  /// The offsets of fields.
  private struct Layout {
    var length, mode, links, user, inode, size, blockSize, blocks, access, modification, change: Int
    var birth: Int?

    static let stat = Layout(
      length: 120, mode: 24, links: 16, user: 28, inode: 8, size: 48, blockSize: 56, blocks: 64, access: 72,
      modification: 88, change: 104)
    static let statx = Layout(
      length: 144, mode: 28, links: 16, user: 20, inode: 32, size: 40, blockSize: 4, blocks: 48, access: 64,
      modification: 112, change: 96, birth: 80)
    /// `stx_dev_major` and `stx_dev_minor`.
    static let statxDevice = 136
  }

  private let address: UInt64
  private let isStatx: Bool
  package private(set) var bytes: [UInt8]
  private var layout: Layout { isStatx ? .statx : .stat }

  /// The address of a call's result. Nil if the call is not stat(2) or one of its variants.
  package static func address(in call: Syscall) -> UInt64? {
    switch call.number {
    case .stat, .fstat, .lstat: call.arguments[1]
    case .newfstatat: call.arguments[2]
    case .statx: call.arguments[4]
    default: nil
    }
  }

  /// The descriptor and the address of the path by which such a call names its file. The path may be empty.
  package static func file(in call: Syscall) -> (fd: Int32, path: UInt64?) {
    switch call.number {
    case .fstat: (call.fd, nil)
    case .newfstatat, .statx: (call.fd, call.arguments[1])
    default: (-1, call.arguments[0])
    }
  }

  package init?(_ call: Syscall, _ host: any HostKernel, _ process: VirtualProcess) {
    isStatx = call.number == .statx
    guard let address = Self.address(in: call),
      let bytes = host.bytes((isStatx ? Layout.statx : .stat).length, at: address, of: process)
    else { return nil }
    self.address = address
    self.bytes = bytes
  }

  private subscript<Value: BitwiseCopyable>(offset: Int, as type: Value.Type) -> Value {
    get { bytes.withUnsafeBytes { $0.loadUnaligned(fromByteOffset: offset, as: Value.self) } }
    set { bytes.withUnsafeMutableBytes { $0.storeBytes(of: newValue, toByteOffset: offset, as: Value.self) } }
  }

  package var inode: UInt64 {
    get { self[layout.inode, as: UInt64.self] }
    set { self[layout.inode, as: UInt64.self] = newValue }
  }

  /// In the encoding of makedev(3).
  package var device: UInt64 {
    get {
      guard isStatx else { return self[0, as: UInt64.self] }
      let major = UInt64(self[Layout.statxDevice, as: UInt32.self])
      let minor = UInt64(self[Layout.statxDevice + 4, as: UInt32.self])
      return (major & 0xFFF) << 8 | (major & ~0xFFF) << 32 | minor & 0xFF | (minor & ~0xFF) << 12
    }
    set {
      guard isStatx else {
        self[0, as: UInt64.self] = newValue
        return
      }
      let major = newValue >> 8 & 0xFFF | newValue >> 32 & ~0xFFF
      let minor = newValue & 0xFF | newValue >> 12 & 0xFFFF_FF00
      self[Layout.statxDevice, as: UInt32.self] = UInt32(major)
      self[Layout.statxDevice + 4, as: UInt32.self] = UInt32(minor)
    }
  }

  private var type: UInt32 { UInt32(self[layout.mode, as: UInt16.self]) & S_IFMT }

  /// Whether the file is a device, a FIFO or a socket.
  package var isSpecial: Bool { type != S_IFREG && type != S_IFDIR && type != S_IFLNK }

  package var isDirectory: Bool { type == S_IFDIR }
  package var size: Int { self[layout.size, as: Int.self] }

  package var modificationTime: Int {
    let time = self[layout.modification, as: TimeValue.self]
    return min(max(time.seconds, -TimeValue.latest / 1_000_000_000), TimeValue.latest / 1_000_000_000)
      * 1_000_000_000 + time.fraction
  }

  package mutating func setTimes(_ times: Times) {
    self[layout.access, as: TimeValue.self] = TimeValue(since1970: times.access)
    self[layout.modification, as: TimeValue.self] = TimeValue(since1970: times.modification)
    self[layout.change, as: TimeValue.self] = TimeValue(since1970: times.change)
    if let birth = layout.birth { self[birth, as: TimeValue.self] = TimeValue(since1970: times.birth) }
  }

  /// Replaces the fields that depend on the type of the host's file system, or on the host's processes. Call it before the
  /// inode number is replaced.
  package mutating func hideFileSystem() {
    let procfsBlockSize: UInt32 = 1024
    guard !isSpecial else { return }
    guard self[layout.blockSize, as: UInt32.self] == procfsBlockSize else {
      // As on ext4. Programs choose their buffer sizes by the block size.
      self[layout.blockSize, as: UInt32.self] = 4096
      if type == S_IFDIR {
        self[layout.size, as: Int.self] = 4096
        self[layout.blocks, as: Int.self] = 8
      }
      return
    }
    guard inode == 1 else { return }
    // The link count of /proc includes the host's processes. Its owner and group are not mapped in a user namespace.
    self[layout.links, as: UInt32.self] = 1
    self[layout.user, as: UInt64.self] = 0
  }

  /// Writes the struct back into the program's memory.
  package func store(_ host: any HostKernel, _ process: VirtualProcess) {
    host.store(bytes: bytes[...], at: address, of: process)
  }
}

/// A call that sets a file's timestamps or permissions: utimensat(2), chmod(2) and their variants.
package struct AttributeCall {
  package enum Target {
    case descriptor(Int32)
    case path(FileCall.Path, followsLink: Bool)
  }

  package let target: Target
  /// The new timestamps in nanoseconds since 1970. Nil for a timestamp that stays as it is.
  package private(set) var access: Int?
  package private(set) var modification: Int?

  /// Nil for other calls.
  ///
  /// - Parameter now: The wall time, for `UTIME_NOW`.
  package init?(_ call: Syscall, now: Int, _ host: any HostKernel, _ process: VirtualProcess) {
    let first = Target.path(FileCall.Path(address: call.arguments[0]), followsLink: true)
    switch call.number {
    case .chmod, .utime, .utimes: target = first
    case .fchmod: target = .descriptor(call.fd)
    case .fchmodat: target = .path(call.path(at: 0), followsLink: true)
    case .utimensat where call.arguments[1] == 0: target = .descriptor(call.fd)
    case .utimensat: target = .path(call.path(at: 0), followsLink: call.int(3) & AT_SYMLINK_NOFOLLOW == 0)
    default: return nil
    }
    guard [.utime, .utimes, .utimensat].contains(call.number) else { return }
    let address = call.arguments[call.number == .utimensat ? 2 : 1]
    func time(_ index: UInt64) -> Int? {
      guard address != 0 else { return now }
      let limit = TimeValue.latest / 1_000_000_000
      guard call.number != .utime else {
        return host.load(Int.self, at: address &+ 8 * index, of: process).map {
          min(max($0, -limit), limit) * 1_000_000_000
        }
      }
      guard let value = host.load(TimeValue.self, at: address &+ 16 * index, of: process) else { return nil }
      if value.fraction == UTIME_OMIT { return nil }
      if value.fraction == UTIME_NOW { return now }
      return min(max(value.seconds, -limit), limit) * 1_000_000_000 &+ value.fraction
        &* (call.number == .utimes ? 1000 : 1)
    }
    access = time(0)
    modification = time(1)
  }
}

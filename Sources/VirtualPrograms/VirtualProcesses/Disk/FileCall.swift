import CEddyVirtualProcess
import EddyVirtualKernel

/// A call that changes files or waits for a disk, whichever of its many forms a program has used.
enum FileCall {
  /// A name, and the directory from which it is looked up.
  struct Path {
    static let workingDirectory = UInt64(UInt32(bitPattern: -100))

    var address: UInt64
    var directory = workingDirectory
  }

  struct Write {
    var descriptor: Int32
    var count: Int
    /// Nil for the descriptor's position.
    var offset: Int?
    /// The flags of open(2) that hold for this call alone.
    var flags: Int32 = 0
    /// Whether its bytes come from another descriptor, which may have fewer.
    var isCopy = false
  }

  /// Flags of open(2).
  enum Flag {
    static let writing: Int32 = 0o3
    static let create: Int32 = 0o100
    static let truncate: Int32 = 0o1000
    static let append: Int32 = 0o2000
    static let dataSync: Int32 = 0o10000
    /// With ``dataSync`` it is O_SYNC.
    static let fullSync: Int32 = 0o4000000
    static let nameless: Int32 = 0o20000000
  }

  case write(Write)
  case truncate(Path, size: Int)
  case resize(Int32, size: Int)
  case allocate(Int32, mode: UInt64, Range<Int>)
  case map(Int32)
  case open(Path, flags: Int32)
  case makeDirectory(Path)
  case names([Path], ProgramDisk.NameChange)
  /// The descriptor is nil for sync(2).
  case sync(Int32?, SystemCall)
  case syncMap(address: UInt64, count: Int)

  /// Nil for other calls, and for arguments that the real kernel refuses.
  ///
  /// - Parameter words: Reads so many words of the program's memory.
  init?(_ call: Call, words: (_ count: Int, _ address: UInt64) -> [UInt64]?) {
    let all = call.arguments
    let descriptor = Int32(truncatingIfNeeded: all[0])
    func size(_ index: Int) -> Int? { all[index] < Range.everything.upperBound / 2 ? Int(all[index]) : nil }
    switch call.number {
    case .truncate, .ftruncate:
      guard let size = size(1) else { return nil }
      self =
        call.number == .truncate
        ? .truncate(Path(address: all[0]), size: size) : .resize(descriptor, size: size)
    case .fallocate:
      guard let start = size(2), let count = size(3) else { return nil }
      self = .allocate(descriptor, mode: all[1], start..<start + count)
    case .mmap: self = .map(Int32(truncatingIfNeeded: all[4]))
    case .sync: self = .sync(nil, .sync)
    case .fsync, .fdatasync, .syncfs: self = .sync(descriptor, call.number)
    case .msync:
      // MS_SYNC, with or without MS_INVALIDATE.
      guard all[2] & ~2 == 4, all[0] % UInt64(Range.pageSize) == 0, let count = size(1) else { return nil }
      self = .syncMap(address: all[0], count: count)
    default:
      guard let found = Self.naming(call, words) ?? Write(call, words).map(Self.write) else { return nil }
      self = found
    }
  }

  private static func naming(_ call: Call, _ words: (Int, UInt64) -> [UInt64]?) -> FileCall? {
    let all = call.arguments
    func path(_ index: Int) -> Path { Path(address: all[index]) }
    func at(_ index: Int) -> Path { Path(address: all[index + 1], directory: all[index]) }
    return switch call.number {
    case .open: .open(path(0), flags: Int32(truncatingIfNeeded: all[1]))
    case .creat: .open(path(0), flags: Flag.create | Flag.truncate)
    case .openat: .open(at(0), flags: Int32(truncatingIfNeeded: all[2]))
    case .openat2: words(1, all[2]).map { .open(at(0), flags: Int32(truncatingIfNeeded: $0[0])) }
    case .mkdir: .makeDirectory(path(0))
    case .mkdirat: .makeDirectory(at(0))
    case .mknod: .names([path(0)], .create)
    case .mknodat: .names([at(0)], .create)
    case .symlink: .names([path(1)], .create)
    case .symlinkat: .names([at(1)], .create)
    case .link: .names([path(1)], .link)
    case .linkat: .names([at(2)], .link)
    case .unlink, .rmdir: .names([path(0)], .remove)
    case .unlinkat: .names([at(0)], .remove)
    case .rename: .names([path(0), path(1)], .rename)
    case .renameat: .names([at(0), at(2)], .rename)
    // RENAME_EXCHANGE
    case .renameat2: .names([at(0), at(2)], all[4] & 2 != 0 ? .exchange : .rename)
    default: nil
    }
  }
}

extension FileCall.Write {
  /// The most bytes that one call of Linux writes.
  private static let mostBytes: UInt64 = 0x7FFF_F000

  fileprivate init?(_ call: Call, _ words: (Int, UInt64) -> [UInt64]?) {
    let all = call.arguments
    var (target, length, place): (UInt64, UInt64, UInt64?) = (all[0], all[2], nil)
    switch call.number {
    case .write: break
    case .pwrite64: place = all[3]
    case .writev, .pwritev, .pwritev2:
      guard all[2] <= 1024, let vector = words(2 * Int(all[2]), all[1]) else { return nil }
      length = stride(from: 1, to: vector.count, by: 2).reduce(0) { $0 + min(vector[$1], Self.mostBytes) }
      if call.number != .writev, all[3] != .max { place = all[3] }
    case .sendfile: length = all[3]
    case .splice, .copy_file_range:
      (target, length) = (all[2], all[4])
      if all[3] != 0 { place = words(1, all[3])?[0] ?? .max }
    default: return nil
    }
    guard place ?? 0 < Range.everything.upperBound / 2 else { return nil }
    self.init(
      descriptor: Int32(truncatingIfNeeded: target), count: Int(min(length, Self.mostBytes)),
      offset: place.map { Int($0) })
    isCopy = [.sendfile, .splice, .copy_file_range].contains(call.number)
    guard call.number == .pwritev2 else { return }
    // RWF_DSYNC, RWF_SYNC and RWF_APPEND.
    typealias Flag = FileCall.Flag
    for (bit, flag) in [(2, Flag.dataSync), (4, Flag.dataSync | Flag.fullSync), (16, Flag.append)]
    where all[5] & UInt64(bit) != 0 { flags |= flag }
  }
}

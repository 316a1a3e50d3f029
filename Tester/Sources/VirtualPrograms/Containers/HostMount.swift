import EddyProcess

/// A file system that is mounted on the machine.
struct HostMount {
  /// Types that have the kernel's state, or that a look would wake.
  private static let typesWithoutFiles: Set<String> = [
    "autofs", "binfmt_misc", "bpf", "cgroup", "cgroup2", "debugfs", "devpts", "devtmpfs", "fuse.gvfsd-fuse",
    "fuse.lxcfs", "fuse.portal", "hugetlbfs", "mqueue", "nsfs", "proc", "rpc_pipefs", "sysfs", "tracefs",
  ]

  /// Empty for the root.
  let path: String
  let isReadOnly: Bool
  let hasFiles: Bool

  /// The mounts of this thread, sorted by path. Of several at one place it has the last.
  static func all() -> [HostMount] {
    let text = (try? FileSystem.bytes(of: "/proc/thread-self/mountinfo")) ?? []
    let mounts = text.split(separator: UInt8(ascii: "\n")).compactMap(HostMount.init)
    var seen: Set<String> = []
    return mounts.reversed().filter { seen.insert($0.path).inserted }.sorted { $0.path < $1.path }
  }

  /// Reads a line of mountinfo: two numbers, the device, the root, the place, options, and after a dash the type.
  private init?(_ line: ArraySlice<UInt8>) {
    let fields = line.split(separator: UInt8(ascii: " "))
    guard fields.count > 6, let dash = fields[6...].firstIndex(of: [UInt8(ascii: "-")]),
      dash + 1 < fields.count
    else { return nil }
    // Spaces and backslashes are a backslash and three octal digits.
    let parts = fields[4].split(separator: UInt8(ascii: "\\"), omittingEmptySubsequences: false)
    let bytes = parts.dropFirst().reduce(Array(parts[0])) { bytes, part in
      bytes + [part.prefix(3).reduce(0) { $0 << 3 | $1 & 7 }] + part.dropFirst(3)
    }
    path = RootFolder(String(decoding: bytes, as: UTF8.self)).path
    isReadOnly = fields[5].starts(with: "ro".utf8)
    hasFiles = !Self.typesWithoutFiles.contains(String(decoding: fields[dash + 1], as: UTF8.self))
  }
}

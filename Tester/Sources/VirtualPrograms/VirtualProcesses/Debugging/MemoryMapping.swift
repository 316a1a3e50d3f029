import EddyVirtualKernel

/// An entry of `/proc/PID/smaps`.
struct MemoryMapping {
  static let pageSize = 4096

  let range: Range<Int>
  /// Such as `r-xp`.
  let permissions: Substring
  let offset: Int
  /// A path, a name such as `[heap]`, or empty.
  let name: String
  private var hasPages = false
  private var hasPrivatePages = false
  private var isExcludedFromDumps = false

  /// The readable mappings of a process, without the kernel's own pages.
  static func all(of process: VirtualProcess) -> [MemoryMapping] {
    var mappings: [MemoryMapping] = []
    var current: MemoryMapping?
    for line in String(decoding: process.procFile("smaps"), as: UTF8.self).split(separator: "\n") {
      let words = line.split(separator: " ", maxSplits: 5)
      guard words.count > 1 else { continue }
      switch words[0] {
      case "Rss:", "Swap:": if words[1] != "0" { current?.hasPages = true }
      case "Anonymous:": current?.hasPrivatePages = words[1] != "0"
      // The last line of an entry.
      case "VmFlags:":
        current?.isExcludedFromDumps = line.contains(" dd")
        if let mapping = current.take(), mapping.permissions.hasPrefix("r") { mappings.append(mapping) }
      default: if !words[0].hasSuffix(":") { current = MemoryMapping(words) }
      }
    }
    return mappings
  }

  /// Reads `START-END PERMISSIONS OFFSET DEVICE INODE NAME`. Nil for an address beyond user space.
  private init?(_ words: [Substring]) {
    let bounds = words[0].split(separator: "-").compactMap { Int($0, radix: 16) }
    guard words.count >= 5, bounds.count == 2, let offset = Int(words[2], radix: 16) else { return nil }
    range = bounds[0]..<bounds[1]
    permissions = words[1]
    self.offset = offset
    name = words.count > 5 ? String(words[5].drop { $0 == " " }) : ""
  }

  /// Whether the mapping shows a file that a debugger can open.
  var isOfFile: Bool { name.hasPrefix("/") && !name.hasSuffix(" (deleted)") && !name.hasPrefix("/dev/") }

  /// Whether pages that the process has never touched are zeros.
  var isAnonymous: Bool { !name.hasPrefix("/") && name != "[vdso]" }

  /// The number of bytes that a core file needs. Of an unchanged file, those are only the ELF header with the build ID.
  var dumpedSize: Int {
    if isExcludedFromDumps { return 0 }
    guard isOfFile else { return hasPages || name == "[vdso]" ? range.count : 0 }
    return hasPrivatePages ? range.count : offset == 0 ? Self.pageSize : 0
  }
}

/// The result of getdents(2) or getdents64(2): a sequence of `struct linux_dirent` or `struct linux_dirent64`.
///
/// The order of the entries depends on the file system and its hash seed, so it differs between machines.
package struct DirectoryEntries {
  private struct Entry {
    var bytes: ArraySlice<UInt8>
    var name: ArraySlice<UInt8>
  }

  /// The fields `d_ino`, `d_off` and `d_reclen`.
  private static let inodeField = 0..<8
  private static let offsetField = 8..<16
  private static let lengthField = 16..<18

  private var entries: [Entry] = []

  /// Nil if the last entry is incomplete.
  ///
  /// - Parameter hasType: Whether `d_type` precedes the name, as in getdents64(2).
  init?(_ bytes: [UInt8], hasType: Bool) {
    let nameStart = Self.lengthField.upperBound + (hasType ? 1 : 0)
    var start = 0
    while start < bytes.count {
      guard start + nameStart < bytes.count else { return nil }
      let field = start + Self.lengthField.lowerBound
      let length = Int(bytes[field]) | Int(bytes[field + 1]) << 8
      guard length > nameStart, start + length <= bytes.count else { return nil }
      let entry = bytes[start..<start + length]
      entries.append(Entry(bytes: entry, name: entry.dropFirst(nameStart).prefix { $0 != 0 }))
      start += length
    }
  }

  /// The entries sorted by name. The `d_off` values keep their order, because the next call continues at the last value.
  var sorted: [UInt8] {
    let field = Self.offsetField
    let offsets = entries.map { $0.bytes.dropFirst(field.lowerBound).prefix(field.count) }
    var result: [UInt8] = []
    for (entry, offset) in zip(entries.sorted { $0.name.lexicographicallyPrecedes($1.name) }, offsets) {
      result += entry.bytes.prefix(field.lowerBound) + offset + entry.bytes.dropFirst(field.upperBound)
    }
    return result
  }
}

extension DirectoryEntries {
  /// Reads what a call has returned. Nil if the memory is not mapped.
  init?(_ call: Syscall, length: Int, _ host: any HostKernel, _ process: VirtualProcess) {
    guard let bytes = host.bytes(length, at: call.resultBuffer, of: process) else { return nil }
    self.init(bytes, hasType: call.number == .getdents64)
  }

  /// Maps each `d_ino` in the result of a call, in the order of the entries.
  package static func replaceInodes(
    in call: Syscall, length: Int, _ host: any HostKernel, _ process: VirtualProcess,
    with transform: (_ inode: UInt64, _ name: ArraySlice<UInt8>) -> UInt64
  ) {
    guard let listing = DirectoryEntries(call, length: length, host, process) else { return }
    var result: [UInt8] = []
    for entry in listing.entries {
      let real = entry.bytes.withUnsafeBytes { $0.loadUnaligned(as: UInt64.self) }
      withUnsafeBytes(of: transform(real, entry.name)) { result += $0 }
      result += entry.bytes.dropFirst(inodeField.upperBound)
    }
    host.store(bytes: result[...], at: call.resultBuffer, of: process)
  }
}

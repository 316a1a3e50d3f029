/// The result of getdents(2) or getdents64(2): a sequence of `struct linux_dirent` or `struct linux_dirent64`.
///
/// The order of the entries depends on the file system and its hash seed, so it differs between machines.
struct DirectoryEntries {
  private struct Entry {
    var bytes: ArraySlice<UInt8>
    var name: ArraySlice<UInt8>
  }

  /// The fields `d_off` and `d_reclen`.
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

/// The result of getdents(2) or getdents64(2): a sequence of `struct linux_dirent` or `struct linux_dirent64`.
///
/// The order of the entries depends on the file system and its hash seed, so it differs between machines.
package struct DirectoryEntries {
  /// Ranges of ``bytes``.
  private struct Entry {
    var whole, name: Range<Int>
  }

  /// The fields `d_off` and `d_reclen`, which follow `d_ino`.
  private static let offsetField = 8..<16
  private static let lengthField = 16..<18
  /// `DT_REG`.
  private static let regularType: UInt8 = 8

  private let bytes: [UInt8]
  private var entries: [Entry] = []

  /// Nil if the last entry is incomplete.
  ///
  /// - Parameter hasType: Whether `d_type` precedes the name, as in getdents64(2).
  init?(_ bytes: [UInt8], hasType: Bool) {
    self.bytes = bytes
    let nameStart = Self.lengthField.upperBound + (hasType ? 1 : 0)
    var start = 0
    while start < bytes.count {
      guard start + nameStart < bytes.count else { return nil }
      let field = start + Self.lengthField.lowerBound
      let length = Int(bytes[field]) | Int(bytes[field + 1]) << 8
      guard length > nameStart, start + length <= bytes.count else { return nil }
      var nameEnd = start + nameStart
      while nameEnd < start + length, bytes[nameEnd] != 0 { nameEnd += 1 }
      entries.append(Entry(whole: start..<start + length, name: start + nameStart..<nameEnd))
      start += length
    }
  }

  /// The entries sorted by name. The `d_off` values keep their order, because the next call continues at the last value.
  var sorted: [UInt8] {
    bytes.withUnsafeBufferPointer { bytes in
      var result: [UInt8] = []
      result.reserveCapacity(bytes.count)
      let byName = entries.sorted { bytes[$0.name].lexicographicallyPrecedes(bytes[$1.name]) }
      for (entry, former) in zip(byName, entries) {
        let start = result.count
        result += UnsafeBufferPointer(rebasing: bytes[entry.whole])
        for index in Self.offsetField { result[start + index] = bytes[former.whole.lowerBound + index] }
      }
      return result
    }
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
    with transform: (_ inode: UInt64, _ name: ArraySlice<UInt8>, _ isRegular: Bool) -> UInt64
  ) {
    guard let listing = DirectoryEntries(call, length: length, host, process) else { return }
    var result = listing.bytes
    result.withUnsafeMutableBytes { result in
      for entry in listing.entries {
        let real = result.loadUnaligned(fromByteOffset: entry.whole.lowerBound, as: UInt64.self)
        let type = result[(call.number == .getdents64 ? entry.name.lowerBound : entry.whole.upperBound) - 1]
        let shown = transform(real, listing.bytes[entry.name], type == regularType)
        result.storeBytes(of: shown, toByteOffset: entry.whole.lowerBound, as: UInt64.self)
      }
    }
    host.store(bytes: result[...], at: call.resultBuffer, of: process)
  }
}

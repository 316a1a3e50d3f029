import EddyWire

/// An entry in the result of getdents(2) or getdents64(2).
package struct DirectoryEntry {
  package var inode: UInt64
  package let name: [UInt8]
  private let type: UInt8

  /// `DT_REG`.
  package var isRegular: Bool { type == 8 }
  /// `d_reclen`, which is the same for both calls.
  package var length: Int { (20 + name.count + 7) & ~7 }

  /// Reads the `struct linux_dirent64` with which the bytes begin.
  package init(_ bytes: UnsafeRawBufferPointer) {
    inode = bytes.loadUnaligned(as: UInt64.self)
    type = bytes[18]
    let rest = UnsafeRawBufferPointer(rebasing: bytes[19...])
    name = Array(
      UnsafeRawBufferPointer(start: rest.baseAddress, count: rest.firstIndex(ofByte: 0) ?? rest.count))
  }

  /// Appends the struct that a call returns. `next` is the file position after the entry.
  package func append(to bytes: inout [UInt8], next: Int, for number: SyscallNumber) {
    let end: Int = bytes.count + length
    withUnsafeBytes(of: (inode, next, UInt16(length))) { bytes.append(contentsOf: $0.prefix(18)) }
    if number == .getdents64 { bytes.append(type) }
    bytes += name
    while bytes.count < end { bytes.append(0) }
    if number == .getdents { bytes[end - 1] = type }
  }
}

extension Syscall {
  /// The buffer of getdents(2) or getdents64(2). Nil for other calls.
  package var listingBuffer: (address: UInt64, count: Int)? {
    number == .getdents || number == .getdents64 ? (arguments[1], Int(int(2))) : nil
  }
}

import EddyWire

extension UnsafeRawBufferPointer {
  /// The number of first bytes that are the same in both.
  ///
  /// - Complexity: O(length), 32 bytes at a time.
  package func commonPrefixCount(with other: UnsafeRawBufferPointer) -> Int {
    let length = Swift.min(count, other.count)
    var index = 0
    while index + 32 <= length, block(at: index) == other.block(at: index) { index += 32 }
    while index < length, self[index] == other[index] { index += 1 }
    return index
  }

  /// The number of last bytes that are the same in both, at most `limit`.
  ///
  /// - Complexity: O(`limit`), 32 bytes at a time.
  func commonSuffixCount(with other: UnsafeRawBufferPointer, limit: Int) -> Int {
    var length = 0
    while length + 32 <= limit, block(at: count - length - 32) == other.block(at: other.count - length - 32) {
      length += 32
    }
    while length < limit, self[count - length - 1] == other[other.count - length - 1] { length += 1 }
    return length
  }

  private func block(at offset: Int) -> SIMD4<UInt64> {
    loadUnaligned(fromByteOffset: offset, as: SIMD4<UInt64>.self)
  }
}

extension UnsafeRawBufferPointer {
  /// Calls `body` with each line, without its newline. Returns what follows the last newline.
  @discardableResult @inline(__always)
  package func forEachLine(_ body: (UnsafeRawBufferPointer) -> Void) -> UnsafeRawBufferPointer {
    var rest = self
    while let end = rest.firstIndex(ofByte: UInt8(ascii: "\n")) {
      body(UnsafeRawBufferPointer(rebasing: rest[..<end]))
      rest = UnsafeRawBufferPointer(rebasing: rest[(end + 1)...])
    }
    return rest
  }
}

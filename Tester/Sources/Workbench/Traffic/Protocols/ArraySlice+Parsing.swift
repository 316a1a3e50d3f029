extension ArraySlice<UInt8> {
  /// At most seven bytes as a number in network order.
  var bigEndian: Int { reduce(0) { $0 << 8 | Int($1) } }
  var littleEndian: Int { ArraySlice(reversed()).bigEndian }

  /// Removes a line, and returns it without its ending. Nil if no bytes are left.
  mutating func popLine() -> String? {
    guard !isEmpty else { return nil }
    let line: ArraySlice<UInt8> = prefix(while: { $0 != 0x0A })
    self = dropFirst(line.count + 1)
    let text: ArraySlice<UInt8> = line.last == 0x0D ? line.dropLast() : line
    return String(decoding: text, as: UTF8.self)
  }
}

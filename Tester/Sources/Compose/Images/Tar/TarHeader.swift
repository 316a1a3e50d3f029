import CEddyProcess
import EddyProcess

/// A block of a tar archive that describes a file, in the formats of Version 7, POSIX and GNU.
struct TarHeader {
  static let length = 512

  var type: Unicode.Scalar
  var path: Bytes
  var target: Bytes
  var size: Int
  var (permissions, user, group, seconds, nanoseconds) = (0, 0, 0, 0, 0)
  var isSparse: Bool

  /// Nil if the block is no header.
  init?(_ block: UnsafeRawBufferPointer) {
    func text(_ start: Int, _ length: Int) -> Bytes {
      Bytes(block[start..<start + length].prefix { $0 != 0 })
    }
    func number(_ start: Int, _ length: Int) -> Int? { Self.number(block[start..<start + length]) }
    guard block.count == Self.length, let checksum = number(148, 8), Self.sums(block).contains(checksum),
      let permissions = number(100, 8), let user = number(108, 8), let group = number(116, 8),
      let size = number(124, 12), let seconds = number(136, 12), size >= 0
    else { return nil }
    (type, path, target, self.size) = (Unicode.Scalar(block[156]), text(0, 100), text(157, 100), size)
    isSparse = type == "S"
    (self.permissions, self.user, self.group, self.seconds) = (permissions, user, group, seconds)
    // GNU's format has a blank behind the word, and times in the place of the prefix.
    if block[345] != 0, text(257, 6) == "ustar".bytes { path = text(345, 155).appending(path) }
  }

  /// The sums of the bytes without and with sign, with blanks in the place of the checksum.
  private static func sums(_ block: UnsafeRawBufferPointer) -> [Int] {
    let bytes = block.baseAddress!.assumingMemoryBound(to: UInt8.self)
    var (sum, negative, index) = (0, 0, 0)
    while index < length {
      let byte = index >= 148 && index < 156 ? 32 : bytes[index]
      if byte != 0 { (sum, negative) = (sum + Int(byte), negative + (byte > 127 ? 1 : 0)) }
      index += 1
    }
    return [sum, sum - 256 * negative]
  }

  /// An octal number, or behind a first bit that is set a binary one with sign.
  private static func number(_ field: Slice<UnsafeRawBufferPointer>) -> Int? {
    guard let first = field.first, first > 127 else {
      let digits = field.drop { $0 == 32 || $0 == 0 }.prefix { $0 != 32 && $0 != 0 }
      return digits.isEmpty ? 0 : Int(String(decoding: digits, as: UTF8.self), radix: 8)
    }
    var value = Int(Int8(bitPattern: first << 1) >> 1)
    for byte in field.dropFirst() {
      guard value.magnitude < 1 << 55 else { return nil }
      value = value << 8 | Int(byte)
    }
    return value
  }

  /// Takes a record of an extended header. Returns false if its value is wrong.
  mutating func override(_ key: String, with value: Bytes) -> Bool {
    func set(_ field: inout Int) -> Bool {
      field = Int(value.text) ?? -1
      return field >= 0
    }
    isSparse = isSparse || key.hasPrefix("GNU.sparse.")
    if value.isEmpty { return true }
    switch key {
    case "path", "GNU.sparse.name": path = value
    case "linkpath": target = value
    case "size": return set(&size)
    case "uid": return set(&user)
    case "gid": return set(&group)
    case "mtime": return setTime(value.text)
    default: break
    }
    return true
  }

  private mutating func setTime(_ text: String) -> Bool {
    let parts = text.split(separator: ".", maxSplits: 1, omittingEmptySubsequences: false)
    guard let whole = Int(parts[0]), whole > .min,
      let fraction = UInt32(((parts.dropFirst().first ?? "") + "000000000").prefix(9))
    else { return false }
    (seconds, nanoseconds) = (whole, Int(fraction))
    if text.hasPrefix("-"), fraction > 0 { (seconds, nanoseconds) = (whole - 1, 1_000_000_000 - nanoseconds) }
    return true
  }

  /// What the header says of its file. A hard link counts as a regular file.
  func attributes() throws -> Attributes {
    if isSparse {
      throw Problem("sparse files are not supported. Create the archive without tar's --sparse flag")
    }
    let kind: FileKind =
      switch type {
      case "0", "\0": path.last == Bytes.slash ? .directory : .regular
      case "1", "7": .regular
      case "2": .symbolicLink
      case "3", "4": .device
      case "5": .directory
      case "6": .fifo
      default: throw Problem("tar entries of type '\(type)' are not supported")
      }
    guard let user = UInt32(exactly: user), let group = UInt32(exactly: group) else {
      throw Problem("the owner \(user):\(group) is out of range for Linux")
    }
    var attributes = Attributes(kind, permissions: UInt32(truncatingIfNeeded: permissions))
    (attributes.user, attributes.group) = (user, group)
    (attributes.seconds, attributes.nanoseconds) = (Int64(seconds), Int64(nanoseconds))
    return attributes
  }

  var isHardLink: Bool { type == "1" }

  /// The number of bytes that follow the header. Links, devices, folders and FIFOs have none, whatever their size.
  var contentLength: Int { type >= "1" && type <= "6" ? 0 : size }
}

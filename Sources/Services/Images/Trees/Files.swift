import CEddyImages
import EddyEventLoop

/// A name or a path. Those of an archive need not be UTF-8, and two spellings of a letter are two names.
typealias Bytes = [UInt8]

extension Bytes {
  static let slash = UInt8(ascii: "/")
  static let here = Bytes(".".utf8)
  static let above = Bytes("..".utf8)

  /// For messages.
  var text: String { String(decoding: self, as: UTF8.self) }

  /// The names of a path, without `.`.
  var names: [Bytes] { split(separator: Self.slash).map { Bytes($0) }.filter { $0 != Self.here } }

  /// The names of a path below a root, without `.` and `..`; nil if it leaves the root.
  var namesBelowRoot: [Bytes]? {
    var result: [Bytes] = []
    for name in names {
      if name != Self.above { result.append(name) } else if result.popLast() == nil { return nil }
    }
    return result
  }

  /// The path of a file in this folder.
  func appending(_ name: Bytes) -> Bytes { self + [Self.slash] + name }
}

extension String {
  var bytes: Bytes { Bytes(utf8) }
}

/// The kinds of files, by their bits in a mode.
enum FileKind: UInt32 {
  case fifo = 0o010000
  /// A device or a socket. An image does without them.
  case device = 0o020000
  case folder = 0o040000
  case regular = 0o100000
  case symbolicLink = 0o120000
}

/// A file's kind, permissions, owner and time of modification.
typealias Attributes = eddy_image_attributes

extension Attributes {
  init(_ kind: FileKind, permissions: UInt32) {
    self.init()
    mode = kind.rawValue | permissions & 0o7777
  }

  var kind: FileKind { FileKind(rawValue: mode & 0o170000) ?? .device }
}

/// Reads files of the machine.
enum Files {
  /// The longest path in bytes that Linux takes.
  static let longestPath = 4095

  static func status(of path: Bytes, followsLink: Bool = true) throws -> eddy_image_status {
    var status = eddy_image_status()
    try Errno.check(eddy_image_stat(path + [0], followsLink, &status))
    return status
  }

  /// Nil if there is no such file.
  static func kind(of path: String) -> FileKind? { (try? status(of: path.bytes))?.attributes.kind }

  static func target(ofLink path: Bytes) throws -> Bytes {
    var target = Bytes(repeating: 0, count: longestPath)
    return Bytes(target[..<Int(try Errno.check(eddy_image_read_link(path + [0], &target, longestPath)))])
  }

  /// The names in a folder, in no order.
  static func names(in path: Bytes) throws -> [Bytes] {
    let (folder, capacity) = (try OpenFile(path), 1 << 15)
    var (names, buffer) = ([Bytes](), Bytes(repeating: 0, count: capacity))
    while true {
      let count = Int(try Errno.check(eddy_image_read_names(folder.descriptor.number, &buffer, capacity)))
      if count == 0 { return names.filter { $0 != .here && $0 != .above } }
      names += buffer[..<count].split(separator: 0).map { Bytes($0) }
    }
  }

  /// Whether a folder or an archive with these files at its top has what nearly every root has.
  static func looksLikeRoot(_ has: (String) -> Bool) -> Bool {
    ["bin", "etc", "lib", "sbin", "usr"].contains(where: has)
  }
}

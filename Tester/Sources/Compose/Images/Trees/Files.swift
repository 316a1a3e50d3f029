import CEddyProcess
import EddyEventLoop
import EddyProcess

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

/// A file's kind, permissions, owner and time of modification.
typealias Attributes = eddy_file_attributes

extension Attributes {
  init(_ kind: FileKind, permissions: UInt32) {
    self.init()
    mode = kind.rawValue | permissions & 0o7777
  }

  init(_ status: FileStatus) {
    self.init(status.kind, permissions: status.permissions)
    (user, group) = (status.owner, status.group)
    (seconds, nanoseconds) = status.modified
  }

  var kind: FileKind { FileKind(mode: mode) }
}

/// Reads files of the machine.
enum Files {
  /// The longest path in bytes that Linux takes.
  static let longestPath = 4095

  static func status(of path: Bytes, followsLink: Bool = true) throws -> FileStatus {
    try FileStatus(bytes: path, followsLink: followsLink)
  }

  /// Nil if there is no such file.
  static func kind(of path: String) -> FileKind? { FileSystem.info(of: path)?.kind }

  /// Whether a folder or an archive with these files at its top has what nearly every root has.
  static func looksLikeRoot(_ has: (String) -> Bool) -> Bool {
    ["bin", "etc", "lib", "sbin", "usr"].contains(where: has)
  }
}

import EddyProcess

/// Paths as text, and what is at them on this machine.
enum Paths {
  static func parts(_ path: String) -> [String] {
    path.utf8.split(separator: UInt8(ascii: "/")).map { String(decoding: $0, as: UTF8.self) }
  }

  static func isAbsolute(_ path: String) -> Bool { path.utf8.first == UInt8(ascii: "/") }

  /// `path` as it is reached from `folder`, without `.`, and with `..` only at the beginning of a relative one.
  static func join(_ folder: String, _ path: String) -> String {
    let whole = isAbsolute(path) ? path : folder + "/" + path
    var kept: [String] = []
    for part in parts(whole) where part != "." {
      if part != ".." {
        kept.append(part)
      } else if let last = kept.last, last != ".." {
        kept.removeLast()
      } else if !isAbsolute(whole) {
        kept.append(part)
      }
    }
    let joined = kept.joined(separator: "/")
    return isAbsolute(whole) ? "/" + joined : joined.isEmpty ? "." : joined
  }

  /// The folder that a file is in. It has no `..` behind a link, so ``join(_:_:)`` may shorten it.
  static func folder(of file: String) -> String {
    let folder = join(file, "..")
    let written = (isAbsolute(file) ? "/" : "./") + parts(file).dropLast().joined(separator: "/")
    guard let real = real(written), real != self.real(folder) else { return folder }
    return real
  }

  /// The absolute path without links; nil if there is no such file.
  static func real(_ path: String) -> String? { try? FileSystem.realPath(path) }

  static func isFolder(_ path: String) -> Bool { real(path + "/.") != nil }

  /// Whether `path` is `folder` or in it. Both are absolute and as ``join(_:_:)`` returns them.
  static func isWithin(_ path: String, _ folder: String) -> Bool {
    folder == "/" || path == folder || path.utf8.starts(with: (folder + "/").utf8)
  }
}

import CEddyVirtualProcess
import EddyEventLoop
import EddyProcess

/// A folder that is the root for other processes. This process would follow its absolute links to the machine's files.
struct RootFolder {
  private static let mostLinks = 40

  /// Empty for the machine's root.
  let path: String

  init(_ path: String) { self.path = path == "/" ? "" : path }

  /// The path by which this process reaches what a path means there. It need not exist. Nil if links form a circle.
  ///
  /// - Parameter start: The folder in which a relative path begins, as this process reaches it; nil for the root.
  func locate(_ inner: String, from start: String? = nil, followsLast: Bool = true) -> String? {
    var base = inner.isAbsolute ? path : start ?? path
    var (done, left, links) = ([String](), Array(inner.pathNames.reversed()), 0)
    while let name = left.popLast() {
      if name == ".." {
        if done.popLast() == nil, base != path { base += "/.." }
        continue
      }
      let next = ([base] + done + [name]).joined(separator: "/")
      guard followsLast || !left.isEmpty, let target = try? FileSystem.targetOfLink(next) else {
        done.append(name)
        continue
      }
      links += 1
      guard links <= Self.mostLinks else { return nil }
      if target.isAbsolute { (base, done) = (path, []) }
      left += target.pathNames.reversed()
    }
    // The base may be a link of /proc.
    return ([base] + (done.isEmpty ? ["."] : done)).joined(separator: "/")
  }

  /// A path there without links; empty for the root.
  func resolve(_ inner: String, followsLast: Bool = true) -> String? {
    locate(inner, followsLast: followsLast)?.path(below: path).map { $0 == "/." ? "" : $0 }
  }

  func status(of inner: String) -> FileStatus? { locate(inner).flatMap { FileStatus($0) } }

  /// The fields of the lines of a file such as /etc/passwd; none if it is missing.
  func table(_ inner: String) -> [[String]] {
    guard let path = locate(inner), FileStatus(path)?.isRegular == true,
      let bytes = try? FileSystem.bytes(of: path, limit: 64 << 20)
    else { return [] }
    return bytes.split(separator: UInt8(ascii: "\n")).map { line in
      line.split(separator: UInt8(ascii: ":"), omittingEmptySubsequences: false)
        .map { String(decoding: $0, as: UTF8.self) }
    }
  }
}

// By bytes: a slash and a combining mark after it are one character.
extension String {
  var isAbsolute: Bool { utf8.first == UInt8(ascii: "/") }

  /// The names of a path, without `.`.
  var pathNames: [String] {
    utf8.split(separator: UInt8(ascii: "/")).map { String(Substring($0)) }.filter { $0 != "." }
  }

  /// An absolute path without its last name; empty for the root.
  var parentPath: String { pathNames.dropLast().map { "/" + $0 }.joined() }

  /// The rest of a path after a folder: empty for the folder itself, nil if the path is not in it.
  func path(below folder: String) -> String? {
    guard utf8.starts(with: folder.utf8) else { return nil }
    let rest = String(decoding: utf8.dropFirst(folder.utf8.count), as: UTF8.self)
    return rest.isEmpty || rest.isAbsolute ? rest : nil
  }
}

extension FileSystem {
  /// Makes a file, and the folders that it is in.
  static func make(_ path: String, with text: String = "") throws(Errno) {
    if let slash = path.utf8.lastIndex(of: UInt8(ascii: "/")) { try makeDirectories(String(path[..<slash])) }
    try open(path, for: .replace).writeAll(text)
  }
}

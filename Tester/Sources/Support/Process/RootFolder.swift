package import EddyEventLoop

/// A folder that is the root for other processes. This process would follow its absolute links to the machine's files.
package struct RootFolder {
  /// Empty for the machine's root.
  package let path: String

  package init(_ path: String) { self.path = path == "/" ? "" : path }

  /// The path by which this process reaches what a path means there. It need not exist. Nil if links form a circle.
  ///
  /// - Parameter start: The folder in which a relative path begins, as this process reaches it; nil for the root.
  package func locate(_ inner: String, from start: String? = nil, followsLast: Bool = true) -> String? {
    func hostPath(_ inner: Paths.Components<String>) -> String {
      // The base may be a link of /proc.
      ([inner.isAbsolute ? path : start ?? path] + (inner.names.isEmpty ? ["."] : inner.names)).joined(
        separator: "/")
    }
    let whole = Paths.Components(inner.pathNames, isAbsolute: inner.isAbsolute || start ?? path == path)
    return Paths.resolve(whole, parent: "..", followsLast: followsLast) {
      (try? FileSystem.targetOfLink(hostPath($0))).map(Paths.Components.init)
    }.map(hostPath)
  }

  /// A path there without links; empty for the root.
  package func resolve(_ inner: String, followsLast: Bool = true) -> String? {
    locate(inner, followsLast: followsLast)?.path(below: path).map { $0 == "/." ? "" : $0 }
  }

  package func status(of inner: String) -> FileStatus? { locate(inner).flatMap { FileStatus($0) } }

  /// The fields of the lines of a file such as /etc/passwd; none if it is missing.
  package func table(_ inner: String) -> [[String]] {
    guard let path = locate(inner), FileStatus(path)?.isRegular == true,
      let bytes = try? FileSystem.bytes(of: path, limit: 64 << 20)
    else { return [] }
    return bytes.split(separator: UInt8(ascii: "\n")).map { line in
      line.split(separator: UInt8(ascii: ":"), omittingEmptySubsequences: false)
        .map { String(decoding: $0, as: UTF8.self) }
    }
  }
}

extension FileSystem {
  /// Makes a file, and the folders that it is in.
  package static func make(_ path: String, with text: String = "") throws(Errno) {
    if let slash = path.utf8.lastIndex(of: UInt8(ascii: "/")) { try makeDirectories(String(path[..<slash])) }
    try open(path, for: .replace).writeAll(text)
  }
}

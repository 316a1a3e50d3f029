import EddyProcess

/// Compares the files of two directory trees by name and content. Symbolic links are not followed.
struct TreeComparison {
  private typealias Pair = (path: String, old: String, new: String)

  /// The paths that are left out unless the comparison starts there.
  let excluded: Set<String>

  /// The path of a file that differs; nil if there is none. Reads files only if all names and sizes are equal.
  ///
  /// - Parameter counts: Whether to compare a file.
  func difference(
    at path: String, _ old: String?, _ new: String?, counts: (String, FileStatus) -> Bool = { _, _ in true }
  ) -> String? {
    var pending: [(String, String?, String?)] = [(path, old, new)]
    var touched: [Pair] = []
    var untouched: [Pair] = []
    while let (path, old, new) = pending.popLast() {
      if old == new { continue }
      let found: [FileStatus] = [old, new].compactMap { (side: String?) -> FileStatus? in
        side.flatMap { FileStatus($0) }
      }
      if found.allSatisfy({ $0.isDirectory }) {
        for name in Set(Self.names(in: old) + Self.names(in: new)).sorted(by: >) {
          let child: String = Paths.join(path, name)
          if excluded.contains(child) { continue }
          pending.append((child, old.map { "\($0)/\(name)" }, new.map { "\($0)/\(name)" }))
        }
        continue
      }
      guard found.contains(where: { counts(path, $0) }) else { continue }
      guard let old, let new, found.count == 2 else { return path }
      let (a, b): (FileStatus, FileStatus) = (found[0], found[1])
      guard a.kind == b.kind, a.size == b.size else { return path }
      if a.kind == .symbolicLink {
        if (try? FileSystem.targetOfLink(old)) != (try? FileSystem.targetOfLink(new)) { return path }
      } else if a.isRegular, a.size > 0, a.inode != b.inode || a.device != b.device {
        if a.modified == b.modified {
          untouched.append((path, old, new))
        } else {
          touched.append((path, old, new))
        }
      }
    }
    // Equal times make a difference unlikely, but a reproducible build gives all files the same time.
    let pairs: [Pair] = touched + untouched
    for pair in pairs where (try? Self.haveSameContent(pair.old, pair.new)) == false { return pair.path }
    return nil
  }

  private static func names(in directory: String?) -> [String] {
    guard let directory else { return [] }
    return (try? FileSystem.entries(of: directory)) ?? []
  }

  private static func haveSameContent(_ old: String, _ new: String) throws -> Bool {
    let oldFile: OpenFile = try OpenFile([UInt8](old.utf8))
    let newFile: OpenFile = try OpenFile([UInt8](new.utf8))
    var a: [UInt64] = Array(repeating: 0, count: 4096)
    var b: [UInt64] = a
    while a == b {
      let count: Int = try a.withUnsafeMutableBytes { try oldFile.read(into: $0) }
      if count == 0 { return true }
      _ = try b.withUnsafeMutableBytes { try newFile.read(into: $0) }
    }
    return false
  }
}

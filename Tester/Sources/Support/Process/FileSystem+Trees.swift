import CEddyProcess
package import EddyEventLoop

extension FileSystem {
  /// Nil if nothing is at the path. Unlike `FileStatus.init`, it follows a link by default.
  package static func info(of path: String, followsLink: Bool = true) -> FileStatus? {
    FileStatus(path, followsLink: followsLink)
  }

  /// The bytes that may still be written to the file system of a path; nil if that is not known.
  package static func freeSpace(at path: String) -> Int? {
    let space = eddy_free_space(path)
    return space < 0 ? nil : Int(space)
  }

  /// The regular files at or below a path, in a fixed order. Links to files count.
  ///
  /// - Parameters:
  ///   - limit: The largest number of directory entries to look at.
  ///   - followsLinks: Whether links to directories count. Each directory is searched once, and none above `root`.
  ///   - unreadable: Called with each directory that cannot be listed.
  ///   - skips: Whether to leave out a directory below `root`, given its name and its entries.
  /// - Returns: The files, and whether the limit was enough to find all of them.
  package static func files(
    below root: String, limit: Int, followsLinks: Bool = false,
    unreadable: (_ path: String, Errno) -> Void = { _, _ in },
    skips: (_ name: String, _ entries: [String]) -> Bool
  ) -> (files: [(path: String, info: FileStatus)], isComplete: Bool) {
    if let info = info(of: root), info.isRegular { return ([(root, info)], true) }
    var files: [(path: String, info: FileStatus)] = []
    var directories: [(path: String, name: String?)] = [(root, nil)]
    var count = 0
    var visited: Set<String> = []
    let realRoot = ((try? realPath(root)) ?? root) + "/"
    while let (directory, name) = directories.popLast() {
      if followsLinks, let real = try? realPath(directory) {
        let isAbove = name != nil && (real == "/" || realRoot.hasPrefix(real + "/"))
        guard !isAbove, visited.insert(real).inserted else { continue }
      }
      var names: [String] = []
      do { names = try entries(of: directory) } catch { unreadable(directory, error) }
      if let name, skips(name, names) { continue }
      count += names.count
      guard count <= limit else { return (files, false) }
      for name in names.sorted() {
        let path = "\(directory)/\(name)"
        if info(of: path, followsLink: followsLinks)?.isDirectory == true {
          directories.append((path, name))
        } else if let info = info(of: path), info.isRegular {
          files.append((path, info))
        }
      }
    }
    return (files, true)
  }
}

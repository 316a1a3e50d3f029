import EddyProcess

/// What has been written to an ``Overlay``.
struct WritableLayer {
  /// The most entries that a listing looks at, in all and in one directory.
  private static let limit = (total: 1_000, directory: 50)

  let source: RootFolder
  /// For each file system, its directory in the overlay and the directory on the stage that takes its writes.
  var parts: [(path: String, upper: String)] = []

  /// The written files, and the new directories with a final slash, breadth first. Must be called on the stage.
  ///
  /// - Parameter own: The paths that Eddy creates in every container, which are left out.
  func paths(except own: [String]) -> [String] {
    var found: [String] = []
    var open: ArraySlice<(path: String, upper: String)> = parts[...]
    var count: Int = 0
    while count < Self.limit.total, let directory = open.popFirst() {
      let names: [String] = (try? FileSystem.entries(of: directory.upper)) ?? []
      // Python's caches alone would use up the limit.
      for name in names.prefix(Self.limit.directory) where name != "__pycache__" {
        count += 1
        let entry = (path: "\(directory.path)/\(name)", upper: "\(directory.upper)/\(name)")
        guard let status = FileStatus(entry.upper) else { continue }
        if status.isDirectory { open.append(entry) }
        if own.contains(where: { $0.path(below: entry.path) != nil }) { continue }
        if status.isRegular { found.append(entry.path) }
        if status.isDirectory, source.status(of: entry.path) == nil { found.append(entry.path + "/") }
      }
    }
    return found
  }
}

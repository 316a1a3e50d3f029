import EddyHistory
import EddyProcess
import EddyRun
import EddyServices

/// The host's paths that the commands of `eddy crash` change, and the directories that therefore go on the disk.
struct ChangedPaths {
  /// New files in these directories are temporary.
  private static let temporaryDirectories: [String] = ["/tmp", "/var/tmp"]
  private static let kernelDirectories: [String] = ["/dev", "/proc", "/run", "/sys"]

  /// By the directory within which renames must work: the paths, each with the nearest directory above it that exists.
  private var groups: [String: [(path: String, directory: String)]] = [:]
  /// The temporary directories that go on the disk.
  private var keptDirectories: Set<String> = []
  /// Whether the commands leave files that are not on the disk, and that a saved state therefore lacks.
  private(set) var leavesOtherFiles: Bool = false

  /// The paths of the directories are real ones.
  init(_ calls: [NamedCall], in workingDirectory: String, home: String?) {
    let homes: [String] = [home, workingDirectory].compactMap(\.self).sorted()
    let removed: Set<String> = Set(calls.filter { [.unlink, .rename].contains($0.kind) }.map(\.file))
    // A temporary file that is renamed into place takes its unsynced data along.
    for call in calls where call.kind == .rename {
      let (from, to): (String, String) = (
        Self.existingDirectory(above: call.file), Self.existingDirectory(above: call.target)
      )
      guard Self.temporaryDirectories.contains(from), from != to,
        FileStatus(from)?.device == FileStatus(to)?.device
      else { continue }
      keptDirectories.insert(from)
    }
    for call in calls where call.kind.isOfFile && call.kind != .fsync && call.kind != .msync {
      // Such a call fails, as those of `mkdir -p` do.
      if call.kind == .mkdir, Paths.isFolder(call.file) { continue }
      for name in [call.file, call.target] where name.isAbsolute {
        let isOnDisk: Bool = Self.realPaths(of: name).map { add($0, homes: homes) }.contains(true)
        if !isOnDisk, call.kind != .unlink, !removed.contains(name) { leavesOtherFiles = true }
      }
    }
    addHardLinks(below: workingDirectory, homes: homes)
  }

  /// The other names of a changed file must change with it.
  private mutating func addHardLinks(below directory: String, homes: [String]) {
    let linked: [FileStatus] = groups.values.joined().compactMap { FileStatus($0.path) }.filter {
      $0.isRegular && $0.links > 1
    }
    guard !linked.isEmpty else { return }
    for (path, status) in FileSystem.files(below: directory, limit: .max, skips: { _, _ in false }).files
    where status.links > 1
      && linked.contains(where: { $0.inode == status.inode && $0.device == status.device })
    {
      _ = add(path, homes: homes)
    }
  }

  /// The path without links in its directories, and the target of the link that it may be.
  private static func realPaths(of name: String) -> [String] {
    let directory: String = existingDirectory(above: name)
    let own: String =
      RootFolder(Paths.real(directory) ?? directory).path
      + (name.path(below: RootFolder(directory).path) ?? "")
    return [own, Paths.real(name) ?? own].uniqued()
  }

  private static func existingDirectory(above path: String) -> String {
    let names: [String] = path.pathNames
    let above: [String] = names.indices.reversed().map { "/" + names[..<$0].joined(separator: "/") }
    return above.first(where: Paths.isFolder) ?? "/"
  }

  /// Returns whether the path can be on the disk.
  private mutating func add(_ path: String, homes: [String]) -> Bool {
    let directory: String = Self.existingDirectory(above: path)
    let home: String? = homes.first { $0 != "/" && directory.path(below: $0) != nil }
    let isTemporary: Bool =
      Self.temporaryDirectories.contains(directory) && !keptDirectories.contains(directory)
      && FileStatus(path) == nil
    let isOfKernel: Bool = Self.kernelDirectories.contains { path.path(below: $0) != nil }
    guard directory != "/", !isOfKernel, home != nil || !isTemporary else { return false }
    groups[home ?? directory, default: []].append((path, directory))
    return true
  }

  /// A mount for the deepest directory that contains all paths of a group.
  var mounts: [ServiceFiles.Mount] {
    let roots: [String] = groups.values.map { (group: [(path: String, directory: String)]) -> String in
      let common: [String] = group.map(\.directory.pathNames).reduce(group[0].directory.pathNames) {
        zip($0, $1).prefix(while: ==).map(\.0)
      }
      return "/" + common.joined(separator: "/")
    }
    let paths: [String] = Set(groups.values.joined().map(\.path)).sorted()
    let outermost: [String] = Set(roots).sorted().filter { (root: String) -> Bool in
      !roots.contains { $0 != root && root.path(below: $0) != nil }
    }
    return outermost.map { (root: String) -> ServiceFiles.Mount in
      ServiceFiles.Mount(.partialCopy(changed: paths.compactMap { $0.path(below: root) }), at: root)
    }
  }
}

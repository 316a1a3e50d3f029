import EddyEventLoop
import EddyProcess
import EddyServices
import EddySimulatedRuns
import EddyVirtualDisk

/// What one look at the files of a Compose project shows. It holds for all runs of a command.
struct ProjectScan {
  /// Python compiles about this much source in the time that a small project takes to start.
  private static let muchPython: Int = 200_000

  /// Nil if the project is too large.
  private(set) var times: ProjectTimes?
  /// Whether its programs may compile so much Python that a run to collect the bytecode pays off.
  private(set) var hasMuchPython: Bool = false

  init() {}

  init(_ project: ComposeProject) {
    var mounts: [(path: String, isReadOnly: Bool)] = project.versions.flatMap(\.files.mounts).compactMap {
      mount in
      guard case .path(let path) = mount.source, let real = Paths.real(path) else { return nil }
      return (real, mount.isReadOnly)
    }
    let directories: [String] =
      project.hostDirectories + [project.hostService?.program.workingDirectory].compactMap(\.self)
    mounts += directories.compactMap { Paths.real($0) }.map { ($0, false) }
    var pending: [String] = Set(mounts.map(\.path)).sorted()
    // Eddy's results must not decide what a later run sees.
    var seen: Set<String> = Set(
      pending + project.versions.flatMap(\.hiddenPaths) + ["/proc", "/sys", "/dev"])
    var (count, found): (Int, [Int]) = (0, [])
    var sources: [(path: String, stamp: ProjectTimes.Stamp, size: Int)] = []
    var libraries: [String] = PythonLibraries.outside(of: project.test.composition)
    while count < ProjectTimes.mostFiles, let path = pending.popLast() {
      count += 1
      guard let status = FileStatus(path) else { continue }
      let name: String = String(path.pathNames.last ?? "")
      if !status.isDirectory {
        found.append(status.modificationTime)
        guard name.hasSuffix(".py") else { continue }
        sources.append(
          (path, ProjectTimes.Stamp(time: status.modificationTime, size: status.size), status.size))
      } else if PythonLibraries.isLibrary(name, in: path.parentPath) {
        libraries += [path, path + "/site-packages"]
      } else if ![".git", "node_modules", "__pycache__"].contains(name) {
        let entries: [String] = ((try? FileSystem.entries(of: path)) ?? []).sorted()
        pending += entries.map { Paths.join(path, $0) }.filter { seen.insert($0).inserted }
      }
    }
    let isForbidden: Bool = project.versions.contains {
      $0.program.environment.contains(where: Self.forbidsBytecode)
    }
    let isLarge: Bool = sources.map(\.size).reduce(0, +) >= Self.muchPython
    hasMuchPython = isLarge || libraries.contains(where: PythonLibraries.lacksBytecode)
    // Bytecode that no run can write again is worth more than a file's place in the past.
    let fixed: [String] = mounts.filter(\.isReadOnly).map(\.path)
    sources.removeAll { (source) -> Bool in
      isLarge && (isForbidden || fixed.contains { source.path.path(below: $0) != nil })
        && FileStatus(source.path.parentPath + "/__pycache__") != nil
    }
    if pending.isEmpty { times = ProjectTimes(found, movedSources: Set(sources.map(\.stamp))) }
  }

  static func forbidsBytecode(_ variable: String) -> Bool {
    let prefix: String = "PYTHONDONTWRITEBYTECODE="
    return variable.hasPrefix(prefix) && variable != prefix
  }
}

import EddyEventLoop
import EddyProcess
import EddyServices
import EddyTiming
import EddyVirtualDisk

/// What one look at the files of a Compose project shows. It holds for all runs of a command.
struct ProjectScan {
  /// Python compiles about this much source in the time that a small project takes to start.
  private static let muchPython: Int = 200_000
  /// The clock that stamps files may lag by a tick.
  private static let tick: Int = 20_000_000

  /// Empty if the project is too large, because files with moved and with real times would be out of order.
  private(set) var times = ProjectTimes()
  /// Whether its programs may compile so much Python that a run to collect the bytecode pays off.
  private(set) var hasMuchPython: Bool = false

  init() {}

  init(_ project: ComposeProject) {
    let scanTime: Int = System.wallClockNow.nanoseconds - Self.tick
    let mounted: [String] = project.versions.flatMap(\.files.mounts).compactMap {
      if case .path(let path) = $0.source { path } else { nil }
    }
    let roots: [String] =
      mounted + project.hostDirectories + [project.hostService?.program.workingDirectory].compactMap(\.self)
    var pending: [String] = Set(roots.compactMap { Paths.real($0) }).sorted()
    // Eddy's results must not decide what a later run sees.
    var seen: Set<String> = Set(
      pending + project.versions.flatMap(\.hiddenPaths) + ["/proc", "/sys", "/dev"])
    var (found, pythonSize): ([Int], Int) = ([], 0)
    var libraries: [String] = project.imagesByRoot.keys.flatMap(Self.standardLibraries)
    while found.count < ProjectTimes.mostFiles, let path = pending.popLast() {
      guard let status = FileStatus(path) else { continue }
      let name: String = String(path.pathNames.last ?? "")
      // Installed Python packages keep their times, so that their bytecode stays valid.
      if status.isDirectory, Self.isLibrary(name, in: path.parentPath) {
        libraries += [path, path + "/site-packages"]
        continue
      }
      found.append(status.modificationTime)
      if name.hasSuffix(".py") { pythonSize += status.size }
      guard status.isDirectory, ![".git", "node_modules", "__pycache__"].contains(name) else { continue }
      let entries: [String] = ((try? FileSystem.entries(of: path)) ?? []).sorted()
      pending += entries.map { Paths.join(path, $0) }.filter { seen.insert($0).inserted }
    }
    if pending.isEmpty { times = ProjectTimes(found, scanTime: scanTime) }
    hasMuchPython = pythonSize >= Self.muchPython || libraries.contains(where: Self.lacksBytecode)
  }

  private static func isLibrary(_ name: String, in parent: String) -> Bool {
    ["site-packages", "dist-packages"].contains(name) || name.hasPrefix("python3") && parent.hasSuffix("/lib")
  }

  private static func standardLibraries(inImage root: String) -> [String] {
    let names: [String] = (try? FileSystem.entries(of: root + "/usr/local/lib")) ?? []
    return names.filter { $0.hasPrefix("python3") }.map { "\(root)/usr/local/lib/\($0)" }
  }

  /// As after an installation by uv, or in the official image.
  private static func lacksBytecode(_ library: String) -> Bool {
    let names: [String] = (try? FileSystem.entries(of: library)) ?? []
    let packages: [String] = names.map { "\(library)/\($0)" }.filter {
      FileStatus($0 + "/__init__.py") != nil
    }
    return 2 * packages.count { FileStatus($0 + "/__pycache__") == nil } > packages.count
  }
}

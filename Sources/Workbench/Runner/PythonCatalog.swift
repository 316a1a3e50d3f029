import EddyProcess
import EddyServices

/// Finds the mounted folders whose Python files use the SDK for assertions.
///
/// The SDKs of compiled languages list a program's assertions when it starts. That for Python has a program that lists those of
/// a folder. Without it an assertion that is never reached would be unknown.
enum PythonCatalog {
  /// A mount with more is no folder of one's own sources.
  private static let mostFiles = 2_000

  /// For each service with such folders, the program that lists them. A folder that several mount is listed once.
  static func programs(for services: [ServiceDefinition]) -> [Int: [String]] {
    var programs: [Int: [String]] = [:]
    var seen: Set<String> = []
    for (number, service) in services.enumerated() {
      let targets = service.files.mounts.filter { mount in
        guard case .path(let path) = mount.source, seen.insert(path).inserted else { return false }
        return usesSDK(path)
      }.map(\.target)
      if !targets.isEmpty { programs[number] = ["python3", "-m", "antithesis.catalog"] + targets }
    }
    return programs
  }

  private static func usesSDK(_ root: String) -> Bool {
    var paths = [root]
    var next = 0
    while next < paths.count, paths.count <= mostFiles {
      let path = paths[next]
      next += 1
      paths += ((try? FileSystem.entries(of: path)) ?? []).map { "\(path)/\($0)" }
    }
    return paths.count <= mostFiles
      && paths.contains { path in
        guard path.hasSuffix(".py"), let bytes = try? FileSystem.bytes(of: path, limit: 1 << 20) else {
          return false
        }
        return bytes.contains("antithesis".utf8)
      }
  }
}

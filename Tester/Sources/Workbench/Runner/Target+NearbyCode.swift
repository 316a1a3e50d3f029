import EddyComposeFiles
import EddyDigest
import EddyEventLoop
import EddyProcess
import EddyServices
import EddyStore

extension Target {
  /// Digests of code that the target can load although it neither names nor mounts it, such as what a wrapper script starts.
  /// A fix there must count as a changed input. Every stored run reads these files, so the search is short.
  ///
  /// - Parameter directory: Paths below it become relative.
  func digestsOfNearbyCode(in directory: String) -> [String: String] {
    var roots: [String] = project?.hostDirectories ?? []
    if project == nil {
      roots = inputPaths.compactMap { Paths.real($0) }.filter { $0.hasPrefix(directory + "/") }.map {
        Paths.folder(of: $0)
      }
    }
    // An image that is a plain directory has no digest.
    if let project { roots += project.imagesByRoot.filter { $0.value.digest == nil }.keys }
    let host: ServiceDefinition? = project?.hostService
    if let host { roots.append(host.program.workingDirectory) }
    func isInstalledOrTemporary(_ name: String, _ entries: [String]) -> Bool {
      name.hasPrefix("eddy-data") || entries.contains("pyvenv.cfg") || entries.contains("CACHEDIR.TAG")
    }
    var digests: [String: String] = [:]
    var budget: Int = 8 << 20
    for root in Set<String>(roots).sorted() {
      let found = FileSystem.files(
        below: root, limit: host == nil ? 2_000 : 10_000,
        skips: { (name: String, entries: [String]) -> Bool in
          name.hasPrefix(".") || name == "node_modules" || GeneratedFiles.isDirectory(name, entries: entries)
            || host != nil && isInstalledOrTemporary(name, entries)
        })
      for (path, info) in found.files where info.isCode(named: path) && info.size <= min(budget, 1 << 20) {
        let name: String = path.hasPrefix(directory + "/") ? ".\(path.dropFirst(directory.count))" : path
        guard digests[name] == nil, let bytes = try? FileSystem.bytes(of: path) else { continue }
        budget -= bytes.count
        digests[name] = String(SHA256(bytes).hexadecimal.prefix(16))
      }
    }
    return digests
  }
}

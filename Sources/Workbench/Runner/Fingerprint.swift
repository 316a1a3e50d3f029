import EddyDigest
import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyProcessCluster
import EddyRun
import EddyServices
import EddySimulation
import EddyStore

/// Digests of what a target consists of. A sweep that resumes from a file compares them, to notice that it tests something else.
package struct Fingerprint: Equatable {
  /// The name of the input that stands for the services as Eddy has read them, with their images and environment variables.
  package static let configuration = "the configuration of the services"

  /// The number of directory entries of an input that count.
  private static let entryLimit = 200_000
  /// The bytes that are read in all. Further files count by their size and their modification time.
  private static let byteLimit = 256 << 20

  /// By the name of the input, such as `./test`.
  package let digests: [String: String]

  package init(_ digests: [String: String]) { self.digests = digests }

  /// - Parameter outputs: Files and directories that Eddy writes. They may be inside a mounted directory.
  package init(of target: Target, ignoring outputs: [String]) {
    let directory = (try? FileSystem.workingDirectory()) ?? "/"
    let ignored = (outputs + ["/proc/self/fd/1", "/proc/self/fd/2"]).compactMap {
      try? FileSystem.realPath($0)
    }
    var budget = Self.byteLimit
    var digests: [String: String] = [:]
    for path in Self.paths(of: target).compactMap({ try? FileSystem.realPath($0) }).uniqued() {
      let name =
        path == directory
        ? "." : path.hasPrefix(directory + "/") ? "." + path.dropFirst(directory.count) : path
      digests[name] = Self.digest(of: path, ignoring: ignored, budget: &budget)
    }
    if let project = target.project {
      let composition = project.test.composition
      let text = "\(composition.services) \(composition.templates) \(project.inputs)".replacing(
        directory, with: ".")
      digests[Self.configuration] = String(SHA256(Array(text.utf8)).hexadecimal.prefix(16))
    }
    self.digests = digests
  }

  /// The names of the inputs that differ, sorted.
  package func differences(from other: Fingerprint) -> [String] {
    Set(digests.keys).union(other.digests.keys).filter { digests[$0] != other.digests[$0] }.sorted()
  }

  /// The host's files and directories that the target runs or mounts.
  private static func paths(of target: Target) -> [String] {
    func isFile(_ word: String) -> Bool {
      word.hasPrefix("/") && FileSystem.info(of: word)?.isRegular == true
    }
    if let program = target.program {
      let files = ([program] + program.others.values).flatMap { [$0.path] + $0.arguments }.filter(isFile)
        .sorted()
      return files + files.flatMap(modules)
    }
    guard let services = target.project?.test.composition.services else {
      // Eddy's version stands for its own nodes.
      return ThisProgram.workloads.isEmpty ? [] : ["/proc/self/exe"]
    }
    return services.flatMap { service in
      let mounted = service.files.mounts.compactMap {
        if case .path(let path) = $0.source { path } else { nil }
      }
      // Without an image, the command may be a file of the host.
      let words = service.program.arguments.flatMap { $0.split(separator: " ") }.map { word in
        word.hasPrefix("/") ? String(word) : "\(service.program.workingDirectory)/\(word)"
      }
      let own = service.files.image == nil ? words.filter(isFile) : []
      return mounted + own + own.flatMap(modules)
    }
  }

  /// The files next to a script that have its extension: it may import them.
  private static func modules(nextTo path: String) -> [String] {
    guard let slash = path.lastIndex(of: "/"), let dot = path[slash...].lastIndex(of: "."),
      [".py", ".js", ".mjs", ".rb", ".sh"].contains(path[dot...])
    else { return [] }
    let names = (try? FileSystem.entries(of: String(path[...slash]))) ?? []
    return names.filter { $0.hasSuffix(path[dot...]) }.sorted().map { path[...slash] + $0 }
  }

  private static func digest(of root: String, ignoring ignored: [String], budget: inout Int) -> String {
    let (files, _) = FileSystem.files(below: root, limit: entryLimit) { name, entries in
      let isStore = entries.contains("latest") && entries.contains("index.html")
      return isStore || [".git", "__pycache__"].contains(name)
    }
    var hash = SHA256()
    for (path, info) in files
    where !ignored.contains(where: { path == $0 || $0 != root && path.hasPrefix($0 + "/") }) {
      let bytes = info.size <= budget ? try? FileSystem.bytes(of: path, limit: budget) : nil
      // Other parts of the sweep write their findings and reports here too.
      guard bytes?.starts(with: #"{"sweep":"#.utf8) != true, !isReport(path) else { continue }
      budget -= bytes?.count ?? 0
      hash.add(Array("\(path.dropFirst(root.count)) \(info.size) \(bytes == nil ? info.modified : 0)\n".utf8))
      hash.add(bytes ?? [])
    }
    return String(hash.hexadecimal.prefix(16))
  }

  private static func isReport(_ path: String) -> Bool {
    path.hasSuffix(".xml") && OutputFormat.junit.mayReplace(path) || path.hasSuffix(".sarif")
  }
}

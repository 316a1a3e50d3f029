import EddyEventLoop
import EddyProcess
import EddyServices
import EddyText

/// The command lines, variables and files of a project's tests.
///
/// The nodes and disks of a run are fixed before it starts, and each one changes what a seed does. So a run gets those that
/// only `eddy-ctl` can use only if its tests mention them.
struct TestSources {
  private static let entryLimit = 5_000
  private static let skippedDirectories: Set<String> = [
    ".git", ".build", ".venv", "__pycache__", "node_modules", "site-packages",
  ]

  private var texts: [String] = []
  /// Files and directories of the host.
  private var roots: [String] = []

  init(_ composition: Composition, until: String?, environment: [String]) {
    for command in composition.templates.flatMap(\.commands) {
      let directory: [String] = command.path.hasPrefix("/") ? [Paths.folder(of: command.path)] : []
      add(command.arguments + directory, in: composition.services[command.service])
    }
    for service in composition.services where service.name == until {
      add(service.program.arguments, in: service)
    }
    if !texts.isEmpty { texts += environment }
  }

  private mutating func add(_ arguments: [String], in service: ServiceDefinition) {
    texts += arguments + service.program.environment
    for mount in service.files.mounts {
      if case .path(let source) = mount.source { roots.append(source) }
      if case .text(let text, _) = mount.source { texts.append(text) }
    }
    let view = FileView(service.files)
    let line: String = arguments.joined(separator: " ") + " ."
    let separators: Set<Character> = [" ", "\n", ";", "&", "|", "'", "\"", ":"]
    for word in line.split(whereSeparator: { separators.contains($0) }) {
      let name = String(word)
      let path: String = name.hasPrefix("/") ? name : service.program.workingDirectory + "/" + name
      // The host's own directories change from run to run.
      guard let found = view.location(of: path), found != view.location(of: "/"),
        service.files.image != nil || !Paths.isFolder(found) || found.pathNames.count > 1,
        !found.hasPrefix("/proc/"), !found.hasPrefix("/sys/")
      else { continue }
      roots.append(found)
    }
  }

  /// Whether the tests contain all of these words. Reads the smallest files, up to `byteLimit` in all.
  func mention(_ words: [String], byteLimit: Int) -> Bool {
    var sizes: [String: Int] = [:]
    for root in roots.uniqued() {
      let found = FileSystem.files(
        below: root, limit: Self.entryLimit,
        skips: { (name: String, entries: [String]) -> Bool in
          let isStore = entries.contains("latest") && entries.contains("index.html")
          return isStore || Self.skippedDirectories.contains(name)
        })
      for file in found.files where file.info.isRegular { sizes[file.path] = file.info.size }
    }
    var files: [String] = []
    var total = 0
    for (path, size) in sizes.sorted(by: { ($0.value, $0.key) < ($1.value, $1.key) }) {
      total += size
      if total <= byteLimit { files.append(path) }
    }
    return words.allSatisfy { (word: String) -> Bool in
      if texts.contains(where: { $0.contains(word) }) { return true }
      return files.contains { (try? FileSystem.contains(word, in: $0)) == true }
    }
  }
}

package import EddyProcess
package import EddyServices

extension Composition {
  /// Sets `unchangedReason` for each upgrade that would not change the running code. The environments must be final.
  package mutating func checkUpgrades() {
    for group in groups {
      // Replicas have the same images and bind mounts.
      guard let first = group.nodes.first, services[first].previous != nil else { continue }
      let (reason, warning): (String?, String?) = UpgradeCheck(services[first]).result()
      for node in group.nodes { services[node].previous?.unchangedReason = reason }
      if let warning { warnings.append("the upgrade of \(group.name) is only partly tested: \(warning).") }
    }
  }
}

/// An upgrade is untested if nothing that the service sees differs, or if a mount of both versions hides changed code
/// that the service may run. Other hidden changes, such as a default configuration file, only get a warning.
private final class UpgradeCheck {
  private let old: ServiceDefinition
  private let new: ServiceDefinition
  private let oldView: FileView
  private let newView: FileView
  private let trees: TreeComparison

  init(_ service: ServiceDefinition) {
    old = service.beforeUpgrade
    new = service
    oldView = FileView(old.files, showsVolumes: false)
    newView = FileView(new.files, showsVolumes: false)
    let mounts: [ServiceFiles.Mount] = oldView.mounts + newView.mounts
    trees = TreeComparison(excluded: Set(mounts.map { $0.target }))
  }

  func result() -> (reason: String?, warning: String?) {
    // The host file system is not compared with an image.
    guard (old.files.image == nil) == (new.files.image == nil) else { return (nil, nil) }
    var hidden: String?
    for mount in new.files.mounts {
      guard old.files.mounts.contains(where: { $0.target == mount.target && $0.source == mount.source }),
        let target = newView.resolve(mount.target)
      else { continue }
      let before: String? = RootFolder(old.files.image ?? "/").locate(mount.target)
      let after: String? = RootFolder(new.files.image ?? "/").locate(mount.target)
      guard let file = trees.difference(at: target, before, after) else { continue }
      // An entrypoint script or a search path can lead into any mounted source tree.
      let isTree: Bool =
        new.files.source(of: mount.target).flatMap { FileStatus($0 + "/.") }?.isDirectory == true
      if isTree || mayRunCode(at: target),
        let code = trees.difference(at: target, before, after, counts: { $1.isCode(named: $0) })
      {
        return (Self.describe(mount, hiding: code), nil)
      }
      hidden = hidden ?? Self.describe(mount, hiding: file)
    }
    if old.program != new.program || hasVisibleDifference() { return (nil, hidden) }
    let same: String = """
      both versions have the same files, command and environment. Set previous to an older version, and check \
      that --env does not override the difference
      """
    return (hidden ?? same, nil)
  }

  private func hasVisibleDifference() -> Bool {
    let mounts: [ServiceFiles.Mount] = old.files.mounts + new.files.mounts
    let paths: [String] = mounts.map { $0.target } + ["/"]
    return paths.contains { (path: String) -> Bool in
      let start: String = newView.resolve(path) ?? path
      return trees.difference(at: start, oldView.location(of: path), newView.location(of: path)) != nil
    }
  }

  /// Whether a mount contains, or is inside, the working directory or a path that the command names. `/` does not count.
  private func mayRunCode(at target: String) -> Bool {
    let program: ServiceProgram = new.program
    let variable: String = program.environment.first(where: { $0.hasPrefix("PATH=") }) ?? ""
    let searched: [Substring] = variable.dropFirst("PATH=".count).split(separator: ":")
    let separators: Set<Character> = Set(" \t\n;&|()<>'\"=:")
    let command: String = program.arguments.joined(separator: " ")
    var paths: [String] = [program.workingDirectory]
    for word in command.split(whereSeparator: { separators.contains($0) }) {
      paths.append(Paths.join(program.workingDirectory, String(word)))
      for directory in searched { paths.append(Paths.join(String(directory), String(word))) }
    }
    return paths.contains { (named: String) -> Bool in
      guard let path = newView.resolve(named), path != "/" else { return false }
      return path.path(below: target) != nil || target.path(below: path) != nil
    }
  }

  private static func describe(_ mount: ServiceFiles.Mount, hiding file: String) -> String {
    let fact: String = "at \(mount.target) hides \(file), which differs between the two images"
    switch mount.source {
    case .volume: return "the volume \(fact). Keep such files outside the volume"
    case .path: return "the mount \(fact). Remove the mount, or override volumes under previous"
    case .memory, .text, .host, .layer, .partialCopy: return "the mount \(fact). Remove the mount"
    }
  }
}

extension FileStatus {
  /// The extensions of code that need not be executable.
  private static let codeSuffixes: [String] = [
    ".py", ".pyc", ".js", ".mjs", ".cjs", ".jsx", ".ts", ".tsx", ".rb", ".php", ".pl", ".lua", ".sh", ".go",
    ".rs",
    ".java", ".jar", ".war", ".class", ".clj", ".cs", ".dll", ".so", ".ex", ".exs", ".beam", ".wasm", ".sql",
  ]

  package func isCode(named path: String) -> Bool {
    if isRegular, permissions & 0o111 != 0 { return true }
    return Self.codeSuffixes.contains { path.hasSuffix($0) }
  }
}

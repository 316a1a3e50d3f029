import EddyComposeFiles
import EddyEventLoop
import EddyProcess
import EddyRun
import EddyServices
import EddySimulatedRuns
import EddyStore
import EddyVirtualProcesses

/// Derives a fingerprint that is the same on each machine that tests the same content.
package struct SweepIdentity {
  package static let command = "the command"
  /// Begins the name of an image with `build`. Two builds of the same sources rarely have the same digest.
  package static let builtImage = "the built image of "
  /// These paths select the code under test. Other inherited paths only say where tools are installed.
  private static let modulePaths: [String] = ["PYTHONPATH=", "NODE_PATH=", "CLASSPATH=", "RUBYLIB="]

  /// What stands for each path of this machine.
  private var names: [String: String] = [:]
  private var digests: [String: String] = [:]

  package var fingerprint: Fingerprint { Fingerprint(digests) }

  /// - Parameter inputs: The target's fingerprint on this machine, without the files that name a virtual environment's path.
  package init(of target: Target, inputs: Fingerprint, arguments: [String]) {
    let directory: String = Paths.real(".") ?? "/"
    namePaths(of: target, in: directory)
    digests[Fingerprint.hostCode] = inputs.digests[Fingerprint.hostCode]
    for (path, digest) in inputs.files.sorted(by: { $0.value < $1.value }) {
      add(file: Paths.join(directory, path), digest: digest)
    }
    let words: [String] = arguments.filter { $0 != "-q" && $0 != "--quiet" }
    let named: [String] = words.map { (word: String) -> String in names[Paths.real(word) ?? ""] ?? word }
    add(Self.command, "\(words)", portable: "\(named)")
    if let project = target.project {
      add(project)
    } else if let settings = target.settings {
      let all: [String] = ProgramLaunch.environment(
        inherited: System.environment, given: settings.environment)
      add("the environment", "\(Self.withoutMachine(all))")
    }
  }

  private mutating func namePaths(of target: Target, in directory: String) {
    for name in ["HOME", "VIRTUAL_ENV", "CONDA_PREFIX"] {
      if let path = System.environment[name], path.isAbsolute { names[path] = "$\(name)" }
    }
    let file: String = target.project?.test.composition.files.first ?? "compose.yaml"
    let base: String = Paths.real(Paths.folder(of: file)) ?? directory
    let paths: [String] = target.inputPaths + (target.project?.source?.file.environmentFiles ?? [])
    for path in paths.compactMap({ Paths.real($0) }) { names[path] = path.pathNames.last }
    let services: [ServiceDefinition] = target.project.map { $0.versions.map($0.withoutShell) } ?? []
    for mount in services.flatMap({ $0.files.mounts }) {
      if case .path(let path) = mount.source { names[path] = "the mounted \(mount.target)" }
    }
    for path in names.keys.sorted() + [base] {
      if let rest = path.path(below: base) { names[path] = "." + rest }
    }
    if let link = System.environment["PWD"], link.isAbsolute, Paths.real(link) == base { names[link] = "." }
    names["/"] = nil
  }

  /// A container's path may equal a path of only one machine, so the text as it stands can match too.
  private mutating func add(_ name: String, _ text: String, portable: String? = nil) {
    var portable: String = portable ?? text
    for (path, name) in names.sorted(by: { $0.key > $1.key }) {
      portable = portable.replacing(path, with: name)
    }
    digests[name] = "\(Fingerprint.digest(of: text)) \(Fingerprint.digest(of: portable))"
  }

  private mutating func add(file path: String, digest: String) {
    var digest: String = digest
    // The first line of a script that pip has installed contains a path of this machine.
    if GeneratedFiles.hasInstallPath(path), let bytes = try? FileSystem.bytes(of: path) {
      digest = Fingerprint.digest(
        of: String(decoding: bytes.drop { $0 != UInt8(ascii: "\n") }, as: UTF8.self))
    }
    let name: String = names[path] ?? "\(names[path.parentPath] ?? "")/\(path.pathNames.last ?? "")"
    digests[name, default: ""] += digest
  }

  private mutating func add(_ project: ComposeProject) {
    let composition: Composition = project.test.composition
    // The project's name is usually that of the checkout's directory.
    let containers: [String] = composition.groups.map { "\(composition.name)-\($0.name)-" }
    add("the test commands", "\(composition.templates)")
    let settings: String = Fingerprint.settings(of: composition)
    if !settings.isEmpty { add("may_lose or the profiles", settings) }
    for var service in project.versions.map(project.withoutShell) {
      let name: String =
        digests["the settings of \(service.name)"] == nil ? service.name : "the new \(service.name)"
      var environment: [String] = service.program.environment
      if let root = service.files.image, let image = project.imagesByRoot[root] {
        let label: String = image.isBuilt ? Self.builtImage : "the image of "
        digests[label + name] = image.digest ?? Fingerprint.digest(ofImage: root)
      } else {
        environment = Self.withoutMachine(environment)
      }
      add("the environment of \(name)", "\(environment)")
      for (index, mount) in service.files.mounts.enumerated() {
        if case .path(let path) = mount.source {
          service.files.mounts[index].source = .path(names[path] ?? path)
        }
      }
      service.host.aliases.removeAll { (alias: String) -> Bool in containers.contains { alias.hasPrefix($0) }
      }
      let upgrade: [Bool?] = [service.previous?.allowsRollback, service.previous?.isManual]
      service.host.qualifiedNames = []
      service.program.environment = []
      service.files.image = nil
      service.previous = nil
      add("the settings of \(name)", "\(Fingerprint.settings(of: service)) \(upgrade)")
    }
  }

  /// Removes the inherited variables that describe this machine.
  private static func withoutMachine(_ environment: [String]) -> [String] {
    let inherited: [String] = ProgramLaunch.environment(inherited: System.environment, given: [])
    return environment.filter { (entry: String) -> Bool in
      guard inherited.contains(entry), !modulePaths.contains(where: { entry.hasPrefix($0) }) else {
        return true
      }
      let (name, value) = (entry.prefix { $0 != "=" }, entry.drop { $0 != "=" }.dropFirst())
      let prefixes: [String] = ["PATH", "LD_", "USER", "CONDA_", "NVM_", "NODE_NAME"]
      return !value.hasPrefix("/") && !prefixes.contains { name.hasPrefix($0) }
    }
  }
}

import EddyContainers
import EddyEventLoop
import EddyProcess
package import EddyProcessCluster
import EddyServices
import EddyText
import EddyVirtualProcesses
import EddyWire

/// What the build and the nodes of a submission may see of the host: the system's files, and the paths here.
///
/// `eddy grade` passes it to its jobs in a variable. A job gives simulated nodes such a root file system itself, and starts
/// other programs through ``word``.
package struct Confinement: Codable {
  package static let variable: String = "EDDY_CONFINEMENT"
  /// The first argument with which this program runs another one confined.
  package static let word: String = "--confined"

  /// All capabilities but those over files, signals and low ports: CHOWN, DAC_OVERRIDE, FOWNER, KILL and NET_BIND_SERVICE.
  private static let droppedCapabilities: UInt64 = ~0b100_0010_1011

  /// Absolute paths without links, like the others.
  package var visible: [String] = []
  /// These are absent even inside a visible directory.
  package var hidden: [String] = []
  /// The directories of the course, which are absent even among the system's files.
  package var projects: [String] = []
  /// Real files and directories that the program may change.
  package var writable: [String] = []
  /// For each value of `--bin` that is the teacher's own node, its file. Only those nodes see it and its directory.
  package var trusted: [String: String] = [:]
  package var keepsNetwork: Bool = false
  /// Nil unless it is that of a node in real time.
  private var node: Node?

  private struct Node: Codable {
    let name: String
    /// The path that `--bin` has given.
    let program: String
    /// The directory of its run.
    let run: String
  }

  package init() {}

  /// That of the job which this process belongs to. A value that cannot be read shows only the system's files.
  ///
  /// It is not cached, because a job is a fork, and would inherit the value of its parent.
  package static var ofThisProcess: Confinement? {
    System.environment[variable].map {
      (try? JSONValue(parsing: $0).decode(Confinement.self)) ?? Confinement()
    }
  }

  /// The value of ``variable``.
  package var text: String { (try? JSONValue.object(JSONObject(encoding: self)).description) ?? "" }

  /// Removes all from a layer that its program must not see.
  ///
  /// - Parameter program: The path that `--bin` has given; nil for a build.
  func apply(to layer: inout PrivateLayer, program: String?) {
    let absent: [String] = SystemFiles.others(and: projects)
    layer.service.hiddenPaths = absent + SystemFiles.credentials + hidden
    layer.service.restrictions.droppedCapabilities = Self.droppedCapabilities
    for path in writable { layer.mount(.host(path), at: path) }
    for path in visible where path != "/" {
      // A build may have replaced a file of the submission by a link.
      guard let kind = FileStatus(path)?.kind, Paths.real(path) == path else { continue }
      layer.mount(kind == .directory ? .layer(path) : .host(path), at: path, isReadOnly: kind != .directory)
    }
    let resolver: [String] = keepsNetwork ? ["/etc/resolv.conf"] : []
    var shown: [String] = writable + visible
    for given in (SystemFiles.runtimes + resolver).sorted() {
      guard let real = Paths.real(given) else { continue }
      for path in [real, given]
      where absent.contains(where: { path.path(below: $0) != nil })
        && !shown.contains(where: { path.path(below: $0) != nil })
      {
        layer.mount(.host(real), at: path, isReadOnly: true)
        shown.append(path)
      }
    }
    guard let file = program.flatMap({ trusted[$0] }), file.parentPath != "/" else {
      return cover(hidden, in: &layer, below: shown)
    }
    layer.mount(.host(file.parentPath), at: file.parentPath, isReadOnly: true)
    cover(hidden.filter { file.path(below: $0) == nil }, in: &layer, below: shown + [file.parentPath])
  }

  /// Only the root can lack a name, so a hidden path in a mount becomes empty. So do the hidden files of a visible home.
  private func cover(_ hidden: [String], in layer: inout PrivateLayer, below shown: [String]) {
    let home: String = SystemFiles.home ?? "/nonexistent"
    let needed: [String] = SystemFiles.runtimes + visible
    func unusedEntries(of directory: String) -> [String] {
      let names: [String] = (try? FileSystem.entries(of: directory)) ?? []
      return names.filter { directory != home || $0.hasPrefix(".") }.flatMap { (name: String) -> [String] in
        let path: String = "\(directory)/\(name)"
        if needed.contains(path) || writable.contains(path) { return [] }
        let isParent: Bool = (needed + writable).contains { $0.path(below: path) != nil }
        return isParent ? unusedEntries(of: path) : [path]
      }
    }
    let isHomeShown: Bool = shown.contains { home.path(below: $0) != nil }
    let unused: [String] = isHomeShown ? unusedEntries(of: home) : []
    var covered: [String] = []
    for path in (hidden + unused).sorted() {
      guard let mount = shown.first(where: { path.path(below: $0)?.isEmpty == false }),
        let status = FileStatus(path), Paths.real(path) == path,
        !covered.contains(where: { path.path(below: $0) != nil })
      else { continue }
      covered.append(path)
      layer.mount(status.isDirectory ? .memory : .text("", mode: 0o444), at: path, isReadOnly: true)
      // A mount point cannot be renamed, which would move the file from under its cover.
      for parent in sequence(first: path.parentPath, next: \.parentPath).prefix(while: { $0 != mount })
      where writable.contains(mount) {
        layer.mount(.host(parent), at: parent)
      }
    }
  }
}

// MARK: - Programs in real time

extension Confinement {
  /// Whether this machine lets Eddy confine a program.
  package static var isSupported: Bool {
    let launch = Launch(
      "/proc/self/exe", [word, "/bin/sh", "-c", ""], variables: [variable: Confinement().text])
    guard let null = try? FileSystem.open("/dev/null", for: .write) else { return false }
    return (try? ChildProcess(launch, standardInput: null, standardOutput: null, standardError: null))?.wait()
      == .code(0)
  }

  /// Makes a cluster start its nodes confined. Their files last as long as the cluster.
  package func confine(_ cluster: ProcessCluster) {
    let directory = DataDirectory()
    _ = directory.create()
    cluster.dataDirectory = directory.path
    cluster.wrap = { [givesHosts = cluster.givesHosts] (start: inout ProcessCluster.Start) in
      var own: Confinement = self
      own.node = Node(name: start.node, program: start.program.givenPath, run: directory.path)
      own.writable += start.directories
      // The host of `--hosts` has no way out either.
      own.keepsNetwork = givesHosts
      start.variables[Self.variable] = own.text
      start.program = start.program.started(by: "/proc/self/exe", arguments: [Self.word])
    }
  }

  /// Runs a program under ``ofThisProcess``, and ends this process as the program has ended.
  package static func run(_ arguments: [String]) throws -> Never {
    let own: Confinement = ofThisProcess ?? Confinement()
    let temporary: DataDirectory? = own.node == nil ? DataDirectory() : nil
    _ = temporary?.create()
    var layer = PrivateLayer(named: "build", host: "build", workingDirectory: "/")
    var folder: String = temporary?.path ?? ""
    if let node = own.node {
      let directories = NodeDirectories(of: node.name, in: node.run)
      try FileSystem.makeDirectories(directories.working)
      layer = PrivateLayer(ofNode: node.name, directories)
      // Each start of a node prepares this directory anew, so nodes cannot share one.
      folder = "\(node.run)/\(node.name)@root"
    }
    own.apply(to: &layer, program: own.node?.program)
    var service: ServiceDefinition = layer.service
    service.program.arguments = arguments
    service.program.environment = System.environment.filter { $0.key != variable }.map { "\($0)=\($1)" }
      .sorted()
    var access: HostAccess = PrivateLayer.access(for: [])
    if own.keepsNetwork { access.names = .ofHost }
    return try withExtendedLifetime(temporary) { try ConfinedProgram.run(service, access, in: folder) }
  }
}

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

  /// Absolute paths without links, like the others.
  package var visible: [String] = []
  /// These are absent even inside a visible directory.
  package var hidden: [String] = []
  /// Real files and directories that the program may change.
  package var writable: [String] = []
  /// For each value of `--bin` that is the teacher's own node, the directory that only those nodes see.
  package var trusted: [String: String] = [:]
  package var keepsNetwork: Bool = false
  /// The node of a real-time run, and the directory of that run's layers.
  private var node: [String] = []
  private var readable: [String] = []

  package init() {}

  /// That of the job which this process belongs to. A value that cannot be read shows only the system's files.
  package static let ofThisProcess: Confinement? = System.environment[variable].map {
    (try? JSONValue(parsing: $0).decode(Confinement.self)) ?? Confinement()
  }

  /// The value of ``variable``.
  package var text: String { (try? JSONValue.object(JSONObject(encoding: self)).description) ?? "" }

  /// What to remove from the host's files: each entry on the way to a visible path that leads to none. Links stay.
  var absentPaths: [String] {
    let shown: [String] =
      SystemFiles.directories + visible + writable + (keepsNetwork ? SystemFiles.ofResolver : [])
    let empty: [String] = SystemFiles.emptyDirectories
    func absent(in directory: String) -> [String] {
      ((try? FileSystem.entries(of: directory + "/")) ?? []).map { "\(directory)/\($0)" }.flatMap {
        (path: String) -> [String] in
        if shown.contains(path) || FileStatus(path)?.kind == .symbolicLink { return [] }
        return (shown + empty).contains { $0.path(below: path) != nil } ? absent(in: path) : [path]
      }
    }
    return (shown.contains("/") ? [] : absent(in: "")) + SystemFiles.credentials(beside: shown) + hidden
  }

  /// The directories that the nodes of a program see in addition.
  func directories(of program: Program) -> [String] { trusted[program.givenPath].map { [$0] } ?? [] }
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
      own.node = [start.node, directory.path]
      own.writable += start.directories
      own.readable = directories(of: start.program)
      // The host of `--hosts` has no way out either.
      own.keepsNetwork = givesHosts
      start.variables[Self.variable] = own.text
      start.program = start.program.started(by: "/proc/self/exe", arguments: [Self.word])
    }
  }

  /// Runs a program under ``ofThisProcess``, and ends this process as the program has ended.
  package static func run(_ arguments: [String]) throws -> Never {
    let own: Confinement = ofThisProcess ?? Confinement()
    let temporary: DataDirectory? = own.node.count == 2 ? nil : DataDirectory()
    _ = temporary?.create()
    var layer = PrivateLayer(named: "build", host: "build", workingDirectory: "/", hiding: own.absentPaths)
    if own.node.count == 2 {
      let directories = NodeDirectories(of: own.node[0], in: own.node[1])
      try FileSystem.makeDirectories(directories.working)
      layer = PrivateLayer(ofNode: own.node[0], directories, hiding: layer.service.hiddenPaths)
    }
    for path in own.writable { layer.show(path) }
    for path in own.readable { layer.show(path, isReadOnly: true) }
    var service: ServiceDefinition = layer.service
    service.program.arguments = arguments
    service.program.environment = System.environment.filter { $0.key != variable }.map { "\($0)=\($1)" }
      .sorted()
    var access: HostAccess = PrivateLayer.access(for: arguments.prefix(1).map { $0 })
    access.keepsNetwork = own.keepsNetwork
    // Each start of a node prepares its directory anew, so nodes cannot share one.
    let folder: String = temporary?.path ?? "\(own.node[1])/\(own.node[0])@root"
    return try withExtendedLifetime(temporary) { try ConfinedProgram.run(service, access, in: folder) }
  }
}

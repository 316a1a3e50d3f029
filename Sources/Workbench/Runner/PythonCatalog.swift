import EddyCheckers
import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyRun
import EddyServices
import EddySimulation
import EddyTiming

/// The assertions in the mounted Python files of a project.
///
/// The SDKs of compiled languages declare a program's assertions when it starts. The SDK for Python has a program,
/// `antithesis.catalog`, that lists them instead. Without that list, an assertion that is never reached would be unknown.
/// The program runs once, apart from the seeds, so that it changes no run.
struct PythonCatalog {
  /// Python files that mention the SDK, by their paths below the mount.
  private struct Sources {
    var files: [String] = []
    /// Whether a file names the package. Otherwise the files only write its JSON by hand.
    var namesPackage = false
    var isComplete = true
  }

  /// The largest number of directory entries that are searched in a mount.
  private static let entryLimit = 100_000
  private static let dependencyDirectories: Set = [
    "node_modules", "site-packages", "dist-packages", "__pycache__",
  ]

  private(set) var declarations: [Observation] = []
  /// An item for each mount whose assertions could not be listed.
  private(set) var evidence = Evidence()

  /// - Parameter run: Runs a test that consists of one service.
  init(of test: ServiceTest, run: (ServiceTest) throws(Runner.Problem) -> SimulationOutcome?) throws(Runner
    .Problem)
  {
    let services = test.composition.services
    let mounts = services.enumerated().flatMap { node, service in
      service.files.mounts.compactMap { mount -> (node: Int, source: String, target: String)? in
        if case .path(let source) = mount.source { (node, source, mount.target) } else { nil }
      }
    }
    for source in mounts.map(\.source).uniqued() {
      let sources = Self.sources(in: source)
      var problem: String?
      // Of the services that mount the files, only some may have Python and the SDK.
      search: for mount in mounts where mount.source == source && !sources.files.isEmpty {
        let files = sources.files.map { mount.target + $0 }
        for python in Self.interpreters(of: services[mount.node]) {
          let outcome = try run(
            Self.lister(in: services[mount.node], [python, "-m", "antithesis.catalog"] + files))
          guard let failure = outcome.flatMap(Self.failure) else {
            add(outcome?.run.testRecord.observations ?? [], of: files, node: mount.node)
            problem = nil
            break search
          }
          problem = problem ?? "`\(python) -m antithesis.catalog` in \(services[mount.node].name) \(failure)"
        }
      }
      if !sources.namesPackage { problem = nil }
      if !sources.isComplete { problem = "it has more than \(Self.entryLimit.grouped) files; mount less" }
      guard let problem else { continue }
      let name = String(source.trimmingPrefix(test.workingDirectory + "/"))
      let gap = "Python assertions in \(name) that are never reached cannot be reported: \(problem)."
      evidence.add(Evidence.Item(.catalog, name, count: 0, need: .optional, gap: gap))
    }
  }

  /// The service with the lister as its only program.
  private static func lister(in service: ServiceDefinition, _ arguments: [String]) -> ServiceTest {
    var service = service
    service.program.arguments = arguments
    service.healthCheck = nil
    service.dependencies = []
    var test = ServiceTest(Composition(name: "catalog", services: [service]))
    test.until = 0
    return test
  }

  /// The service's own interpreter first, which may be that of a virtual environment.
  private static func interpreters(of service: ServiceDefinition) -> [String] {
    let own = service.program.arguments.prefix(1).filter {
      $0.split(separator: "/").last?.hasPrefix("python") == true
    }
    return (own + ["python3"]).uniqued()
  }

  /// How the lister failed, as the rest of a sentence; nil if it did not.
  private static func failure(of outcome: SimulationOutcome) -> String? {
    if let failure = outcome.failure { return "did not run: \(failure)" }
    guard let lister = outcome.run.testRecord.endedServices.first, let failure = lister.failure else {
      return nil
    }
    return failure + (lister.output.last.map { ": \($0.excerpt(limit: 200))" } ?? "")
  }

  private mutating func add(_ observations: [Observation], of files: [String], node: Int) {
    // The lister gives only the last part of a path.
    let paths = Dictionary(grouping: files) { $0.split(separator: "/").last.map(String.init) ?? $0 }
    for observation in observations {
      guard case .assertion(var assertion) = observation.kind, assertion.condition == nil else { continue }
      if let candidates = paths[assertion.file], candidates.count == 1 { assertion.file = candidates[0] }
      declarations.append(Observation(.assertion(assertion), time: .zero, node: node))
    }
  }

  private static func sources(in root: String) -> Sources {
    let (files, isComplete) = FileSystem.files(below: root, limit: entryLimit) { name, entries in
      name.hasPrefix(".") || dependencyDirectories.contains(name) || entries.contains("pyvenv.cfg")
        || name == "antithesis" && entries.contains("assertions.py")
    }
    var sources = Sources(isComplete: isComplete)
    for (path, _) in files where path.hasSuffix(".py") {
      guard let bytes = try? FileSystem.bytes(of: path, limit: 64 << 20) else { continue }
      let mentions = bytes.ranges(of: "antithesis".utf8)
      guard !mentions.isEmpty else { continue }
      sources.files.append(String(decoding: path.utf8.dropFirst(root.utf8.count), as: UTF8.self))
      sources.namesPackage =
        sources.namesPackage
        || mentions.contains { mention in
          bytes[mention.upperBound...].first.map { !"_/".utf8.contains($0) } ?? true
        }
    }
    return sources
  }
}

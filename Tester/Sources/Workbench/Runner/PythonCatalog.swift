import EddyCheckers
import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyRun
import EddyServices
import EddySimulatedRuns
import EddyTiming

/// The assertions in the mounted Python files of a project.
///
/// The SDKs of compiled languages declare a program's assertions when it starts. The SDK for Python has a program,
/// `antithesis.catalog`, that lists them instead. Without that list, an assertion that is never reached would be unknown.
/// The program runs before the seeds, and apart from them, so that it changes no run.
struct PythonCatalog {
  /// Python files that mention the SDK, by their paths below the mount.
  private struct Sources {
    var files: [String] = []
    /// Whether a file imports the package.
    var importsPackage = false
    /// Whether the mount has Python files, and more entries than were searched.
    var isTooLarge = false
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
    var mounts: [(node: Int, version: ServiceDefinition, source: String, target: String)] = []
    for (node, service) in services.enumerated() {
      for version in service.versions.reversed() {
        for mount in version.files.mounts {
          if case .path(let source) = mount.source { mounts.append((node, version, source, mount.target)) }
        }
      }
    }
    for source in mounts.map(\.source).uniqued() {
      let sources = Self.sources(in: source)
      var problem: String?
      // Of the services that mount the files, only some may have Python and the SDK.
      search: for mount in mounts where mount.source == source && !sources.files.isEmpty {
        let files = sources.files.map { mount.target + $0 }
        for python in Self.interpreters(of: mount.version) {
          let outcome = try run(
            Self.lister(in: mount.version, [python, "-m", "antithesis.catalog"] + files))
          guard let failure = outcome.flatMap(Self.failure) else {
            add(outcome?.run.testRecord.observations ?? [], of: files, node: mount.node)
            problem = nil
            break search
          }
          problem = problem ?? "`\(python) -m antithesis.catalog` in \(services[mount.node].name) \(failure)"
        }
      }
      if !sources.importsPackage { problem = nil }
      if sources.isTooLarge {
        problem = "the mount has more than \(Self.entryLimit.grouped) files. Mount a smaller directory"
      }
      guard let problem else { continue }
      let name = String(source.trimmingPrefix(test.workingDirectory + "/"))
      let gap = "Eddy cannot report unreached Python assertions in \(name): \(problem)."
      evidence.add(Evidence.Item(.catalog, name, count: 0, need: .optional, gap: gap))
    }
  }

  /// The service with the lister as its only program.
  private static func lister(in service: ServiceDefinition, _ arguments: [String]) -> ServiceTest {
    var service = service
    service.program.arguments = arguments
    service.previous = nil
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
    return failure + (lister.message.map { ": \($0.excerpt(limit: 200))" } ?? "")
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

  /// Whether a line of Python imports the SDK.
  private static func isImport(_ line: ArraySlice<UInt8>) -> Bool {
    let code = String(decoding: line.prefix { $0 != UInt8(ascii: "#") }, as: UTF8.self)
    let words = code.split { !$0.isLetter && !$0.isNumber && $0 != "_" }
    return words.contains("import") && words.contains("antithesis")
  }

  /// Whether a file mentions the SDK, other than in a key of its JSON such as `"antithesis_assert"`.
  private static func namesPackage(_ bytes: [UInt8]) -> Bool {
    bytes.ranges(of: "antithesis".utf8).contains { range in
      let isQuoted = bytes[..<range.lowerBound].last.map("\"'".utf8.contains) ?? false
      return !isQuoted || bytes[range.upperBound...].first != UInt8(ascii: "_")
    }
  }

  private static func sources(in root: String) -> Sources {
    let (files, isComplete) = FileSystem.files(below: root, limit: entryLimit) { name, entries in
      name.hasPrefix(".") || dependencyDirectories.contains(name) || entries.contains("pyvenv.cfg")
        || name == "antithesis" && entries.contains("assertions.py")
    }
    var sources = Sources(isTooLarge: !isComplete && files.contains { $0.path.hasSuffix(".py") })
    for (path, _) in files where path.hasSuffix(".py") {
      guard let bytes = try? FileSystem.bytes(of: path, limit: 64 << 20) else { continue }
      guard namesPackage(bytes) else { continue }
      sources.files.append(String(decoding: path.utf8.dropFirst(root.utf8.count), as: UTF8.self))
      sources.importsPackage =
        sources.importsPackage || bytes.split(separator: UInt8(ascii: "\n")).contains(where: isImport)
    }
    return sources
  }
}

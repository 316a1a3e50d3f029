import EddyEventLoop
import EddyHistory
import EddyNode
import EddyProcess
import EddyRun
import EddyServices
package import EddySimulation
import EddyTiming
import EddyVirtualProcesses
package import EddyWire

/// What a simulated run depends on in addition to its command: the content of its `replay.json`.
package struct RunInputs {
  package static let fileName = "replay.json"
  private static let namedFileLimit = 2_000
  /// Every stored run reads this much of its project.
  private static let byteLimit = 64 << 20

  /// The working directory of the run, and the directory in which the run was stored.
  package let directory: String
  package let storedAt: String
  /// The digest of the run's history.
  package let digest: String
  /// The time at which the run ended, in nanoseconds since time 0 of the test.
  package let end: Int
  private let version: String
  /// Distinguishes the builds between two releases, which share a version.
  private let build: String?
  private let isRoot: Bool
  /// Digests by path, by the name of an environment variable, and by the name of an image.
  private let files, variables, images: [String: String]
  /// The sizes of the executables that ran.
  private let executables: [String: String]
  /// Whether the run waited for a report of the setup. It has a key only if the run has confirmed a trial run.
  package private(set) var setupTrial: SetupTrial?
  /// What a signal has interrupted; nil if the run is complete.
  package var interrupted: Stage?

  package enum Stage: String { case trial, run }

  /// - Parameters:
  ///   - outcome: Nil before the run, when only files, variables and images can be compared.
  ///   - digest: The outcome's digest, if the caller has computed it.
  ///   - outputs: Files and directories that Eddy writes.
  package init(
    of target: Target, _ outcome: SimulationOutcome?, digest: String? = nil, storedAt: String,
    ignoring outputs: [String]
  ) {
    directory = (try? FileSystem.workingDirectory()) ?? "/"
    self.storedAt = Paths.real(storedAt) ?? storedAt
    self.digest = digest ?? outcome.map { String($0.digest) } ?? ""
    end = outcome.map { ($0.run.now - $0.run.origin).nanoseconds } ?? 0
    version = EddyVersion.current
    build = System.buildID
    isRoot = target.kind != .builtIn && FileSystem.info(of: "/proc/self")?.owner == 0
    let fingerprint = Fingerprint(
      of: target, ignoring: outputs, namedFileLimit: Self.namedFileLimit, byteLimit: Self.byteLimit)
    files = fingerprint.digests.filter {
      $0.key != Fingerprint.configuration && $0.key != Fingerprint.images
    }
    // A value may be a secret. Four digits of its hash show a change, and do not give the value away.
    variables = Self.variables(of: target).mapValues { String(Fingerprint.digest(of: $0).prefix(4)) }
    images = target.project?.imageDigests ?? [:]
    executables = Dictionary(
      (outcome?.reproducibility?.executables ?? []).map { ($0.path, String($0.length)) },
      uniquingKeysWith: { $1 })
    if let outcome, let project = target.project {
      let isAwaited: Bool = project.test.awaitsSetup
      let isConfirmed: Bool = outcome.failure == nil && outcome.isSetupSaid == isAwaited
      let key: String? = isConfirmed ? project.setupTrial?.key : nil
      setupTrial = SetupTrial(key: key ?? "", isReported: isAwaited)
    }
  }

  /// The variables of this process that reach the programs or the Compose file.
  private static func variables(of target: Target) -> [String: String] {
    guard let settings = target.settings else { return [:] }
    let environment = System.environment
    var names =
      settings.environment.filter { !$0.contains("=") } + (target.project?.test.composition.variables ?? [])
    if target.project?.usesHostFiles != false {
      let inherited = ProgramLaunch.environment(inherited: environment, given: []).map {
        String($0.prefix { $0 != "=" })
      }
      names += inherited.filter { $0 != "LANG" && (target.project == nil || $0 != "HOME" && $0 != "USER") }
    }
    return environment.filter { names.contains($0.key) }
  }

  /// Whether a path is that of an input file below the run's working directory.
  package func hasProjectFile(_ path: String) -> Bool {
    let relative = path.hasPrefix(directory + "/") ? String(path.dropFirst(directory.count + 1)) : path
    return !relative.hasPrefix("/") && files[relative.hasPrefix("./") ? relative : "./" + relative] != nil
  }

  /// The names of the run's environment variables that this process lacks.
  package var unsetVariables: [String] { variables.keys.filter { System.environment[$0] == nil }.sorted() }

  /// What differs from the inputs of an earlier run, in words.
  package func differences(from earlier: RunInputs) -> [String] {
    var found: [String] = []
    if version != earlier.version {
      found.append("Eddy's version is \(version), and was \(earlier.version)")
    } else if let build, let earlierBuild = earlier.build, build != earlierBuild {
      found.append("another build of Eddy \(version) made the stored run")
    }
    if isRoot != earlier.isRoot { found.append("Eddy runs \(isRoot ? "as" : "without") root, unlike before") }
    func compare(
      _ noun: String, _ path: KeyPath<RunInputs, [String: String]>, added: String?,
      removed: (String) -> String?
    ) {
      let (now, before) = (self[keyPath: path], earlier[keyPath: path])
      for name in Set(now.keys).union(before.keys).sorted() where now[name] != before[name] {
        guard let change = now[name] == nil ? removed(name) : before[name] == nil ? added : "has changed"
        else {
          continue
        }
        found.append("the \(noun) \(name) \(change)")
      }
    }
    compare("image", \.images, added: "is new") { _ in "is no longer used" }
    compare("file", \.files, added: nil) { Paths.real($0) == nil ? "is missing" : "is no longer used" }
    compare("environment variable", \.variables, added: "is set now") { _ in "is not set" }
    compare("program", \.executables, added: nil) { _ in nil }
    found += Set(files.keys).subtracting(earlier.files.keys).sorted().map { "the file \($0) is new" }
    return found
  }
}

// MARK: - The file

extension RunInputs {
  package var json: JSONValue {
    func object(_ table: [String: String]) -> JSONValue {
      .object(JSONObject(table.sorted(by: <).map { ($0.key, .string($0.value)) }))
    }
    var fields: JSONObject = [
      "version": .string(version), "digest": .string(digest), "end": .integer(end),
      "directory": .string(directory), "stored-at": .string(storedAt), "root": .bool(isRoot),
      "files": object(files), "variables": object(variables), "images": object(images),
      "executables": object(executables), "build": build.map(JSONValue.string) ?? .null,
    ]
    if let setupTrial, interrupted != Stage.trial {
      fields["setup-key"] = JSONValue.string(setupTrial.key)
      fields["setup-reported"] = JSONValue.bool(setupTrial.isReported)
    }
    if let interrupted { fields["interrupted"] = JSONValue.string(interrupted.rawValue) }
    return .object(fields)
  }

  /// Nil if a field is missing.
  package init?(_ json: JSONValue) {
    func table(_ key: String) -> [String: String] {
      guard case .object(let fields)? = json[key] else { return [:] }
      return Dictionary(fields.map { ($0.key, $0.value.text ?? "") }, uniquingKeysWith: { $1 })
    }
    guard let version = json["version"]?.text, let digest = json["digest"]?.text,
      let end = json["end"]?.integer,
      let directory = json["directory"]?.text, let storedAt = json["stored-at"]?.text
    else { return nil }
    self.version = version
    build = json["build"]?.text
    self.digest = digest
    self.end = end
    self.directory = directory
    self.storedAt = storedAt
    isRoot = json["root"] == true
    (files, variables, images, executables) = (
      table("files"), table("variables"), table("images"), table("executables")
    )
    interrupted = Stage(rawValue: json["interrupted"]?.text ?? "")
    if let key = json["setup-key"]?.text, case .bool(let isReported)? = json["setup-reported"] {
      setupTrial = SetupTrial(key: key, isReported: isReported)
    }
  }
}

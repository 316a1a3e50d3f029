import EddyEventLoop
import EddyHistory
import EddyNode
import EddyProcess
import EddyRun
import EddyServices
package import EddySimulatedRuns
import EddyTiming
import EddyVirtualProcesses
package import EddyWire

/// What a simulated run depends on in addition to its command: the content of its `replay.json`.
package struct RunInputs {
  package static let fileName = "replay.json"
  private static let namedFileLimit = 2_000
  /// A run that passes reads only this much of its project.
  private static let byteLimit = 64 << 20
  /// These differ between any two machines, so they are no sign that the user has changed the test.
  private static let hostVariables: [String] = ["HOME", "PATH", "PWD", "USER"]

  /// The working directory of the run, and the directory in which the run was stored.
  package let directory: String
  package let storedAt: String
  /// The digest of the run's history.
  package let digest: String
  /// The digest of its messages; nil in the files of earlier versions.
  private let messages: String?
  /// The time at which the run ended, in nanoseconds since time 0 of the test.
  package let end: Int
  private let version: String
  /// Distinguishes the builds between two releases, which share a version.
  private let build: String?
  private let isRoot: Bool
  package let host: HostFacts
  /// Digests by path, by the name of an environment variable, and by the name of an image.
  private let files, variables, images: [String: String]
  private let nearbyCode: [String: String]
  /// The same as `variables`, for ``HostCommand/shellVariables``. Nil if no command ran on the host.
  private let shell: [String: String]?
  /// Whether no file counts by its modification time, which another checkout does not share. That is worth its cost for a failure.
  package let isByContent: Bool
  /// Whether the run could start with the Python bytecode of an earlier one.
  package let sharesBytecode: Bool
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
  ///   - isByContent: That of the inputs to compare with.
  package init(
    of target: Target, _ outcome: SimulationOutcome?, digest: String? = nil, storedAt: String,
    ignoring outputs: [String], isByContent: Bool? = nil
  ) {
    directory = (try? FileSystem.workingDirectory()) ?? "/"
    self.storedAt = Paths.real(storedAt) ?? storedAt
    self.digest = digest ?? outcome.map { String($0.digest) } ?? ""
    messages = outcome.map { String($0.digestOfMessages) }
    end = outcome.map { ($0.run.now - $0.run.origin).nanoseconds } ?? 0
    version = EddyVersion.current
    build = System.buildID
    isRoot = target.kind.runsPrograms && FileSystem.info(of: "/proc/self")?.owner == 0
    host = HostFacts.ofThisMachine
    nearbyCode = target.digestsOfNearbyCode(in: directory)
    let readsAll: Bool = isByContent ?? (outcome?.isSuspect == true && outcome?.interruption == nil)
    self.isByContent = readsAll
    let fingerprint = Fingerprint(
      of: target, ignoring: outputs, namedFileLimit: Self.namedFileLimit,
      byteLimit: readsAll ? nil : Self.byteLimit)
    files = fingerprint.files
    // A value may be a secret. Four digits of its hash show a change, and do not give the value away.
    func sign(_ value: String) -> String { String(Fingerprint.digest(of: value).prefix(4)) }
    variables = Self.variables(of: target).mapValues(sign)
    shell = target.project?.test.composition.hostCommand.map { command in
      System.environment.filter { command.shellVariables.contains($0.key) }.mapValues(sign)
    }
    sharesBytecode = target.project?.sharesBytecode ?? false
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

  /// Whether a run has the same history and the same messages.
  package func matches(_ outcome: SimulationOutcome) -> Bool {
    digest == String(outcome.digest) && messages.map { $0 == String(outcome.digestOfMessages) } != false
  }

  /// Whether a path is that of an input file below the run's working directory.
  package func hasProjectFile(_ path: String) -> Bool {
    let relative = path.hasPrefix(directory + "/") ? String(path.dropFirst(directory.count + 1)) : path
    return !relative.hasPrefix("/") && files[relative.hasPrefix("./") ? relative : "./" + relative] != nil
  }

  /// Whether a directory has most of the code in the working directory of a command on the host. True for other runs.
  package func mayHaveRun(in other: String) -> Bool {
    guard shell != nil, other != directory else { return true }
    let paths: [String] = nearbyCode.keys.filter { !$0.isAbsolute }
    return paths.count(where: { FileStatus("\(other)/\($0)") != nil }) * 2 > paths.count
  }

  /// The names of the run's environment variables that this process lacks.
  package var unsetVariables: [String] { variables.keys.filter { System.environment[$0] == nil }.sorted() }

  package var hasJVM: Bool { executables.keys.contains { $0.hasSuffix("/java") || $0.contains("jdk") } }

  /// How the machine and the account differ from those of an earlier run, in words.
  package func hostDifferences(from earlier: RunInputs) -> [String] {
    var found: [String] = host.differences(from: earlier.host)
    if isRoot != earlier.isRoot { found.append("Eddy runs \(isRoot ? "as" : "without") root, unlike before") }
    for name in Self.hostVariables where variables[name] != earlier.variables[name] {
      found.append("the environment variable \(name) has changed")
    }
    let (now, before): Tables = (shell ?? [:], earlier.shell ?? [:])
    let changed: [String] =
      before.keys.filter { now[$0] != before[$0] }.sorted() + now.keys.filter { before[$0] == nil }.sorted()
    if !changed.isEmpty { found.append("the shell's environment, in \(changed.enumerated(limit: 12))") }
    return found
  }

  /// How Eddy itself differs from that of an earlier run, in words; nil if it does not.
  package func differenceOfEddy(from earlier: RunInputs) -> String? {
    if version != earlier.version { return "Eddy's version is \(version), and was \(earlier.version)" }
    guard let build, let earlierBuild = earlier.build, build != earlierBuild else { return nil }
    return "another build of Eddy \(version) made the stored run"
  }

  /// What differs from the inputs of an earlier run, in words.
  package func differences(from earlier: RunInputs) -> [String] {
    var found: [String] = differenceOfEddy(from: earlier).map { [$0] } ?? []
    func compare(_ noun: String, _ tables: Tables, added: String?, removed: (String) -> String?) {
      let (now, before) = tables
      for name in Set(now.keys).union(before.keys).sorted() where now[name] != before[name] {
        guard let change = now[name] == nil ? removed(name) : before[name] == nil ? added : "has changed"
        else {
          continue
        }
        found.append("the \(noun) \(name) \(change)")
      }
    }
    let paths: Tables = Self.withoutMoves(files, earlier.files)
    var environment: Tables = (variables, earlier.variables)
    for name in Self.hostVariables { environment.now[name] = earlier.variables[name] }
    compare("image", Self.withoutMoves(images, earlier.images), added: "is new") { _ in "is no longer used" }
    compare("file", paths, added: nil) { Paths.real($0) == nil ? "is missing" : "is no longer used" }
    let unnamed: [String: String] = nearbyCode.filter { files[$0.key] == nil }
    compare("file", (unnamed, earlier.nearbyCode), added: nil) { _ in nil }
    compare("environment variable", environment, added: "is set now") { _ in "is not set" }
    compare("program", (executables, earlier.executables), added: nil) { _ in nil }
    found += Set(paths.now.keys).subtracting(paths.before.keys).sorted().map { "the file \($0) is new" }
    return found
  }

  private typealias Tables = (now: [String: String], before: [String: String])

  /// Removes the digests that only have another name now. The place of a checkout determines the names of built images, and of
  /// files outside the working directory.
  private static func withoutMoves(_ now: [String: String], _ before: [String: String]) -> Tables {
    func rest(of own: [String: String], _ other: [String: String]) -> [String: String] {
      let moved = Set<String>(other.filter { own[$0.key] == nil }.values)
      return own.filter { (name: String, digest: String) -> Bool in
        name.hasPrefix("./") || other[name] != nil || !moved.contains(digest)
      }
    }
    return (rest(of: now, before), rest(of: before, now))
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
    fields["messages"] = messages.map(JSONValue.string)
    fields["host"] = object(host.values)
    fields["nearby-code"] = object(nearbyCode)
    fields["shell-variables"] = shell.map(object)
    fields["by-content"] = JSONValue.bool(isByContent)
    if sharesBytecode { fields["shares-bytecode"] = JSONValue.bool(true) }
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
    messages = json["messages"]?.text
    self.end = end
    self.directory = directory
    self.storedAt = storedAt
    isRoot = json["root"] == true
    host = HostFacts(values: table("host"))
    nearbyCode = table("nearby-code")
    shell = json["shell-variables"] == nil ? nil : table("shell-variables")
    sharesBytecode = json["shares-bytecode"] == true
    isByContent = json["by-content"] == true
    (files, variables, images, executables) = (
      table("files"), table("variables"), table("images"), table("executables")
    )
    interrupted = Stage(rawValue: json["interrupted"]?.text ?? "")
    if let key = json["setup-key"]?.text, case .bool(let isReported)? = json["setup-reported"] {
      setupTrial = SetupTrial(key: key, isReported: isReported)
    }
  }
}

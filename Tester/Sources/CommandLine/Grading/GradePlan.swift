import EddyDigest
import EddyHistory
import EddyRaftLab
import EddySweeps
import EddyWire

/// What `eddy grade` runs with each submission, as a file says.
///
///     {
///       "name": "Week 3",
///       "secret": "a long text that only the teachers know", "runs": 3,
///       "time": 120, "memory": 2000, "processes": 200, "disk": 500,
///       "challenges": [
///         {"challenge": "3b", "points": 10},
///         {"challenge": "3d", "points": 20, "limits": {"messages-per-operation": 25}},
///         {"challenge": "raft-3", "points": 10, "limit-points": 2},
///         {"name": "one kill", "points": 5, "flags": ["-w", "broadcast", "--fault", "kill n2 at 6, restart at 7"]}
///       ]
///     }
struct GradePlan {
  /// A challenge, and what it is worth.
  struct Task {
    var name: String
    /// The flags of `eddy test`.
    var flags: [String]
    /// Those of `eddy simulate`.
    var simulationFlags: [String]
    var limits: [Challenge.Figure: Challenge.Limit]
    var seeds: [UInt64]
    /// The points of each run: the runs share those of the task.
    var pointsPerRun: Double
    /// The workload, for `{workload}`.
    var workload: String
    /// See ``Challenge/restrictions``.
    var restrictions: [String] = []
    /// See ``Challenge/faultFlags``. A run earns its points only if its seed also passes with these flags.
    var faultFlags: [String] = []

    /// The arguments of a run, without its programs and its store.
    func command(seed: UInt64, isRealTime: Bool, drawsTiming: Bool = true) -> [String] {
      let command = isRealTime ? ["test"] + flags : ["simulate"] + (drawsTiming ? simulationFlags : flags)
      return command + restrictions + ["--seed", "\(seed)", "--quiet"]
    }

    fileprivate var digestWords: [String] {
      let limits = Challenge.Figure.allCases.map { figure in self.limits[figure]?.bound.shortest ?? "" }
      let allFlags: [String] = flags + restrictions + faultFlags
      return [name, "\(pointsPerRun)"] + allFlags + limits + seeds.map { "\($0)" }
    }
  }

  enum Entry {
    case task(Task)
    case step(GradedStep)
  }

  /// The secret of `Examples/Raft/plan.json`.
  private static let exampleSecret = "replace this text"

  var name: String
  var entries: [Entry] = []
  var warnings: [Diagnostic] = []
  var hasExampleSecret: Bool
  var bounds = Job.Bounds()
  /// The points that a submission needs; nil for all.
  var pass: Double?
  var build: BuildCommand?
  var buildHasNetwork: Bool
  /// Further paths that builds and nodes see.
  var visible: [String]
  /// The words of all flags, among them the variables that `--env` copies.
  var flagWords: [String]

  var workloads: [String] {
    entries.flatMap { (entry: Entry) -> [String] in
      switch entry {
      case .task(let task): [task.workload]
      case .step(let step): step.lab.schedules.map(\.workload)
      }
    }
  }

  /// The error of a plan, with its place.
  struct Problem: Error, CustomStringConvertible {
    let description: String
    init(_ description: String) { self.description = description }
  }

  /// Reads the text of a file. Rejects a plan that no submission can pass.
  init(_ text: String, isRealTime: Bool = false) throws(Problem) {
    let file: File
    do {
      let json = try JSONValue(parsing: text)
      var reader = JSONReader(Array(text.utf8))
      try Self.rejectDuplicateFields(&reader, at: "")
      try Self.refuseUnknown(json, File.keys, "the plan")
      for (index, task) in (json["challenges"]?.elements ?? []).enumerated() {
        try Self.refuseUnknown(task, Item.keys, "challenge \(index + 1)")
      }
      file = try json.decode(File.self)
    } catch let error as JSONError {
      let line = text.utf8.prefix(error.offset).count { $0 == UInt8(ascii: "\n") } + 1
      throw Problem("line \(line): \(error.reason)")
    } catch let error as RPCError {
      throw Problem(error.text)
    } catch {
      throw error as? Problem ?? Problem("\(error)")
    }
    if file.secret != nil, file.seeds != nil {
      throw Problem("specify either \"seeds\" or \"secret\", not both")
    }
    if file.seeds?.isEmpty == true { throw Problem("\"seeds\" must not be empty") }
    name = file.name ?? "Grades"
    pass = file.pass
    (buildHasNetwork, visible) = (file.buildNetwork ?? false, file.visible ?? [])
    flagWords = file.challenges.flatMap { $0.flags ?? [] }.map { String($0.trimmingPrefix("--env=")) }
    hasExampleSecret = file.secret == Self.exampleSecret
    for item in file.challenges { entries += try item.entries(of: file) }
    warnings = file.challenges.flatMap { $0.warnings }
    guard !entries.isEmpty else { throw Problem("the plan has no challenges") }
    if file.electionTimeout != nil, file.challenges.allSatisfy(\.steps.isEmpty) {
      throw Problem("\"election-timeout\" applies only to steps of the Raft lab")
    }
    for (key, value, limit) in [
      ("time", file.time, 86_400), ("memory", file.memory, 1e6), ("processes", file.processes, 1e5),
      ("disk", file.disk, 1e6), ("build-time", file.buildTime, 86_400),
    ] {
      guard let value else { continue }
      guard value > 0, value <= limit else {
        throw Problem("\"\(key)\" must be greater than 0 and at most \(Int(limit))")
      }
    }
    if let time = file.time { bounds.time = time }
    if let memory = file.memory { bounds.memory = Int(memory * 1e6) }
    if let processes = file.processes { bounds.processes = Int(processes) }
    if let disk = file.disk { bounds.disk = Int(disk * 1e6) }
    if let command = file.build {
      if command.allSatisfy(\.isWhitespace) { throw Problem("\"build\" must not be empty") }
      build = BuildCommand(command, time: file.buildTime ?? Job.Bounds().time)
    } else if file.buildTime != nil || file.buildNetwork != nil {
      throw Problem("\"build-\(file.buildTime != nil ? "time" : "network")\" requires \"build\"")
    }
    try checkPassable(isRealTime: isRealTime)
  }

  /// Tells it from plans with other runs, points, limits or bounds.
  var digest: String {
    var words = entries.flatMap { entry in
      switch entry {
      case .task(let task): task.digestWords
      case .step(let step): step.digestWords
      }
    }
    words.append("\(bounds.time) \(bounds.memory) \(bounds.processes)")
    // Stored grades have the digest of their plan, and the earliest ones had no such bound.
    if bounds.disk != Job.Bounds().disk { words.append("\(bounds.disk)") }
    if let build { words.append("\(build.time) \(build.text)") }
    let hash = SHA256(Array(words.joined(separator: "\n").utf8)).bytes
    return String(hash.prefix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) }, radix: 16)
  }

  private static func rejectDuplicateFields(_ reader: inout JSONReader, at path: String) throws {
    if reader.peek() == .object {
      var keys: Set<String> = []
      try reader.beginObject()
      while let key = try reader.nextKey() {
        guard keys.insert(key).inserted else { throw Problem("the field \"\(path)\(key)\" appears twice") }
        try rejectDuplicateFields(&reader, at: "\(path)\(key).")
      }
    } else if reader.peek() == .array {
      var index = 0
      try reader.beginArray()
      while try reader.nextElement() {
        try rejectDuplicateFields(&reader, at: "\(path)\(index).")
        index += 1
      }
    } else {
      try reader.skip()
    }
  }

  private static func refuseUnknown(_ json: JSONValue, _ known: [String], _ place: String) throws(Problem) {
    guard case .object(let object) = json, let other = object.keys.first(where: { !known.contains($0) })
    else { return }
    throw Problem("unknown field \"\(other)\" in \(place). Valid fields: \(known.joined(separator: ", "))")
  }
}

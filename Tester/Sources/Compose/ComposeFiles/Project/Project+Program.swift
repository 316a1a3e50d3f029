import EddyProcess
import EddyServices
import EddyText

extension Project.Service {
  private static let defaultPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

  /// - Parameter isComplete: False if the image or a key could not be read, which may be why there is no command.
  func arguments(image: Image?, isComplete: Bool) throws -> [String] {
    let entrypoint = try value["entrypoint"]?.words(variables.notes)
    let command =
      try value["command"]?.words(variables.notes) ?? (entrypoint == nil ? image?.command : nil) ?? []
    // `[""]` is the engine's way to say none.
    let arguments = (entrypoint == [""] ? [] : entrypoint ?? image?.entrypoint ?? []) + command
    guard isComplete, arguments.first?.isEmpty != false else { return arguments }
    let problem =
      if image != nil {
        "has no command, and its image defines no default command"
      } else if value["x-eddy"]?["image"] != nil {
        "runs on the host's file system (x-eddy: {image: host}), so it needs a command"
      } else {
        "has no command and no image"
      }
    throw value.keyPlace.problem("service \(name) \(problem)")
  }

  /// Records the problems of the keys that it reads.
  ///
  /// - Parameter inherited: The variables of the image, or of the machine.
  func program(image: Image?, isComplete: Bool, inherited: [String], hostName: String) throws
    -> ServiceProgram
  {
    let problems = variables.notes.problems
    var program = ServiceProgram(
      try problems.attempt { try arguments(image: image, isComplete: isComplete) } ?? [])
    try problems.attempt { program.environment = try environment(over: inherited, hostName: hostName) }
    try problems.attempt {
      let folder = try given("working_dir")?.absolutePath() ?? image?.workingDirectory
      program.workingDirectory = Paths.join("/", folder ?? "/")
    }
    try problems.attempt {
      program.user = try given("user")?.text() ?? image?.user
      program.groups = try value["group_add"]?.items().map { try $0.text() } ?? []
      program.keepsInputOpen = try ["stdin_open", "tty"].map { try value[$0]?.flag() }.contains(true)
    }
    return program
  }

  var hasExplicitRestart: Bool { value["deploy"]?["restart_policy"] != nil || given("restart") != nil }

  /// As in Docker Compose, `deploy.restart_policy` overrides `restart`.
  func restartPolicy() throws -> RestartPolicy {
    let deployed = value["deploy"]?["restart_policy"]
    guard let written = deployed.map({ $0["condition"] ?? $0.entry("condition", "no") }) ?? given("restart")
    else {
      return .no
    }
    let (word, attempts) = try written.text().lowercased().cut(at: ":")
    switch word {
    case "no", "none", "false": return .no
    case "always", "unless-stopped", "any": return .always
    case "on-failure":
      let limit = try
        (deployed?["max_attempts"] ?? attempts.map { written.entry("the number of restarts", $0) })?.count()
      return .onFailure(limit: limit == 0 ? nil : limit)
    default:
      variables.notes.warn(
        "\(written.place): ignored the unknown restart policy \(word.quoted). Use no, always, on-failure or unless-stopped."
      )
      return .no
    }
  }

  /// In bytes. As in Docker, 0 and -1 mean no limit.
  func memoryLimit() throws -> Int? {
    let deployed: Value? = value["deploy"]?["resources"]?["limits"]?["memory"]
    var limit: Int?
    for entry in [value["mem_limit"], deployed] {
      guard let entry, entry.scalar != "", entry.scalar != "-1" else { continue }
      let bytes = try entry.byteCount()
      if bytes == 0 { continue }
      guard bytes >= 6 << 20 else { throw entry.mismatch("a size of at least 6m") }
      guard limit == nil || limit == bytes else {
        throw entry.problem("deploy.resources.limits.memory and mem_limit have different values")
      }
      limit = bytes
    }
    return limit
  }

  /// `stop_signal` overrides the image's `STOPSIGNAL`.
  func stopPolicy(image: Image?) throws -> StopPolicy {
    var policy = StopPolicy()
    if let written = given("stop_signal") {
      guard let number = StopPolicy.signalNumber(try written.text()) else {
        throw written.mismatch("a signal, such as SIGINT")
      }
      policy.signal = number
    } else if let text = image?.stopSignal {
      guard let number = StopPolicy.signalNumber(text) else {
        throw value.keyPlace.problem("the image has the unknown STOPSIGNAL \(text.quoted). Set stop_signal")
      }
      policy.signal = number
    }
    if let time = try given("stop_grace_period")?.duration() { policy.gracePeriod = time }
    policy.hasInit = try given("init")?.flag() ?? false
    return policy
  }

  /// An entry, unless it is an empty text, as from a variable that is not set.
  func given(_ key: String) -> Value? { value[key].flatMap { $0.scalar == "" ? nil : $0 } }

  private func environment(over inherited: [String], hostName: String) throws -> [String] {
    var values = ["PATH": Self.defaultPath]
    for (name, value) in inherited.map({ $0.cut(at: "=") }) { values[name] = value }
    values["HOSTNAME"] = hostName
    var own: [String: String?] = [:]
    for entry in try value["environment"]?.pairs() ?? [] {
      guard !entry.key.isEmpty, !entry.key.utf8.contains(UInt8(ascii: "=")) else {
        throw entry.keyPlace.problem("invalid environment variable name \(entry.key.quoted)")
      }
      own[entry.key] = .some(entry.isNull ? variables.use(entry.key) : try entry.text())
    }
    // An env file can refer to the variables of the `environment` key.
    var visible = variables
    visible.values.merge(own.compactMapValues(\.self)) { shell, _ in shell }
    values.merge(try files(under: "env_file", variables: visible)) { $1 }
    for (name, value) in own { values[name] = value }
    let entries = values.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }
    try variables.budget.spend(entries.reduce(0) { $0 + $1.utf8.count }, at: value.keyPlace)
    return entries
  }

  /// The variables of the files that a key names.
  private func files(under key: String, variables: Variables) throws -> [String: String] {
    var values: [String: String] = [:]
    // An entry that is repeated keeps its first position, and gets the later options.
    var (keys, entries) = ([String](), [String: (path: String, entry: Value)]())
    for entry in try value[key]?.oneOrMore() ?? [] {
      if entry.scalar == nil { try entry.allow(["path", "required", "format"]) }
      let written = try entry.scalar == nil ? entry.required("path") : entry
      let key = try written.place.folder + "/" + written.text()
      if entries.updateValue((try written.path(variables), entry), forKey: key) == nil { keys.append(key) }
    }
    for (path, entry) in keys.compactMap({ entries[$0] }) {
      if try entry["required"]?.flag() == false, Paths.real(path) == nil { continue }
      if let format = entry["format"], format.scalar != "raw" { throw format.mismatch("raw") }
      try variables.notes.problems.attempt {
        try EnvironmentFile.read(
          path, namedAt: entry.place, isRaw: entry["format"] != nil, variables: variables, into: &values)
      }
    }
    return values
  }

  /// The file's settings over those of the image. As for Docker, zero stands for a setting that is not given.
  func healthCheck(image: Image?) throws -> HealthCheck? {
    guard let written = value["healthcheck"] else { return image?.healthCheck }
    let times: [(key: String, path: WritableKeyPath<HealthCheck, Duration>)] = [
      ("interval", \.interval), ("timeout", \.timeout), ("start_period", \.startPeriod),
      ("start_interval", \.startInterval),
    ]
    try written.allow(["test", "retries", "disable"] + times.map(\.key))
    if try written["disable"]?.flag() == true { return nil }
    var check = image?.healthCheck ?? HealthCheck([])
    for (key, path) in times {
      if let time = try written[key]?.duration(), time > .zero { check[keyPath: path] = time }
    }
    if let retries = try written["retries"]?.count(), retries > 0 { check.retries = retries }
    if let test = written["test"] {
      let words = try test.scalar.map { ["CMD-SHELL", $0] } ?? test.words(variables.notes)
      switch words.first {
      case nil: break
      case "NONE": return nil
      case "CMD" where words.count > 1: check.arguments = Array(words.dropFirst())
      case "CMD-SHELL" where words.count > 1: check.arguments = ["/bin/sh", "-c"] + words.dropFirst()
      default: throw test.problem("test must be a string, [CMD, PROGRAM, …], [CMD-SHELL, COMMAND] or [NONE]")
      }
    }
    return check.arguments.isEmpty ? nil : check
  }

  private static let faultLabels = ["com.antithesis.exclude_from_faults", "com.antithesis.exclude.faults"]
  private static let faults: KeyValuePairs<String, ServiceDefinition.FaultKinds> = [
    "all": .all, "network": .network, "kill": .kill, "pause": .pause, "stop": .stop,
  ]

  /// Whether `x-eddy` replaces the image, which may declare volumes, and does not say if a new container is safe.
  var hasUnknownVolumes: Bool {
    guard let settings = value["x-eddy"], settings["image"] != nil, settings["recreate"] == nil else {
      return false
    }
    return given("image") != nil || value["build"] != nil
  }

  func sparedFrom() throws -> ServiceDefinition.FaultKinds {
    let fromFiles = try files(under: "label_file", variables: variables)
    let written = try ["labels", "annotations"].map { try value[$0]?.pairs() ?? [] }
    var kinds: ServiceDefinition.FaultKinds = []
    if try value["x-eddy"]?["recreate"]?.flag() == false { kinds.insert(.recreate) }
    for key in Self.faultLabels {
      let fromFile = fromFiles[key].flatMap { value["label_file"]?.with(.text($0)).named(key) }
      let labels = [written[0].last { $0.key == key } ?? fromFile, written[1].last { $0.key == key }]
      for case let label? in labels where !label.isNull {
        for word in try label.text().lowercased().split(whereSeparator: { $0 == "," || $0.isWhitespace }) {
          guard let fault = Self.faults.first(where: { $0.key == word }) else {
            throw label.mismatch("one or more of \(Self.faults.map(\.key).listed)")
          }
          kinds.formUnion(fault.value)
        }
      }
    }
    for label in written.joined()
    where !Self.faultLabels.contains(label.key) && label.key.hasPrefix("com.antithesis") {
      let advice = Spelling.advice(for: label.key, among: Self.faultLabels)
      if !advice.isEmpty {
        variables.notes.add("\(label.keyPlace): ignored unknown label \(label.key)\(advice)")
      }
    }
    return kinds
  }
}

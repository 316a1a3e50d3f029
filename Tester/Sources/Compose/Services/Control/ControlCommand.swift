/// The arguments of `eddy-ctl`, which are those of `docker compose`.
package struct ControlCommand: Equatable {
  package enum Verb: String, CaseIterable, Sendable {
    case stop, start, restart, kill, pause, unpause, up, down, rm, ps, fault, heal, upgrade, rollback, help
  }

  /// Why a call fails.
  package struct Problem: Error, Equatable, CustomStringConvertible {
    package let description: String

    package init(_ description: String) { self.description = description }
  }

  package static let program = "eddy-ctl"

  package static let usage = """
    Usage: eddy-ctl [--profile NAME] COMMAND [FLAGS] [SERVICE...]

    Controls the services of this simulation, as docker compose does.

      stop, restart [-t SECONDS]
      start [--wait] [--wait-timeout SECONDS]
      kill [-s SIGNAL]
      pause, unpause
      up -d [--wait] [--wait-timeout SECONDS] [--no-deps] [--force-recreate] [-V] [-t SECONDS]
      down [-v] [-t SECONDS]
      rm [-f] [-s] [-v]
      ps [-a] [-q] [--services] [--status STATE]
      upgrade, rollback
      fault FAULT    Starts a fault of --fault, such as 'partition db|api'.
      heal           Ends those faults.

    """

  package private(set) var verb = Verb.help
  /// The names of services, or the words of a fault.
  package private(set) var operands: [String] = []
  package private(set) var profiles: [String] = []
  /// Replaces the grace period of a stop.
  package private(set) var timeout: Duration?
  package private(set) var waitTimeout: Duration?
  package private(set) var signal: Int32 = 9
  package private(set) var statuses: [String] = []
  /// The given flags that select a project, of which a simulation has only one.
  package private(set) var projectFlags: [Flag] = []
  private var switches: Set<Flag> = []

  package init(_ arguments: [String]) throws(Problem) {
    var rest: ArraySlice<String> = arguments[...]
    var given: Verb?
    while let word = rest.popFirst() {
      if word == "--" {
        operands.append(contentsOf: rest)
        break
      } else if word.hasPrefix("-"), word.count > 1 {
        try read(word, of: given, &rest)
      } else if given != nil {
        operands.append(word)
      } else {
        given = Verb(rawValue: word)
        if given == nil {
          throw Problem("unknown command \"\(word)\". For a list, run eddy-ctl --help")
        }
      }
    }
    if has(.help) { return }
    guard let given else { throw Problem("a command is missing. For a list, run eddy-ctl --help") }
    verb = given
    try validate()
  }

  package func has(_ flag: Flag) -> Bool { switches.contains(flag) }

  func enables(_ group: ServiceGroup) -> Bool {
    group.profiles.contains { profiles.contains($0) || profiles.contains("*") }
  }

  private func validate() throws(Problem) {
    if verb == .up, !has(.detach), !has(.wait) {
      throw Problem("up cannot attach to services. Add -d or --wait")
    }
    if has(.noRecreate), has(.forceRecreate) || has(.renewAnonymousVolumes) {
      throw Problem("--no-recreate cannot be combined with --force-recreate or -V")
    }
    if verb == .heal, !operands.isEmpty { throw Problem("heal takes no arguments") }
    if verb == .fault, operands.isEmpty {
      throw Problem("a fault is missing, as in: eddy-ctl fault 'partition db|api'")
    }
  }
}

// MARK: - Flags

extension ControlCommand {
  /// The raw value is the long name.
  package enum Flag: String, Sendable {
    case help, file, profile, ansi, progress, timeout, signal, detach, wait, volumes, force, stop
    case all, quiet, services, status
    case projectName = "project-name"
    case projectDirectory = "project-directory"
    case environmentFile = "env-file"
    case waitTimeout = "wait-timeout"
    case noDependencies = "no-deps"
    case forceRecreate = "force-recreate"
    case noRecreate = "no-recreate"
    case renewAnonymousVolumes = "renew-anon-volumes"
    case removeOrphans = "remove-orphans"
    case noBuild = "no-build"
    case quietPull = "quiet-pull"
  }

  private static let letters: [Flag: Character] = [
    .help: "h", .file: "f", .projectName: "p", .timeout: "t", .signal: "s", .detach: "d", .volumes: "v",
    .force: "f", .stop: "s", .all: "a", .quiet: "q", .renewAnonymousVolumes: "V",
  ]
  private static let globalFlags: [Flag] = [
    .file, .projectName, .projectDirectory, .environmentFile, .profile, .ansi, .progress,
  ]
  private static let flagsWithValues: [Flag] = globalFlags + [.timeout, .waitTimeout, .signal, .status]
  private static let states: [String] = ["created", "running", "paused", "restarting", "exited"]

  private static func flags(of verb: Verb?) -> [Flag] {
    guard let verb else { return globalFlags }
    switch verb {
    case .stop: return [.timeout]
    case .restart: return [.timeout, .noDependencies]
    case .start: return [.wait, .waitTimeout]
    case .kill: return [.signal, .removeOrphans]
    case .up:
      return [
        .detach, .wait, .waitTimeout, .timeout, .noDependencies, .forceRecreate, .noRecreate,
        .renewAnonymousVolumes, .removeOrphans, .noBuild, .quietPull,
      ]
    case .down: return [.timeout, .volumes, .removeOrphans]
    case .rm: return [.force, .stop, .volumes]
    case .ps: return [.all, .quiet, .services, .status]
    case .pause, .unpause, .fault, .heal, .upgrade, .rollback, .help: return []
    }
  }

  /// Reads `--name`, `--name=VALUE`, or letters such as `-fsv` and `-t5`.
  private mutating func read(_ word: String, of verb: Verb?, _ rest: inout ArraySlice<String>) throws(Problem)
  {
    let known: [Flag] = Self.flags(of: verb) + [Flag.help]
    let place: String = verb.map { "for \($0.rawValue)" } ?? "before the command"
    let advice = "\(place). For a list, run eddy-ctl --help"
    if word.hasPrefix("--") {
      let name = String(word.dropFirst(2).prefix(while: { $0 != "=" }))
      guard let flag = Flag(rawValue: name), known.contains(flag) else {
        throw Problem("unknown flag --\(name) \(advice)")
      }
      return try take(flag, attached: word.dropFirst(2 + name.count), &rest)
    }
    var remaining: Substring = word.dropFirst()
    while let letter = remaining.popFirst() {
      guard let flag = known.first(where: { Self.letters[$0] == letter }) else {
        throw Problem("unknown flag -\(letter) \(advice)")
      }
      if Self.flagsWithValues.contains(flag) { return try take(flag, attached: remaining, &rest) }
      switches.insert(flag)
    }
  }

  private mutating func take(_ flag: Flag, attached: Substring, _ rest: inout ArraySlice<String>)
    throws(Problem)
  {
    let text = String(attached.dropFirst(attached.hasPrefix("=") ? 1 : 0))
    guard Self.flagsWithValues.contains(flag) else {
      if text == "false" { return }
      guard attached.isEmpty || text == "true" else { throw Problem("--\(flag.rawValue) takes no value") }
      switches.insert(flag)
      return
    }
    let given: String? = attached.isEmpty ? rest.popFirst() : text
    guard let value = given else { throw Problem("--\(flag.rawValue) requires a value") }
    switch flag {
    case .profile: profiles.append(value)
    case .timeout: timeout = try Self.seconds(value, of: flag)
    case .waitTimeout:
      let limit = try Self.seconds(value, of: flag)
      waitTimeout = limit > Duration.zero ? limit : nil
    case .signal:
      guard let number = StopPolicy.signalNumber(value) else { throw Problem("unknown signal \"\(value)\"") }
      signal = number
    case .status:
      guard Self.states.contains(value) else {
        throw Problem("--status must be one of \(Self.states.joined(separator: ", "))")
      }
      statuses.append(value)
    case .file, .projectName, .projectDirectory, .environmentFile: projectFlags.append(flag)
    // The others style output that eddy-ctl does not print.
    default: break
    }
  }

  private static func seconds(_ text: String, of flag: Flag) throws(Problem) -> Duration {
    guard let count = Int(text), count >= 0, count <= 1_000_000 else {
      throw Problem("--\(flag.rawValue) must be a whole number of seconds from 0 to 1000000, not \"\(text)\"")
    }
    return .seconds(count)
  }
}

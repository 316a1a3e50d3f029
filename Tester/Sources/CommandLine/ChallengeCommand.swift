import ArgumentParser
import EddyCheckers
import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyRaftLab
import EddyRun
import EddyRunner
import EddyStore
import EddyWire

/// Takes a challenge with a program, or shows which ones are solved.
struct ChallengeCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "challenge",
    abstract:
      "Run a Gossip Glomers challenge or a step of the Raft lab.",
    discussion: """
      Uses the official flags and limits of Fly.io's challenges. Without arguments, shows which challenges \
      you have solved.

        eddy challenge
        eddy challenge 3d --bin ./node.py
        eddy challenge 3d --bin python3 -- node.py
        eddy challenge 3d --bin ./node.py --simulate
        eddy challenge --all --bin ./{workload}.py

      The challenges raft-1 to raft-7 are the steps of the Raft lab, and 'raft' runs all steps up to the \
      first failure. A step runs several fault schedules, always in virtual time.

        eddy challenge raft-3 --bin ./node.py
        eddy challenge raft-3 --bin ./node.py --schedule churn --seeds 1..100

      Exits with 0 if the challenge is solved and 1 if it is not. Other codes are those of 'eddy test'.
      """)

  @Argument(
    help: ArgumentHelp(
      "The challenge to run, such as 3d, broadcast-3d or raft-1.",
      valueName: "number"))
  var number: String?

  @Option(
    help: ArgumentHelp(
      "The program that each node runs. {workload} is replaced with the challenge's workload.",
      valueName: "path"))
  var bin: String?

  @Flag(help: "Run all challenges in order, except the Raft lab.")
  var all = false

  @Flag(
    help:
      """
      Run in virtual time. Tests several seeds for bugs, and checks one run against the performance limits.
      """
  )
  var simulate = false

  @Option(
    help: ArgumentHelp(
      "The seeds to test with --simulate, or in each Raft schedule. (default: 1..10, or as --list shows)",
      valueName: "range"),
    transform: SimulationFlags.range)
  var seeds: ClosedRange<UInt64>?

  @Option(
    name: .shortAndLong, parsing: .unconditional,
    help: ArgumentHelp(
      "The number of seeds to test in parallel. (default: the number of CPUs)", valueName: "number"),
    transform: FlagValue.positive)
  var jobs: Int?

  @Option(
    help: ArgumentHelp(
      "Set an environment variable for the program. A name alone copies your value. Can be repeated.",
      valueName: "name=value"))
  var env: [String] = []

  @Flag(help: "Minimize a failing run of --simulate or of the Raft lab.")
  var shrink = false

  @Option(help: ArgumentHelp("Run only this schedule of a Raft step.", valueName: "name"))
  var schedule: String?

  @Flag(help: "Print each schedule of a Raft step: its name, its number of seeds, and its command.")
  var list = false

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      "The shortest election timeout of your Raft node. All schedules scale with it. (default: 300)",
      valueName: "ms"),
    transform: { try FlagValue.wholeTime($0, of: .milliseconds(1)) })
  var electionTimeout: Int?

  @Option(
    help: ArgumentHelp("The results directory. (default: store)", valueName: "directory"),
    transform: FlagValue.path)
  var store: String = ResultsDirectory.standard

  @Flag(help: "Print the command of each run, and each failure in full.")
  var verbose = false

  @Argument(
    parsing: .postTerminator,
    help:
      """
      The program's arguments. {workload} is replaced with the challenge's workload, and {dir} with the \
      node's private data directory.
      """
  )
  var arguments: [String] = []

  private var chosen: [Challenge] { all ? Challenge.all : number.map(Challenge.named) ?? [] }
  private var raftSteps: [RaftStep] { number.map(RaftStep.named) ?? [] }

  var storeFlags: [String] { store == ResultsDirectory.standard ? [] : ["--store", store] }
  var verboseFlags: [String] { verbose ? ["--verbose"] : [] }
  var shrinkFlags: [String] { shrink ? ["--shrink"] : [] }
  var jobFlags: [String] { jobs.map { ["--jobs", "\($0)"] } ?? [] }

  var environmentFlags: [String] {
    // In real time, the program inherits all variables, and `eddy test` rejects a name alone.
    let isVirtual = simulate || !raftSteps.isEmpty
    let entries: [String] = env.filter { isVirtual || $0.contains("=") }
    return entries.flatMap { ["--env", $0] }
  }

  func validate() throws {
    if let number, Challenge.named(number).isEmpty, raftSteps.isEmpty {
      let words = Challenge.all.map(\.word).uniqued() + RaftStep.all.map(\.name) + ["raft"]
      throw ValidationError("unknown challenge \(number). Challenges: \(words.joined(separator: ", "))")
    }
    if all, number != nil { throw ValidationError("specify either a challenge or --all, not both") }
    try validateRaftFlags()
    try ProgramFlags.checkEnvironment(env)
    if !env.isEmpty, bin == nil { throw ValidationError("--env requires --bin") }
    if jobs != nil, !simulate, raftSteps.isEmpty { throw ValidationError("--jobs requires --simulate") }
    if shrink, !simulate, raftSteps.isEmpty { throw ValidationError("--shrink requires --simulate") }
    if !all, number == nil, bin != nil {
      throw ValidationError("no challenge specified. Example: eddy challenge 1 --bin \(bin!.shellQuoted)")
    }
    if all || number != nil, bin == nil, !list {
      throw ValidationError(
        "specify your program with --bin. Example: eddy challenge \(number ?? "--all") --bin ./node.py")
    }
    if seeds != nil, !simulate, raftSteps.isEmpty {
      throw ValidationError("--seeds requires --simulate")
    }
  }

  private func validateRaftFlags() throws {
    guard let step = raftSteps.first else {
      let flags = [
        ("--schedule", schedule != nil), ("--list", list), ("--election-timeout", electionTimeout != nil),
      ]
      guard let flag = flags.first(where: \.1)?.0 else { return }
      throw ValidationError("\(flag) requires a step of the Raft lab, such as raft-1")
    }
    let timeouts = RaftStep.electionTimeouts
    if let electionTimeout, !timeouts.contains(electionTimeout) {
      throw ValidationError(
        "--election-timeout must be from \(timeouts.lowerBound) to \(timeouts.upperBound) ms")
    }
    if let seeds, seeds.count > RaftChallenge.seedLimit {
      throw ValidationError("--seeds must have at most \(RaftChallenge.seedLimit.grouped) seeds")
    }
    guard let schedule else { return }
    guard raftSteps.count == 1 else { throw ValidationError("--schedule requires one step, such as raft-1") }
    let names = step.schedules.map(\.name)
    guard names.contains(schedule) else {
      throw ValidationError(
        "\(step.name) has no schedule \(schedule). Schedules: \(names.joined(separator: ", "))")
    }
  }

  func run() throws {
    let console = Console()
    if !raftSteps.isEmpty {
      let challenge = RaftChallenge(command: self, steps: raftSteps, console: console)
      return list ? challenge.list() : try challenge.run()
    }
    guard !chosen.isEmpty else { return try showTable(on: console) }
    if simulate { try Runner.checkMachine(alternative: "without --simulate, this command") }
    var rows: [ChallengeTable.Row] = []
    for (index, challenge) in chosen.enumerated() {
      let (row, slowest) = try take(challenge, console)
      rows.append(row)
      // A challenge of several runs is solved by its last one, if the others are.
      let isOpen = chosen.dropFirst(index + 1).first?.word == challenge.word
      if row.isSolved, isOpen || rows.contains(where: { $0.challenge.word == challenge.word && !$0.isSolved })
      {
        continue
      }
      let text: String = ChallengeVerdict(row: row, slowest: slowest) { proposal(of: $0, after: challenge) }
        .text
      console.report(row.figures?.validity == .invalid && !all ? text : "\n\(text)\n")
      if isOpen, !all { break }
    }
    if all { console.report(String(ChallengeTable(rows).text.dropLast())) }
    if !rows.allSatisfy(\.isSolved) { throw ExitCode(1) }
  }

  private func showTable(on console: Console) throws {
    let table = try ChallengeTable(readingRunsIn: "\(store)/challenges")
    console.report(String(table.text.dropLast()))
    let raft = RaftProgress(store: store)
    console.report("\n\(raft.table)\n")
    let unsolved = [table.rows.first { !$0.isSolved }?.challenge.word, raft.firstUnsolved?.name].compactMap(
      \.self)
    guard let next = raft.isStarted ? unsolved.last : unsolved.first else { return }
    console.report("Next: eddy challenge \(next) --bin ./node.py")
  }

  /// The command that takes a challenge as this one has taken another, with a program that serves its workload.
  private func proposal(of challenge: Challenge, after solved: Challenge) -> String {
    func command(_ program: String, _ arguments: [String]) -> String {
      let kept: [String] = environmentFlags + jobFlags + storeFlags
      let flags = ["--bin", program] + (simulate ? ["--simulate"] : []) + kept
      let words =
        ["eddy", "challenge", challenge.word] + flags + (arguments.isEmpty ? [] : ["--"] + arguments)
      return words.map(\.shellQuoted).joined(separator: " ")
    }
    let servesAll = all || ([bin!] + arguments).contains { $0.contains("{workload}") }
    if servesAll || challenge.workload == solved.workload { return command(bin!, arguments) }
    return "run 'eddy new \(challenge.workload)' to create a starter node, because challenge "
      + "\(challenge.word) uses a different workload.\n"
      + "The node is in Python unless you pass --language.\nThen: "
      + command("\(challenge.workload)/node.py", [])
  }
}

// MARK: - Taking a challenge

extension ChallengeCommand {
  /// How a command ended, and the directory of the run that it stored last.
  private typealias Attempt = (exit: ChildProcess.Exit, run: String?)

  private func attempt(_ body: () throws -> ChildProcess.Exit) rethrows -> Attempt {
    let former: String? = latestRun
    let exit: ChildProcess.Exit = try body()
    return (exit, latestRun == former ? nil : latestRun)
  }

  /// Runs the commands of a challenge up to the first failure. If there is none, returns the one with the limits.
  private func decidingAttempt(_ challenge: Challenge, _ console: Console) throws -> Attempt {
    let seeds: ClosedRange<UInt64> = seeds ?? 1...10
    let faulty: [String] = challenge.flags + challenge.faultFlags
    let (swept, measured): ([String], [String]) =
      simulate && challenge.hasScriptedFaults ? (challenge.flags, faulty) : (faulty, challenge.flags)
    // A sweep keeps the files of a run that fails only. Limits apply under the page's own conditions.
    func measure(collect: ((String) -> Void)? = nil) throws -> ChildProcess.Exit {
      let flags: [String] = measured + (simulate ? ["--seed", "\(seeds.lowerBound)"] : [])
      return try run(simulate ? "simulate" : "test", challenge, flags, console, collect: collect)
    }
    func lookForBugs() throws -> ChildProcess.Exit {
      if simulate { return try search(seeds, challenge, swept, console) }
      return challenge.faultFlags.isEmpty ? .code(0) : try run("test", challenge, swept, console)
    }
    guard challenge.measuresFirst else {
      let bugSearch: Attempt = try attempt(lookForBugs)
      return bugSearch.exit == .code(0) ? try attempt { try measure() } : bugSearch
    }
    // The output of a run that meets the limits would hide a later failure.
    var output: String = ""
    defer { if !output.isEmpty { console.report(String(output.dropLast())) } }
    let measurement: Attempt = try attempt { try measure(collect: verbose ? nil : { output = $0 }) }
    guard measurement.exit == .code(0), let stored = measurement.run else { return measurement }
    let row = ChallengeTable.Row(challenge, try ResultsReader.read(stored).map(RunFigures.init))
    guard row.isSolved else { return measurement }
    console.print("The limits are met. The nodes must also survive partitions.")
    let bugSearch: Attempt = try attempt(lookForBugs)
    guard bugSearch.exit == .code(0) else {
      output = ""
      return bugSearch
    }
    RunName.setLatestPage("\(stored)/index.html", in: store)
    return measurement
  }

  private func take(_ challenge: Challenge, _ console: Console) throws -> (ChallengeTable.Row, SlowestValue?)
  {
    let (exit, run): Attempt = try decidingAttempt(challenge, console)
    switch exit {
    case .code(0...2): break
    case .code(let code) where !all || code > 128 && code < ExitCode.badArguments.rawValue:
      if code == ExitCode.notCarriedOut.rawValue {
        console.report(
          "\nChallenge \(challenge.word) is not solved: the run was aborted. The reason is shown above.")
      }
      throw ExitCode(code)
    case .code: break
    case .signal(let signal): throw ExitCode(interruptedBy: signal)
    case .unknown: throw ExitCode.notCarriedOut
    }
    guard let run else { return (.init(challenge, nil), nil) }
    let results: JSONValue? = try ResultsReader.read(run)
    let row = ChallengeTable.Row(challenge, results.map(RunFigures.init))
    // A seed that has failed in a sweep can pass when it is replayed.
    if exit != .code(0), row.figures?.validity == .valid { return (.init(challenge, nil), nil) }
    try FileSystem.makeDirectories("\(store)/challenges")
    try RunName.setLink("\(store)/challenges/\(challenge.name)", to: run)
    return (row, results.flatMap { SlowestValue(ofRun: run, results: $0, limits: challenge.limits) })
  }

  /// Looks for races with drawn timing. A seed whose nodes may only be too slow for it is decided without it.
  private func search(
    _ seeds: ClosedRange<UInt64>, _ challenge: Challenge, _ flags: [String], _ console: Console
  ) throws -> ChildProcess.Exit {
    func simulate(_ further: [String]) throws -> (exit: ChildProcess.Exit, mayOnlyBeSlow: Bool) {
      let (exit, latest): Attempt = try attempt { try run("simulate", challenge, flags + further, console) }
      guard exit == .code(1), let latest else { return (exit, false) }
      return (exit, try ResultsReader.read(latest).map(RunFigures.init)?.mayOnlyBeSlow == true)
    }
    let range = ["--seeds", "\(seeds.lowerBound)..\(seeds.upperBound)", "--until-failure"]
    let sweep = try simulate(Challenge.searchFlags + range + jobFlags)
    guard sweep.mayOnlyBeSlow else { return sweep.exit }
    console.report(
      """

      Requests failed, which the latency that Eddy adds can cause in a correct node.
      Each seed now runs alone. If it fails only in this way, a rerun without the added latency decides.

      """)
    for seed in seeds {
      var result = try simulate(Challenge.searchFlags + ["--seed", "\(seed)"])
      if result.mayOnlyBeSlow { result = try simulate(["--seed", "\(seed)"]) }
      guard result.exit == .code(0) else { return result.exit }
    }
    return .code(0)
  }

  private var latestRun: String? {
    (try? RunName.directory(of: "\(store)/latest", in: store)).flatMap(Paths.real)
  }

  /// Runs a command of a challenge.
  private func run(
    _ command: String, _ challenge: Challenge, _ flags: [String], _ console: Console,
    collect: ((String) -> Void)? = nil
  ) throws -> ChildProcess.Exit {
    func filled(_ text: String) -> String { text.replacing("{workload}", with: challenge.workload) }
    let kept: [String] = environmentFlags + storeFlags + verboseFlags + shrinkFlags
    let words =
      [command] + flags + challenge.restrictions + ["--bin", filled(bin!)]
      + kept
      + (arguments.isEmpty ? [] : ["--"] + arguments.map(filled))
    if verbose { console.report("Challenge \(challenge.word): \(ThisProgram.command(words))") }
    let own: [String] =
      ["challenge", challenge.word, "--bin", bin!] + (simulate ? ["--simulate"] : []) + environmentFlags
      + (arguments.isEmpty ? [] : ["--"] + arguments)
    return try ChildProcess.runThisProgram(words, for: own, collect: collect)
  }
}

/// Prints the table of the challenges' runs: `eddy challenge` for runs in any directory, with an exit code.
struct ChallengesCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "challenges",
    abstract: "Compare stored challenge runs with their limits.",
    discussion: """
      Expects each run under its challenge's name, such as store/challenges/broadcast-3d. 'make \
      maelstrom-all' creates these links. The runs can come from Eddy or from Maelstrom.

        eddy challenges store/challenges

      Exits with code 0 if all challenges were run, are valid and meet their limits, and with code 1 \
      otherwise.
      """, shouldDisplay: false)

  @Argument(help: "The directory that contains the runs.")
  var directory: String = "\(ResultsDirectory.standard)/challenges"

  func run() throws {
    let table = try ChallengeTable(readingRunsIn: directory)
    Console().report(String(table.text.dropLast()))
    if !table.isSolved { throw ExitCode(1) }
  }
}

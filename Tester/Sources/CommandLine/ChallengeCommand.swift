import ArgumentParser
import EddyCheckers
import EddyEngine
import EddyHistory
import EddyRaftLab
import EddyRun
import EddyRunner
import EddyStore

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
      let (row, slowest) = try ChallengeRun(challenge: challenge, command: self, console: console).take()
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
    if !rows.allSatisfy(\.isSolved) { throw ExitCode(.invalid) }
  }

  private func showTable(on console: Console) throws {
    let table = try ChallengeTable(readingRunsIn: "\(store)/challenges")
    console.report(String(table.text.dropLast()))
    let raft = RaftProgress(store: store)
    console.report("\n\(raft.table)\n")
    // Someone who has skipped the first challenges goes on after those that are solved.
    let rows = Array(table.rows.drop { !$0.isSolved }) + table.rows
    let unsolved = [rows.first { !$0.isSolved }?.challenge.word, raft.firstUnsolved?.name].compactMap(\.self)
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
    if !table.isSolved { throw ExitCode(.invalid) }
  }
}

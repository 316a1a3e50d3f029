import ArgumentParser
import EddyEventLoop
import EddyProcess
import EddyRunner
import EddyTiming
import EddyVirtualKernel
import EddyVirtualProcesses

/// The flags of runs of any program in virtual time.
struct ProgramFlags: ParsableArguments {
  @Option(
    name: .customLong("bin"),
    help: ArgumentHelp(
      """
      The program that each node runs, in any language. Without --bin, a workload runs on the built-in \
      nodes. To run different programs on different nodes, name the nodes: '--bin n0,n1=./mine --bin \
      n2=./theirs'.
      """, valueName: "path"))
  var bins: [String] = []

  @Option(
    help: ArgumentHelp(
      """
      Set an environment variable for the program. '--env TOKEN', without a value, copies TOKEN from your \
      environment to the program. Can be repeated. By default, the program gets only PATH, HOME, USER, LANG, \
      TZ and the environment variables of language runtimes, such as PYTHONPATH.
      """, valueName: "name=value"))
  var env: [String] = []

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      "The wall-clock time at the start of the run, as a Unix timestamp. (default: 2026-01-01 00:00 UTC)",
      valueName: "seconds"))
  var date: Int?

  @Flag(
    help: """
      Schedule threads at random, to find race conditions. With --random-schedule, the seed determines which \
      thread runs next, and how many system calls the thread makes before the next switch. Without \
      --random-schedule or --thread-priorities, threads take turns.
      """
  )
  var randomSchedule = false

  @Flag(
    help: """
      Schedule threads by random priorities, to find race conditions. With --thread-priorities, Eddy runs \
      the runnable thread with the highest priority, and occasionally gives the running thread the lowest \
      priority. --thread-priorities finds more kinds of race conditions than --random-schedule does.
      """
  )
  var threadPriorities = false

  @Flag(
    help: """
      Run the seed twice to detect nondeterminism, and show the first line that differs. Use --verify on a \
      flaky test, or when the same seed gives different results. --verify compares the messages that nodes \
      print on standard output, their logs, the events from the Antithesis SDK, and the results of test \
      commands. --verify does not compare the data on sockets.
      """
  )
  var verify = false

  @Option(help: execHelp) var exec: [String] = []

  static let execHelp = ArgumentHelp(
    """
    Run a shell command in a node or service at a virtual time. The command is part of the simulation, so it can use \
    the network, as in --exec '3.2:db:redis-cli info replication'. Its output goes to the console and to the log. The \
    command changes the run from that time on, and its exit code does not affect the verdict. Can be repeated.
    """, valueName: "time:node:command")

  /// The processor that this process and the programs share.
  @Option(help: .hidden) var processor: Int32?

  var settings: ProgramSettings {
    var settings = ProgramSettings()
    settings.environment = env
    settings.date = date
    settings.threadOrder = threadPriorities ? .priorities : randomSchedule ? .random : .fair
    settings.verifies = verify
    settings.processor = processor
    settings.execs = exec.compactMap(Self.scheduledCommand)
    return settings
  }

  /// Nil unless the text has the form `TIME:NODE:COMMAND`.
  private static func scheduledCommand(_ text: String) -> ScheduledCommand? {
    let parts = text.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false).map(String.init)
    guard parts.count == 3, let time = try? RunTime(parts[0]).range.lowerBound, time >= .zero,
      !parts[1].isEmpty,
      !parts[2].allSatisfy(\.isWhitespace)
    else { return nil }
    return ScheduledCommand(at: time - .zero, node: parts[1], command: parts[2])
  }

  /// The given flags that only programs can follow.
  var givenFlags: [String] {
    [
      ("--env", !env.isEmpty), ("--date", date != nil), ("--random-schedule", randomSchedule),
      ("--thread-priorities", threadPriorities), ("--verify", verify), ("--exec", !exec.isEmpty),
    ].filter(\.1).map(\.0)
  }

  func validate() throws {
    if randomSchedule, threadPriorities {
      throw ValidationError("--random-schedule and --thread-priorities cannot be used together")
    }
    if let wrong = exec.first(where: { Self.scheduledCommand($0) == nil }) {
      throw ValidationError(
        "--exec \(wrong): must have the form TIME:NODE:COMMAND with a time of at least 0, as in '1.5:db:ls /data'"
      )
    }
    for entry in env {
      if entry.isEmpty || entry.hasPrefix("=") {
        throw ValidationError("--env \(entry): must have the form NAME or NAME=VALUE")
      }
      if !entry.contains("="), System.environment[entry] == nil {
        throw ValidationError(
          "--env \(entry): this environment variable is not set. Use --env \(entry)=VALUE.")
      }
    }
    if let date, !(0...Self.latestDate).contains(date) {
      throw ValidationError("--date must be from 0 to \(Self.latestDate)")
    }
  }

  /// 2100-01-01: early enough that a wait for a time is not cut.
  private static let latestDate = 4_102_444_800

  /// The words of the command line that repeat these flags.
  var words: [String] {
    var words = bins.flatMap { ["--bin", $0] }
    for entry in env { words += ["--env", entry] }
    for command in exec { words += ["--exec", command] }
    if let date { words += ["--date", "\(date)"] }
    if randomSchedule { words.append("--random-schedule") }
    if threadPriorities { words.append("--thread-priorities") }
    return words
  }
}

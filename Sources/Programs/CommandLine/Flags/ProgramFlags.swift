import ArgumentParser
import EddyEventLoop
import EddyProcess
import EddyRunner
import EddyVirtualKernel

/// The flags of runs of any program in virtual time.
struct ProgramFlags: ParsableArguments {
  @Option(
    name: .customLong("bin"),
    help: ArgumentHelp(
      """
      Run this program as each node, unchanged, in whatever language it is. Default: Eddy's own nodes. Names of nodes may \
      stand before it, and the flag be given again for others: --bin n0,n1=./mine --bin n2=./theirs.
      """, valueName: "path"))
  var bins: [String] = []

  @Option(
    help: ArgumentHelp(
      """
      An environment variable for the program; a name without a value passes this environment's value on. Can be \
      repeated. By default the program gets only PATH, HOME, USER, LANG, TZ and the variables of language runtimes, \
      such as PYTHONPATH.
      """, valueName: "name=value"))
  var env: [String] = []

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      "What the nodes' wall clocks show at the start, in seconds since 1970 (default: 2026-01-01, 00:00 UTC).",
      valueName: "seconds"))
  var date: Int?

  @Flag(
    help: """
      Draw from the seed which thread runs next, and for how many system calls. Finds races between threads. By \
      default threads take turns.
      """
  )
  var randomSchedule = false

  @Flag(
    help: """
      Draw priorities of threads from the seed: a thread runs as long as none of higher priority can, and now and then \
      the one that runs gets the lowest. Finds more kinds of races than --random-schedule.
      """
  )
  var threadPriorities = false

  @Flag(help: "Run everything twice, and show the first line that the nodes print differently.")
  var verify = false

  /// The processor that this process and the programs share.
  @Option(help: .hidden) var processor: Int32?

  var settings: ProgramSettings {
    var settings = ProgramSettings()
    settings.environment = env
    settings.date = date
    settings.threadOrder = threadPriorities ? .priorities : randomSchedule ? .random : .fair
    settings.verifies = verify
    settings.processor = processor
    return settings
  }

  /// The given flags that only programs can follow.
  var givenFlags: [String] {
    [
      ("--env", !env.isEmpty), ("--date", date != nil), ("--random-schedule", randomSchedule),
      ("--thread-priorities", threadPriorities), ("--verify", verify),
    ].filter(\.1).map(\.0)
  }

  func validate() throws {
    if randomSchedule, threadPriorities {
      throw ValidationError("--random-schedule and --thread-priorities are two orders of threads: choose one")
    }
    for entry in env {
      if entry.isEmpty || entry.hasPrefix("=") { throw ValidationError("--env \(entry) names no variable") }
      if !entry.contains("="), System.environment[entry] == nil {
        throw ValidationError(
          "--env \(entry): there is no such variable here; --env \(entry)=VALUE gives it a value")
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
    if let date { words += ["--date", "\(date)"] }
    if randomSchedule { words.append("--random-schedule") }
    if threadPriorities { words.append("--thread-priorities") }
    return words
  }
}

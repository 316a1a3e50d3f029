import ArgumentParser
import EddyEventLoop
import EddyProcess
import EddyRunner
import EddyText
import EddyTiming
import EddyVirtualProcesses

/// The flags of runs of any program in virtual time.
final class ProgramFlags: ParsableArguments {
  @Option(
    name: .customLong("bin"),
    help: ArgumentHelp(
      """
      The program that each node runs, in any language. To mix programs, name the nodes: '--bin n0,n1=./mine \
      --bin n2=./theirs'.
      """, valueName: "path"))
  var bins: [String] = []

  @Option(
    help: ArgumentHelp(
      """
      Set an environment variable for the programs. A name alone copies your value. A command on the host \
      inherits your variables, and --bin only PATH, HOME, USER, TZ and those of runtimes, such as PYTHONPATH. \
      Can be repeated.
      """, valueName: "name=value"))
  var env: [String] = []

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      """
      The wall-clock time at the start of the run, in UTC: 2027-03-01, 2027-03-01T12:30 or a Unix timestamp. \
      (default: 2026-01-01, or now if a program rejects a newer certificate)
      """, valueName: "date"), transform: FlagValue.date)
  var date: Int?

  @Flag(
    help: """
      Run the seed twice to detect nondeterminism, and show the first line that differs. The run is then \
      Unknown. Data on sockets is not compared.
      """
  )
  var verify = false

  @Option(help: execHelp) var exec: [String] = []

  static let execHelp = ArgumentHelp(
    """
    Run a shell command in a node or service at a virtual time, as in '3.2:db:redis-cli info'. This can \
    change the rest of the run. Can be repeated.
    """, valueName: "time:node:command")

  /// The processor that this process and the programs share.
  @Option(help: .hidden) var processor: Int32?

  var settings: ProgramSettings {
    var settings = ProgramSettings()
    settings.environment = env
    settings.date = date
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
      ("--env", !env.isEmpty), ("--date", date != nil), ("--verify", verify), ("--exec", !exec.isEmpty),
    ].filter(\.1).map(\.0)
  }

  /// A warning about a `--date` such as 20270301, which is a Unix timestamp.
  var dateWarning: Diagnostic? {
    guard let date, (2000...2100).contains(date) || (20_000_101...21_000_101).contains(date) else {
      return nil
    }
    return .warning(
      .plan, "--date \(date) is a Unix timestamp in 1970. Write a date with hyphens, as in --date 2027-03-01."
    )
  }

  func validate() throws {
    if let wrong = exec.first(where: { Self.scheduledCommand($0) == nil }) {
      throw ValidationError(
        "--exec \(wrong): must have the form TIME:NODE:COMMAND with a time of at least 0, as in '1.5:db:ls /data'"
      )
    }
    try Self.checkEnvironment(env)
    if let date, !Self.dates.contains(date) {
      throw ValidationError("--date must be from 0 to \(Self.dates.upperBound) (1970-01-01 to 2100-01-01)")
    }
  }

  static func checkEnvironment(_ env: [String]) throws {
    for entry in env {
      if entry.isEmpty || entry.hasPrefix("=") {
        throw ValidationError("--env \(entry): must have the form NAME or NAME=VALUE")
      }
      if !entry.contains("="), System.environment[entry] == nil {
        throw ValidationError(
          "--env \(entry): this environment variable is not set. Use --env \(entry)=VALUE.")
      }
    }
  }

  /// Up to 2100-01-01: early enough that a wait for a time is not cut.
  static let dates: ClosedRange<Int> = 0...4_102_444_800

  /// The words of the command line that repeat these flags.
  var words: [String] {
    var words = bins.flatMap { ["--bin", $0] }
    for entry in env { words += ["--env", entry] }
    for command in exec { words += ["--exec", command] }
    if let date { words += ["--date", "\(date)"] }
    return words
  }
}

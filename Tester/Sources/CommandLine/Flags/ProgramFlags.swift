import ArgumentParser
import EddyEngine
import EddyEventLoop
import EddyProcess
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
      Set an environment variable for all programs and services. A name alone copies your value. Can be repeated. \
      A command on the host inherits your variables, except those of a terminal or CI job. --bin and services \
      without an image inherit only PATH, HOME, USER, TZ and those of runtimes, such as PYTHONPATH.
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

  var options: ProgramOptions {
    var options = ProgramOptions()
    options.bins = bins
    options.env = env
    options.date = date
    options.verify = verify
    options.exec = exec
    options.processor = processor
    return options
  }

  func validate() throws {
    if let wrong = exec.first(where: { ProgramOptions.scheduledCommand($0) == nil }) {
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
}

import ArgumentParser
import EddyEngine

/// Runs a stored simulation again.
struct ReplayCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "replay",
    abstract: "Run a stored simulation again, and check that it is the same run.",
    discussion: """
      The replay uses the project's current files, so you can add logging or try a fix. Eddy reports whether \
      it matches the stored run, and which inputs have changed. The replay is stored as a new run, and its \
      verdict sets the exit code, even for a known failure. A passing replay that diverges with unchanged inputs \
      is Unknown. Replays with --exec, and those of an interrupted run, are not compared.

        eddy replay
        eddy replay ~/Downloads/store/latest --directory ~/src/shop
        eddy replay --exec '3.2:db:redis-cli info replication'
      """)

  @OptionGroup var flags: ReplayFlags

  @Option(help: ProgramFlags.execHelp) var exec: [String] = []
  @Flag(help: LogFlags.verboseHelp) var verbose = false

  func run() throws {
    let console = Console()
    let extra: [String] = exec.map { "--exec=\($0)" } + (verbose ? ["--verbose"] : [])
    let request: TestRequest = try flags.request(for: flags.load(), adding: extra, console)
    try TestEngine.run(request, observer: console).verdict.exitUnlessValid()
  }
}

import ArgumentParser
import EddyEventLoop
import EddyNode
import EddyProcess
import EddyReport
import EddyStore

/// Compares two stored runs.
struct CompareCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "compare",
    abstract: "Shows where two runs part: in words, and side by side on a page.",
    discussion: """
      Compares two runs message by message and entry by entry up to the first difference: for example a failing run \
      and its shrunk one, or a run with and without --drop. compare.html in the store shows both, with the first \
      difference marked. The exit code is 0 if the runs could be compared, whether they are equal or not.

        eddy compare broadcast/20261123T011500.123+0000 latest
      """)

  @Argument(help: "The first run: its directory, its name in the store, or a workload.")
  var first: String

  @Argument(help: "The second run.")
  var second: String

  @Option(
    help: ArgumentHelp(
      "The store that the runs are in, and the page (default: store).", valueName: "directory"),
    transform: FlagValue.path)
  var store = "store"

  @Option(
    name: [.short, .long], help: "The page to write (default: compare.html in the store).",
    transform: FlagValue.path)
  var output: String?

  func run() throws {
    let console = Console()
    let runs = try [first, second].map { name in try run(name, console) }
    let comparison = Comparison(runs[0], runs[1])
    console.report(comparison.difference.words(("A", "B")))
    let path = output ?? "\(store)/compare.html"
    try OutputFormat.page.checkReplaceable(path, flag: "--output")
    do {
      if output == nil { try FileSystem.makeDirectories(store) }
      try FileSystem.replace(path, with: comparison.html)
    } catch {
      throw FileProblem("\(path) could not be written: \(error)")
    }
    console.report("Page: \(path)")
  }

  private func run(_ name: String, _ console: Console) throws -> Comparison.Run {
    let directory = try RunName.directory(of: name, in: store)
    let stored = try StoredRun(directory: directory)
    for warning in stored.warnings { console.print("Warning: \(warning).") }
    for note in stored.recording.notes { console.print("\(directory): \(note)") }
    let results = try ResultsReader.read(directory)
    return Comparison.Run(
      name: directory, recording: stored.recording, options: stored.options, results: results ?? .null)
  }
}

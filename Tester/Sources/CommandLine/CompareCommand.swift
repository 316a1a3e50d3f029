import ArgumentParser
import EddyEngine
import EddyEventLoop
import EddyNode
import EddyProcess
import EddyReport
import EddyStore
import EddyText

/// Compares two stored runs.
struct CompareCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "compare",
    abstract: "Show where two runs diverge.",
    discussion: """
      Compares messages and history entries, and writes an HTML report with the runs side by side. Useful \
      after --shrink or --drop.

        eddy compare broadcast/20261123T011500.123+0000 latest

      Exits with code 0 if the runs could be compared, even if they differ.
      """)

  @Argument(
    help: "The path or name of the first run. A workload's name selects its latest run.")
  var first: String

  @Argument(help: "The second run.")
  var second: String

  @Option(
    help: ArgumentHelp(
      "The results directory. (default: store)", valueName: "directory"),
    transform: FlagValue.path)
  var store: String = ResultsDirectory.standard

  @Option(
    name: [.short, .long],
    help: "The HTML report to write. By default, the report is compare.html in the results directory.",
    transform: FlagValue.path)
  var output: String?

  func run() throws {
    let console = Console()
    let runs = try [first, second].map { name in try run(name, console) }
    let comparison = Comparison(runs[0], runs[1])
    console.report("Run A: \(runs[0].name)\nRun B: \(runs[1].name)")
    console.report(comparison.difference.words(("A", "B")))
    let path = output ?? "\(store)/compare.html"
    try OutputFormat.page.checkReplaceable(path, flag: "--output")
    do {
      if output == nil { try FileSystem.makeDirectories(store) }
      ResultsDirectory.hideFromGit(store)
      try FileSystem.replace(path, with: comparison.html.masked)
    } catch {
      throw FileProblem("cannot write \(path): \(error)")
    }
    console.report("Page: \(path)")
  }

  private func run(_ name: String, _ console: Console) throws -> Comparison.Run {
    let directory = try RunName.directory(of: name, in: store)
    let stored = try StoredRun(directory: directory)
    for warning in stored.warnings { console.print(.warning(.ignoredInput, "\(warning).")) }
    for note in stored.recording.notes { console.print("\(directory): \(note)") }
    let results = try ResultsReader.read(directory)
    return Comparison.Run(
      name: directory, recording: stored.recording, options: stored.options, results: results ?? .null)
  }
}

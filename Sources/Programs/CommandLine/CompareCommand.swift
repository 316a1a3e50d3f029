import ArgumentParser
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
      Compares the messages and history entries of two runs and prints the first difference. 'eddy compare' \
      writes an HTML report that shows the two runs side by side. For example, compare a failing run with \
      the minimized run from --shrink, or compare the same seed with and without a dropped message (--drop).

        eddy compare broadcast/20261123T011500.123+0000 latest

      Exits with code 0 if the runs could be compared, even if they differ.
      """)

  @Argument(
    help: """
      The first run. Specify the run's directory, its name in the results directory, or a workload name for \
      that workload's latest run.
      """)
  var first: String

  @Argument(help: "The second run.")
  var second: String

  @Option(
    help: ArgumentHelp(
      "The results directory. (default: store)", valueName: "directory"),
    transform: FlagValue.path)
  var store = "store"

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
      try FileSystem.replace(path, with: comparison.html)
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

import ArgumentParser
import EddyCheckers
import EddyEngine
import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyReport
import EddyStore
import EddySweeps

struct SummaryCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "summary",
    abstract: "Merge the results of sweeps.",
    discussion: """
      Groups the seeds that failed in the same way, and prints a replay command for each group. The exit \
      code is 0 if all seeds ran and passed, 1 if a seed failed, 2 if a check could not decide or a \
      requested fault never happened, 254 if shards tested different things, and 255 if some \
      seeds were not run.

        eddy simulate -w broadcast --seeds 1..1000 --part 1/4 --findings 1.jsonl
        eddy summary *.jsonl
      """)

  @Argument(help: "The findings files.")
  var files: [String]

  @OptionGroup var reports: ReportFlags

  @Option(
    help: ArgumentHelp("Write the HTML report of the merged sweep.", valueName: "file"),
    transform: FlagValue.path)
  var html: String?

  @OptionGroup var coverage: CoverageFlags

  func run() throws {
    var parts: [SweepFile] = []
    for path in files {
      do throws(SweepFile.Problem) { parts.append(try SweepFile(path: path)) } catch {
        throw FileProblem("\(error)")
      }
    }
    if let html { try OutputFormat.page.checkReplaceable(html, flag: "--html") }
    let console = Console()
    try reports.files.prepare(for: typedArguments, sparing: files + [html].compactMap(\.self), console)
    var (verdicts, tables, isComplete) = ([Validity](), [CheckTable](), true)
    let summaries: [SweepSummary] = SweepSummary.summaries(of: parts)
    for summary in summaries {
      let conclusion = summary.conclusion(requiresSeen: coverage.requireSeen)
      console.report(conclusion.table.title)
      let rest = "the file that --junit writes"
      let details: [[String]] = [
        conclusion.notes(withRoutine: conclusion.verdict != .valid), conclusion.warnings,
        summary.warningsOnFiles, conclusion.table.lines(rest: rest), summary.lines,
      ]
      for line in details.joined() { console.report("  " + line) }
      let report: SweepReport = conclusion.report
      let result: [String] =
        report.failureLines(hasEvidence: true, rest: rest) + report.blindSpots(isVerbose: true)
      for line in result + report.verdictLines { console.report(line) }
      tables.append(conclusion.table)
      verdicts.append(conclusion.verdict)
      isComplete = isComplete && summary.isComplete
    }
    reports.files.write(tables, console)
    if let rejection = summaries.compactMap(\.rejection).first { throw FileProblem(rejection) }
    if let html { try writePage(of: summaries, to: html) }
    try TestVerdict(Validity.merge(verdicts), isComplete: isComplete).exitUnlessValid()
  }

  private func writePage(of summaries: [SweepSummary], to path: String) throws {
    guard summaries.count == 1 else {
      throw FileProblem("--html takes one sweep, but the files belong to \(summaries.count)")
    }
    var report: SweepReport = summaries[0].conclusion(requiresSeen: coverage.requireSeen).report
    report.summary = summaries[0].lines[0]
    do throws(Errno) {
      try FileSystem.makeDirectories(Paths.folder(of: path))
      try FileSystem.open(path, for: .replace).writeMasked(report.html)
    } catch {
      throw FileProblem("cannot write \(path): \(error)")
    }
  }
}

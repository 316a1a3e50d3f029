import ArgumentParser
import EddyCheckers
import EddyHistory
import EddyReport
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

  @OptionGroup var coverage: CoverageFlags

  func run() throws {
    var parts: [SweepFile] = []
    for path in files {
      do throws(SweepFile.Problem) { parts.append(try SweepFile(path: path)) } catch {
        throw FileProblem("\(error)")
      }
    }
    try reports.prepare(sparing: files)
    let console = Console()
    var (verdicts, tables, isComplete) = ([Validity](), [CheckTable](), true)
    let summaries: [SweepSummary] = SweepSummary.summaries(of: parts)
    for summary in summaries {
      let conclusion = summary.conclusion(requiresSeen: coverage.requireSeen)
      console.report(conclusion.table.title)
      let rest = "the file that --junit writes"
      let details: [[String]] = [
        conclusion.notes(withRoutine: conclusion.verdict != .valid), conclusion.warnings,
        summary.warningsOnFiles, conclusion.table.lines(rest: rest),
        summary.lines,
      ]
      for line in details.joined() { console.report("  " + line) }
      for line in conclusion.report.lines(rest: rest) { console.report(line) }
      tables.append(conclusion.table)
      verdicts.append(conclusion.verdict)
      isComplete = isComplete && summary.isComplete
    }
    reports.write(tables, console)
    if let rejection = summaries.compactMap(\.rejection).first { throw FileProblem(rejection) }
    let verdict = Validity.merge(verdicts)
    throw ExitCode(ofSweep: verdict, isComplete: isComplete)
  }
}

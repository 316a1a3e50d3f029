import ArgumentParser
import EddyCheckers
import EddyHistory
import EddyReport
import EddyRunner

struct SummaryCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "summary",
    abstract: "Merge results of many-seed tests.",
    discussion: """
      A findings file holds the results of a test of many seeds, and is written by 'eddy simulate \
      --findings'. The summary groups the seeds that failed in the same way, and prints a command that \
      replays the first seed of each group. The exit code is 0 if all seeds ran and passed, 1 if a seed \
      failed, 2 if a check could not decide or a requested fault never happened, and 255 if some seeds were \
      not run.

        eddy simulate -w broadcast --seeds 1..1000 --part 1/4 --findings 1.jsonl
        eddy summary *.jsonl
      """)

  @Argument(help: "The findings files.")
  var files: [String]

  @OptionGroup var reports: ReportFlags

  @OptionGroup var coverage: CoverageFlags

  func run() throws {
    var sweeps: [(command: String, files: [SweepFile])] = []
    for path in files {
      let file: SweepFile
      do throws(SweepFile.Problem) { file = try SweepFile(path: path) } catch {
        throw FileProblem("\(error)")
      }
      let name = "\(file.title.command) (eddy \(file.title.version))"
      if let index = sweeps.firstIndex(where: {
        $0.command == name && !$0.files.contains(where: file.contradicts)
      }) {
        sweeps[index].files.append(file)
      } else {
        sweeps.append((name, [file]))
      }
    }
    try reports.prepare(sparing: files)
    let console = Console()
    var (verdicts, tables, isComplete) = ([Validity](), [CheckTable](), true)
    for (command, files) in sweeps {
      let summary = SweepSummary(files)
      console.report(command)
      var conclusion = summary.conclusion(requiresSeen: coverage.requireSeen)
      conclusion.table.title = command
      conclusion.table.fallbackFile = files[0].path
      let mismatch = summary.warningsOnFiles
      conclusion.table.warnings += mismatch
      let table =
        conclusion.table.hasChecks ? conclusion.table.lines(rest: "the file that --junit writes") : []
      let lines =
        summary.lines + conclusion.notes + conclusion.warnings + mismatch + table
        + [conclusion.lastLine].compactMap(\.self)
      for line in lines { console.report("  " + line) }
      tables.append(conclusion.table)
      verdicts.append(conclusion.verdict)
      isComplete = isComplete && summary.isComplete
    }
    reports.write(tables, console)
    let verdict = Validity.merge(verdicts)
    throw verdict == .valid && !isComplete ? ExitCode.notCarriedOut : ExitCode(verdict)
  }
}

/// The findings of the parts of one sweep.
struct SweepSummary {
  private let done: SeedRanges
  private let all: SeedRanges
  private let findings: [SweepFinding]
  private let counts: SweepCounts
  private var checks = SweepChecks()
  /// Whether each seed has a plan of its own.
  private let areDrawn: Bool
  /// Warnings if the parts have not tested the same files, or do not record what they have tested.
  let warningsOnFiles: [String]

  init(_ files: [SweepFile]) {
    done = SeedRanges(files.flatMap(\.done.ranges))
    all = SeedRanges(files.flatMap(\.title.seeds.ranges))
    let done = done
    var known: Set<SweepFinding> = []
    findings = files.flatMap(\.findings).sorted { $0.seed < $1.seed }.filter {
      ($0.kind != .ended || !done.contains($0.seed)) && known.insert($0).inserted
    }
    counts = SweepCounts(findings)
    areDrawn = files.contains { file in
      file.title.command.split(separator: " ").contains { $0 == "--swarm" || $0 == "--search" }
    }
    let inputs = files.compactMap(\.title.inputs)
    // The configuration contains paths and environment variables that differ between machines.
    let changed = inputs.flatMap { $0.differences(from: inputs[0]) }.uniqued().filter {
      $0 != Fingerprint.configuration
    }
    let mismatch =
      changed.isEmpty ? [] : ["warning: the parts did not test the same \(changed.enumerated(limit: 4))."]
    warningsOnFiles = mismatch + files.filter { !$0.runs.isEmpty }.compactMap(\.warningOnAge)
    for finding in findings { checks.add(finding) }
    for run in files.flatMap(\.runs) { checks.add(run) }
    for run in files.flatMap(\.evidence) where done.contains(run.seed) { checks.add(run) }
  }

  func conclusion(requiresSeen: Bool) -> SweepConclusion {
    SweepConclusion(
      counts, checks,
      .init(
        seedCount: done.count, isComplete: isComplete, isWhole: true, areDrawn: areDrawn,
        requiresSeen: requiresSeen))
  }

  var isComplete: Bool { missing.isEmpty }

  /// The seeds that were not run.
  private var missing: [ClosedRange<UInt64>] { done.missing(from: all).ranges }

  /// The counts, the seeds that are missing, and the findings, the most frequent first.
  var lines: [String] {
    let total = isComplete ? done.count.grouped : "\(done.count.grouped) of \(all.count.grouped)"
    var lines = ["\(total) seeds, \(counts.summary)"]
    if !missing.isEmpty {
      let named = missing.prefix(8).map { "\($0.lowerBound)..\($0.upperBound)" }.joined(separator: ", ")
      lines.append("not run: \(named)\(missing.count > 8 ? ", …" : "")")
    }
    let groups = Dictionary(grouping: findings.filter { $0.kind != .incomplete }) {
      "\($0.kind.rawValue): \($0.kind == .failing ? $0.text : "")"
    }
    let ordered = groups.sorted { (-$0.value.count, $0.value[0].seed) < (-$1.value.count, $1.value[0].seed) }
    return lines + ordered.map { "\($0.value.count.grouped) × \($0.value[0].line)" }
  }
}

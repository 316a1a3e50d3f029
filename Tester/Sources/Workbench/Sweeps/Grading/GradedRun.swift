import EddyCheckers
import EddyEventLoop
import EddyHistory
import EddyProcess
package import EddyReport
import EddyRun
import EddyStore
import EddyTiming
package import EddyWire

/// A run of a submission that has ended, and what it has stored.
package struct GradedRun {
  /// The entries of a stored run whose size the nodes decide. The HTML report does not need them.
  private static let bulkyEntries = [
    "node-logs", "logs.jsonl", "messages.jsonl", "node-data", "history.jsonl", "results.json", "raft.jsonl",
    "events.jsonl", "disks.jsonl",
  ]
  /// Each of them is kept if this many of its size fit into the bound on disk space.
  private static let entriesPerBound = 20

  package let end: Job.End
  /// The command that replays it.
  package let command: String
  package private(set) var results: JSONValue?
  /// Where it is stored.
  package private(set) var directory: String?
  /// The address of its report, relative to the submission's directory.
  package private(set) var page: String?
  package private(set) var notes: [String] = []

  /// - Parameters:
  ///   - arguments: Those of `eddy`.
  ///   - ended: Not called if the job is canceled.
  package static func job(
    _ arguments: [String], bounds: Job.Bounds, run: @escaping Job.TestRunner,
    ended: @escaping (GradedRun) -> Void
  ) -> Job {
    var receipt: (directory: String, command: String)?
    return Job(
      .test(arguments, run: run), bounds: bounds,
      reported: { message in
        if case .stored(let directory, let command) = message { receipt = (directory, command) }
      },
      ended: { end in
        var run = GradedRun(
          end: end, command: receipt?.command ?? end.finding?.command ?? ThisProgram.command(arguments))
        if let directory = receipt?.directory {
          run.read(directory)
          run.removeEntries(of: directory, largerThan: bounds.disk / entriesPerBound)
        }
        if !end.wasCanceled { ended(run) }
      })
  }

  private mutating func read(_ directory: String) {
    self.directory = directory
    results = try? ResultsReader.read(directory)
    if let rules = results?["workload"]?["unchecked-rules"]?.strings { notes += rules }
    guard FileSystem.info(of: "\(directory)/index.html") != nil else { return }
    page = "./" + directory.split(separator: "/").suffix(2).joined(separator: "/") + "/index.html"
  }

  /// Keeps a submission that floods its output from filling the disk, one run after another.
  private mutating func removeEntries(of directory: String, largerThan limit: Int) {
    let names = Self.bulkyEntries.filter { JobFiles.size(ofTree: "\(directory)/\($0)") > limit }
    guard !names.isEmpty else { return }
    for name in names { try? FileSystem.removeTree("\(directory)/\(name)") }
    notes.append("Too large to keep: \(names.joined(separator: ", ")). Replay the run to get these files.")
  }

  var summary: RunSummary? { results.map { RunSummary($0) } }

  package var problem: String? { Self.problem(of: end, summary) }

  /// What keeps a run from its points, but for limits; nil if nothing does. Its first line stands for it in JUnit's file.
  private static func problem(of run: Job.End, _ summary: RunSummary?) -> String? {
    if let excess = run.excessExplanation {
      guard let finding = run.finding else { return excess }
      return
        """
        \(finding.explanation)\nThere is no HTML report, because a rerun with fewer faults exceeded a \
        resource limit. \(excess)
        """
    }
    let reason: String
    switch (run.exit, summary?.validity) {
    case (.code(0), .valid?): return nil
    case (.code(1), _): reason = summary?.explanation ?? complaint(in: run.lines)
    case (.code(2), _):
      reason =
        "The result is unknown: \(summary?.explanation ?? "the run had too little activity to check.")"
    default: reason = (summary?.failure ?? complaint(in: run.lines)).shortened(to: 2_000)
    }
    return ((summary?.likelyCauses ?? []).map { "Likely cause: \($0)" } + [reason]).joined(separator: "\n")
  }

  /// What a run without results has printed, but for how to repeat it.
  static func complaint(in lines: [String]) -> String {
    let said = lines.filter { !ReplayLabel.begins($0) }
    return said.isEmpty ? "The run printed no output." : said.joined(separator: "\n")
  }
}

extension Job.End {
  /// Why the job of a graded run has no verdict on its submission; nil if it has one.
  package var obstacle: Grade.Obstacle? {
    if isTimedOut, finding == nil { return .timedOut }
    // The flags were checked before the first run, so a usage error concerns the submission's program.
    return excess == nil && (hasFailedAtStart || exit == .code(254)) ? .didNotStart : nil
  }
}

extension Duration {
  /// In seconds, to the millisecond.
  package var gradedSeconds: Double { Double(nanoseconds / 1_000_000) / 1000 }
}

import EddyHistory
import EddyReport
import EddyRunner

/// The findings of the parts of one sweep.
package struct SweepSummary {
  private let done: SeedRanges
  private let all: SeedRanges
  private let first: SweepFile
  private let knownFailures: [String]
  /// Those of the file whose seeds go furthest.
  private let omissions: String?
  private var tally = SweepTally()
  /// Warnings if the parts have not tested the same files, or do not record what they have tested.
  package let warningsOnFiles: [String]

  /// One summary for each sweep that the files belong to.
  package static func summaries(of files: [SweepFile]) -> [SweepSummary] {
    var sweeps: [[SweepFile]] = []
    for file in files {
      let index = sweeps.firstIndex { parts in
        let title = parts[0].title
        return title.command == file.title.command && title.version == file.title.version
          && !parts.contains(where: file.contradicts)
      }
      if let index { sweeps[index].append(file) } else { sweeps.append([file]) }
    }
    return sweeps.map { SweepSummary($0) }
  }

  private init(_ files: [SweepFile]) {
    first = files[0]
    knownFailures = files.flatMap(\.title.knownFailures).uniqued()
    func lastSeed(_ file: SweepFile) -> UInt64 { file.title.seeds.ranges.last?.upperBound ?? 0 }
    omissions = files.max(by: { lastSeed($0) < lastSeed($1) })?.title.omissions
    done = SeedRanges(files.flatMap(\.done.ranges))
    all = SeedRanges(files.flatMap(\.title.seeds.ranges))
    let inputs = files.compactMap(\.title.inputs)
    // The configuration contains paths and environment variables that differ between machines.
    let changed = inputs.flatMap { $0.differences(from: inputs[0]) }.uniqued().filter {
      $0 != Fingerprint.configuration
    }
    let mismatch: [Diagnostic] =
      changed.isEmpty
      ? []
      : [
        Diagnostic.warning(.shardsDiffer, "the parts did not test the same \(changed.enumerated(limit: 4)).")
      ]
    let ages: [Diagnostic] = files.filter { !$0.runs.isEmpty }.compactMap(\.warningOnAge)
    warningsOnFiles = (mismatch + ages).map(\.line)
    for finding in files.flatMap(\.findings).merged(done: done) { tally.add(.finding(finding)) }
    for message in files.flatMap(\.causes) { tally.add(message) }
    for run in files.flatMap(\.runs) { tally.add(.checks(run)) }
    for run in files.flatMap(\.evidence) where done.contains(run.seed) { tally.add(.evidence(run)) }
  }

  package func conclusion(requiresSeen: Bool) -> SweepConclusion {
    var conclusion = SweepConclusion(
      tally,
      .init(
        seedCount: done.count, isComplete: isComplete, isWhole: true, areDrawn: first.title.areDrawn,
        requiresSeen: requiresSeen, knownFailures: knownFailures))
    conclusion.table.title = "\(first.title.command) (eddy \(first.title.version))"
    conclusion.table.arguments = first.title.arguments
    conclusion.table.fallbackFile = first.path
    conclusion.table.warnings += warningsOnFiles
    conclusion.describeOmissions(of: all, after: omissions)
    return conclusion
  }

  package var isComplete: Bool { missing.isEmpty }

  /// The seeds that were not run.
  private var missing: [ClosedRange<UInt64>] { done.missing(from: all).ranges }

  /// The counts, the seeds that are missing, and the first finding of each kind that the result does not describe.
  package var lines: [String] {
    let total = isComplete ? done.count.grouped : "\(done.count.grouped) of \(all.count.grouped)"
    var lines = ["\(total) seeds, \(tally.summary)"]
    if !missing.isEmpty {
      let named = missing.prefix(8).map { "\($0.lowerBound)..\($0.upperBound)" }.joined(separator: ", ")
      lines.append("not run: \(named)\(missing.count > 8 ? ", …" : "")")
    }
    for kind in [SweepFinding.Kind.ended, .undecided, .doubtful] {
      let found: [SweepFinding] = tally.findings.filter { $0.kind == kind }
      if let example = found.first { lines.append("\(found.count.grouped) × \(example.line)") }
    }
    return lines
  }
}

import EddyHistory
import EddyReport
import EddyRunner

/// The findings of the parts of one sweep.
package struct SweepSummary {
  private let done: SeedRanges
  private let all: SeedRanges
  /// Whether every seed has run, or was left out by `--budget`.
  package let isComplete: Bool
  private let first: SweepFile
  private let knownFailures: [String]
  /// Those of the file whose seeds go furthest.
  private let omissions: String?
  private var tally = SweepTally()
  /// Warnings if the parts have not tested the same files, or do not record what they have tested.
  package let warningsOnFiles: [String]
  /// The error if a shard that this sweep lacks has tested something else.
  package private(set) var rejection: String?

  /// One summary for each sweep that the files belong to.
  package static func summaries(of files: [SweepFile]) -> [SweepSummary] {
    var sweeps: [[SweepFile]] = []
    for file in files {
      let index: Int? = sweeps.firstIndex { $0.allSatisfy(file.merges) }
      if let index { sweeps[index].append(file) } else { sweeps.append([file]) }
    }
    return sweeps.map { SweepSummary($0, among: sweeps) }
  }

  private init(_ files: [SweepFile], among sweeps: [[SweepFile]]) {
    let first: SweepFile = files[0]
    self.first = first
    knownFailures = files.flatMap(\.title.knownFailures).uniqued()
    func lastSeed(_ file: SweepFile) -> UInt64 { file.title.seeds.ranges.last?.upperBound ?? 0 }
    omissions = files.max(by: { lastSeed($0) < lastSeed($1) })?.title.omissions
    done = SeedRanges(files.flatMap(\.done.ranges))
    let all = SeedRanges(files.flatMap(\.title.seeds.ranges)).adding(files.flatMap(\.added))
    self.all = all
    let excused: [ClosedRange<UInt64>] = files.filter { $0.budgetEnd != nil }.flatMap {
      $0.title.part.adding($0.added).ranges
    }
    isComplete = SeedRanges(done.ranges + excused).missing(from: all).count == 0
    var mismatch: [Diagnostic] = []
    let absent: SeedRanges = Self.seedsWithoutFile(in: files)
    for sweep in sweeps {
      for other in sweep {
        // In files of earlier versions, the configuration differs between machines.
        let names: [String] = first.title.differences(from: other.title).filter {
          $0 != Fingerprint.configuration
        }
        guard !names.isEmpty else { continue }
        let text = "\(first.path) and \(other.path) differ in \(names.enumerated(limit: 4))."
        let isSameCommand: Bool = !names.contains(SweepIdentity.command)
        if first.title.identity != nil, other.title.seeds == first.title.seeds,
          absent.overlaps(other.title.part),
          isSameCommand || Self.seedsWithoutFile(in: sweep).count > 0
        {
          rejection =
            "cannot merge the shards: \(text)\nRun them again with the same project, images and flags."
        } else if isSameCommand, mismatch.isEmpty,
          sweep[0].path == first.path || !all.overlaps(other.title.part)
        {
          mismatch.append(Diagnostic.warning(.shardsDiffer, text))
        }
      }
    }
    let ages: [Diagnostic] = files.filter { !$0.runs.isEmpty }.compactMap(\.warningOnAge)
    warningsOnFiles = (mismatch + ages).map(\.line)
    for finding in files.flatMap(\.findings).merged(done: done) { tally.add(.finding(finding)) }
    for message in files.flatMap(\.causes) { tally.add(message) }
    for message in files.compactMap(\.budgetEnd) where !missing.isEmpty { tally.add(message) }
    for run in files.flatMap(\.runs) { tally.add(.checks(run)) }
    for run in files.flatMap(\.evidence) where done.contains(run.seed) { tally.add(.evidence(run)) }
  }

  private static func seedsWithoutFile(in files: [SweepFile]) -> SeedRanges {
    SeedRanges(files.flatMap(\.title.part.ranges)).missing(from: files[0].title.seeds)
  }

  package func conclusion(requiresSeen: Bool) -> SweepConclusion {
    var conclusion = SweepConclusion(
      tally,
      .init(
        seedCount: done.count, isComplete: isComplete, isWhole: true, areDrawn: first.title.areDrawn,
        requiresSeen: requiresSeen, knownFailures: knownFailures, sites: first.title.sites))
    conclusion.table.title = "\(first.title.command) (eddy \(first.title.version))"
    conclusion.table.arguments = first.title.arguments
    conclusion.table.fallbackFile = first.path
    conclusion.table.warnings += warningsOnFiles
    conclusion.faultNames = first.title.faultNames
    conclusion.describeOmissions(of: all, after: omissions)
    return conclusion
  }

  /// The seeds that were not run.
  private var missing: [ClosedRange<UInt64>] { done.missing(from: all).ranges }

  /// The counts, the seeds that are missing, and the first finding of each kind that the result does not describe.
  package var lines: [String] {
    let part = missing.isEmpty ? "" : "\(done.count.grouped) of "
    var lines = ["\(part)\((missing.isEmpty ? done : all).count.counted("seed")), \(tally.summary)"]
    if !missing.isEmpty {
      let named = missing.prefix(8).map { "\($0.lowerBound)..\($0.upperBound)" }.joined(separator: ", ")
      lines.append("not run: \(named)\(missing.count > 8 ? ", …" : "")")
    }
    for kind in [SweepFinding.Kind.ended, .undecided, .doubtful] {
      let found: [SweepFinding] = tally.findings.filter { $0.kind == kind && $0.suspicion == nil }
      if let example = found.first { lines.append("\(found.count.grouped) × \(example.line)") }
    }
    return digests.isEmpty ? lines : lines + ["digests: \(digests.joined(separator: ", "))"]
  }

  /// Those of up to ten failing seeds, beginning with the seeds that the result says how to replay.
  private var digests: [String] {
    let found: [SweepFinding] = tally.findings.filter { $0.digest != nil }
    let firsts: [UInt64] = FailureGroup.merging(found.flatMap(\.failures)).map { $0.seeds[0] }
    let seeds: [UInt64] = Array((firsts + found.map(\.seed)).uniqued().prefix(10))
    return found.filter { seeds.contains($0.seed) }.map { "\($0.digest ?? "") (seed \($0.seed))" }
  }
}

import EddyHistory
import EddyReport
import EddyVerdicts

/// Adds up the messages of a sweep, from jobs or from findings files. The order of the seeds does not affect the verdict.
struct SweepTally {
  /// In the order in which they were added.
  private(set) var findings: [SweepFinding] = []
  private(set) var evidence = EvidenceSum()
  /// What no seed has varied; nil before the first seed.
  private(set) var neverVaried: [String]?
  /// Why no seed can run on this machine; nil if seeds can run.
  private(set) var abortReason: String?
  private var counts: [SweepFinding.Kind: Int] = [:]
  /// By seed, and then by the name of the failure.
  private var causes: [UInt64: [String: String]] = [:]
  private var checks = CheckTable()
  private var seedsWithChecks: Set<UInt64> = []
  private var seedsWithEvidence: Set<UInt64> = []

  /// The checks and the evidence of a seed count once, however often it was run.
  mutating func add(_ message: JobMessage) {
    switch message {
    case .finding(let finding):
      findings.append(finding)
      counts[finding.kind, default: 0] += 1
    case .checks(let run):
      guard seedsWithChecks.insert(run.seed).inserted else { return }
      checks.add(run.checks, seed: run.seed, command: run.command)
    case .evidence(let run):
      guard seedsWithEvidence.insert(run.seed).inserted else { return }
      evidence.add(run.evidence, notes: run.notes, seed: run.seed)
      neverVaried = (neverVaried ?? run.notVaried).filter { run.notVaried.contains($0) }
    case .explained(let seed, let failure, let cause): causes[seed, default: [:]][failure] = cause
    case .aborted(let reason): abortReason = abortReason ?? reason
    case .ran, .done, .stage, .stored, .created: break
    }
  }

  /// The seed to look at first: a failing one if there is any. Nil if there is nothing to look at.
  var firstSeed: UInt64? {
    func first(_ kind: SweepFinding.Kind) -> UInt64? { findings.filter { $0.kind == kind }.map(\.seed).min() }
    return first(.failing) ?? first(.undecided) ?? first(.incomplete)
  }

  /// The seeds of each failure, sorted by its name. Known failures come last.
  var failures: [FailureGroup] {
    let sorted = findings.sorted { $0.seed < $1.seed }
    var groups: [FailureGroup] = []
    for isKnown in [false, true] {
      var indices: [String: Int] = [:]
      for finding in sorted {
        for name in isKnown ? finding.known : finding.unexpected {
          if let index = indices[name] {
            groups[index].seeds.append(finding.seed)
            continue
          }
          var group = FailureGroup(name: name, isKnown: isKnown, seed: finding.seed, command: finding.command)
          group.cause = causes[finding.seed]?[name]
          indices[name] = groups.count
          groups.append(group)
        }
      }
    }
    return groups.sorted { $0.isKnown == $1.isKnown ? $0.name < $1.name : $1.isKnown }
  }

  var isReproducible: Bool { counts[.doubtful] == nil }
  var failing: Int { counts[.failing, default: 0] + counts[.ended, default: 0] }
  private var undecided: Int { counts[.undecided, default: 0] + counts[.incomplete, default: 0] }

  /// That of the worst seed, with two exceptions that count only if no seed is valid: seeds whose gaps others can fill, and
  /// random plans that are too small to check anything.
  func verdict(on seeds: Int, areDrawn: Bool) -> Validity {
    guard failing == 0 else { return .invalid }
    let isUnknown = undecided > 0 && undecided >= seeds || !areDrawn && counts[.undecided, default: 0] > 0
    return isUnknown ? .unknown : .valid
  }

  /// The gap of a sweep in which some seeds are valid, but most tested too little.
  func shortage(among seeds: Int) -> String? {
    let first: SweepFinding? = findings.filter(\.kind.isUnknown).min { $0.seed < $1.seed }
    guard let first, undecided * 2 > seeds, undecided < seeds else { return nil }
    return
      "\(undecided.grouped) of \(seeds.grouped) seeds tested too little. In seed \(first.seed), \(first.text)"
  }

  /// Such as `2 failing, 3 unknown, 1 not reproducible`.
  var summary: String {
    let others: [(Int, String)] = [
      (counts[.known, default: 0], "with known failures"), (undecided, "unknown"),
      (counts[.doubtful, default: 0], "not reproducible"),
    ]
    return (["\(failing.grouped) failing"] + others.filter { $0.0 > 0 }.map { "\($0.0.grouped) \($0.1)" })
      .joined(separator: ", ")
  }

  /// Runs without assertions, commands and services report only their findings, which go into the checker's row.
  ///
  /// - Parameters:
  ///   - count: The number of seeds that were run.
  ///   - isComplete: Whether these are all that were asked for.
  func table(of count: Int, verdict: Validity, isComplete: Bool) -> CheckTable {
    var table = checks
    table.failures = failures
    var seeds = seedsWithChecks
    let findings = findings.filter { $0.kind != .doubtful }.sorted {
      ($0.seed, $0.kind.rawValue) < ($1.seed, $1.kind.rawValue)
    }
    for finding in findings where seeds.insert(finding.seed).inserted {
      var judge = CheckTally(judging: finding.kind.isUnknown ? .unknown : .invalid, because: finding.text)
      judge.isKnown = finding.kind == .known
      table.add([judge], seed: finding.seed, command: finding.command)
    }
    if count > seeds.count || seeds.isEmpty {
      let judge = CheckTally(judging: count > 0 ? .valid : .unknown, because: "")
      table.add([judge], seed: .max, command: "", times: count - seeds.count)
    }
    if verdict == .unknown { table.doubt = findings.first(where: \.kind.isUnknown)?.line }
    if verdict == .valid, !isComplete { table.doubt = "Not every seed was run." }
    return table
  }
}

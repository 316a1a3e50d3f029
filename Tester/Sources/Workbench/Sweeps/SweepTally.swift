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
  /// The number of seeds in which each kind of fault took effect; nil if a seed has not recorded that.
  private(set) var faults: [String: Int]? = [:]
  /// Why no seed can run on this machine; nil if seeds can run.
  private(set) var abortReason: String?
  /// Whether `--budget` has ended the sweep or a shard, and why that leaves the verdict unknown.
  private(set) var isOutOfTime: Bool = false
  private(set) var budgetGap: String?
  /// The failures of all seeds so far.
  private(set) var signatures: Set<FailureSignature> = []
  private var kindsBySeed: [UInt64: [SweepFinding.Kind]] = [:]
  private var counts: [SweepFinding.Kind: Int] = [:]
  /// By seed, and then by failure.
  private var causes: [UInt64: [FailureSignature: String]] = [:]
  private(set) var suite: SuiteTable = SuiteTable()
  private var checks = CheckTable()
  private var seedsWithChecks: Set<UInt64> = []
  private var seedsWithEvidence: Set<UInt64> = []

  /// The checks and the evidence of a seed count once, however often it was run.
  mutating func add(_ message: JobMessage) {
    switch message {
    case .finding(let finding):
      findings.append(finding)
      counts[finding.kind, default: 0] += 1
      kindsBySeed[finding.seed, default: []].append(finding.kind)
      signatures.formUnion((finding.signatures ?? []) + (finding.knownSignatures ?? []))
    case .checks(let run):
      guard seedsWithChecks.insert(run.seed).inserted else { return }
      checks.add(run.checks, seed: run.seed, command: run.command)
    case .evidence(let run):
      guard seedsWithEvidence.insert(run.seed).inserted else { return }
      evidence.add(run.evidence, notes: run.notes, seed: run.seed)
      neverVaried = (neverVaried ?? run.notVaried).filter { run.notVaried.contains($0) }
      suite.seeds[run.seed] = run.suite
      if run.faults == nil { faults = nil }
      for fault in run.faults ?? [] { faults?[fault, default: 0] += 1 }
    case .explained(let seed, let failure, let cause):
      // A finding without signatures has only the name.
      for key in [failure, FailureSignature(name: failure.name)] { causes[seed, default: [:]][key] = cause }
    case .aborted(let reason): abortReason = abortReason ?? reason
    case .outOfTime(let gap): (isOutOfTime, budgetGap) = (true, budgetGap ?? gap)
    case .ran, .next, .done, .stage, .stored, .kept: break
    }
  }

  /// The seed to look at first: a failing one if there is any. Nil if there is nothing to look at.
  var firstFinding: SweepFinding? {
    func earliest(_ kind: SweepFinding.Kind) -> SweepFinding? {
      findings.filter { $0.kind == kind }.min { (rank(of: $0), $0.seed) < (rank(of: $1), $1.seed) }
    }
    return earliest(.failing) ?? earliest(.undecided) ?? earliest(.incomplete)
  }

  /// The loss of a value that was only read must not hide a worse failure.
  private func rank(of finding: SweepFinding) -> Int {
    let failures: [FailureGroup] = finding.failures.filter { !$0.isKnown }
    return !failures.isEmpty && failures.allSatisfy(\.signature.isUnacknowledgedLoss) ? 1 : 0
  }

  private var failures: [FailureGroup] {
    var groups: [FailureGroup] = FailureGroup.merging(findings.flatMap(\.failures))
    for (index, group) in groups.enumerated() {
      groups[index].cause = causes[group.seeds[0]]?[group.signature]
    }
    return groups
  }

  /// The unclear results of `--suite`, by name.
  var suspicions: [FailureGroup] {
    FailureGroup.merging(
      findings.compactMap { (finding: SweepFinding) -> FailureGroup? in
        guard let name = finding.suspicion else { return nil }
        let command: String = finding.shortCommand ?? finding.command
        var group = FailureGroup(
          FailureSignature(name: name), isKnown: false, seed: finding.seed, command: command)
        group.evidence = finding.text
        return group
      })
  }

  func outcome(of seed: UInt64) -> SiteTable.Outcome {
    let kinds: [SweepFinding.Kind] = kindsBySeed[seed] ?? []
    if kinds.contains(.failing) || kinds.contains(.ended) { return .failed }
    if kinds.contains(where: \.isUnknown) { return .unknown }
    return kinds.contains(.known) ? .known : seedsWithEvidence.contains(seed) ? .passed : .notTried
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

  /// The gap of a sweep in which the check of a crash state has not decided. No other seed can make up for that.
  func gap(among sites: [SiteTrial]) -> String? {
    let seeds: Set<UInt64> = Set(sites.filter(\.isState).map(\.seed))
    let open: [SweepFinding] = findings.filter { $0.kind.isUnknown && seeds.contains($0.seed) }
    guard let first = open.min(by: { $0.seed < $1.seed }) else { return nil }
    return "\(open.count.counted("crash state")) got no verdict. In seed \(first.seed), \(first.text)"
  }

  /// The gap of a sweep in which a known failure has ended every run of a driver.
  func gapOfDrivers(known entries: [String]) -> String? {
    let drivers: [CheckTable.Row] = checks.rows.filter { (row: CheckTable.Row) -> Bool in
      row.tally.kind == .command && CommandRun.namesDriver(row.tally.name)
    }
    let broad: [FailureGroup] = failures.filter { $0.isKnown && $0.signature.mayHideOthers(among: entries) }
    let excused: [String] = drivers.compactMap(\.tally.failureName).filter { (name: String) -> Bool in
      broad.contains { $0.names.contains(name) }
    }
    guard !excused.isEmpty, !drivers.contains(where: \.hasEverPassed) else { return nil }
    return "\(excused.enumerated(limit: 3)) passed in no seed, \(HiddenChecks.adviceOnBroadEntries)"
  }

  /// Whether a seed has a failure that an entry of the known failures describes.
  func hasFailure(matching entry: String) -> Bool {
    findings.contains { finding in finding.failures.contains { $0.signature.matches(known: entry) } }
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
      table.add([judge], seed: finding.seed, command: finding.shortCommand ?? finding.command)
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

import EddyCheckers
import EddyHistory
import EddyReport
import EddyWire

/// How the assertions, commands and services have fared in the run of a seed: a line of a batch, and of `--findings`.
struct SeedChecks {
  var seed: UInt64
  /// The seed from which the run's plan was drawn; see ``SweepGuide``.
  var planSeed: UInt64
  /// The command that repeats the run.
  var command: String
  var checks: [CheckTally]

  var json: String {
    var writer = JSONWriter()
    writer.object {
      $0.field("seed") { $0.encoded("\(seed)") }
      if planSeed != seed { $0.field("plan") { $0.encoded("\(planSeed)") } }
      $0.field("command", command)
      $0.field("checks") { $0.value(JSONValue.array(checks.map(\.briefJSON))) }
    }
    return String(decoding: writer.bytes, as: UTF8.self)
  }
}

extension SeedChecks {
  /// Reads what ``json`` has written; nil for anything else.
  init?(_ fields: JSONFields) {
    guard let seed = fields.number("seed"), case .array(let rows)? = fields.value("checks") else {
      return nil
    }
    self.init(
      seed: seed, planSeed: fields.number("plan") ?? seed, command: fields.text("command") ?? "",
      checks: rows.compactMap(CheckTally.init))
  }
}

extension CheckTally {
  /// Without the details, which the text of the failure has in part.
  fileprivate var briefJSON: JSONValue {
    var brief = self
    brief.details = nil
    return brief.json
  }
}

/// Makes the table of a sweep. A seed counts once, however often it was run.
///
/// Runs without assertions, commands and services report only their findings, which are then the judge's.
struct SweepChecks {
  private var table = CheckTable()
  private var seeds: Set<UInt64> = []
  private var findings: [SweepFinding] = []
  private(set) var evidence = EvidenceSum()
  private var seedsWithEvidence: Set<UInt64> = []

  mutating func add(_ run: SeedEvidence) {
    if seedsWithEvidence.insert(run.seed).inserted {
      evidence.add(run.evidence, notes: run.notes, seed: run.seed)
    }
  }

  mutating func add(_ run: SeedChecks) {
    if seeds.insert(run.seed).inserted { table.add(run.checks, seed: run.seed, command: run.command) }
  }

  mutating func add(_ finding: SweepFinding) { if finding.kind != .doubtful { findings.append(finding) } }

  /// - Parameters:
  ///   - count: The number of seeds that were run.
  ///   - isComplete: Whether these are all that were asked for.
  func table(of count: Int, verdict: Validity, isComplete: Bool) -> CheckTable {
    var (table, seeds) = (table, seeds)
    let findings = findings.sorted { ($0.seed, $0.kind.rawValue) < ($1.seed, $1.kind.rawValue) }
    for finding in findings where seeds.insert(finding.seed).inserted {
      let judge = CheckTally(judging: finding.kind.isUnknown ? .unknown : .invalid, because: finding.text)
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

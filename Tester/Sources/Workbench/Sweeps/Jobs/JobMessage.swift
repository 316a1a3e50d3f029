import EddyHistory
import EddySimulatedRuns
package import EddyVerdicts
import EddyWire

/// A line of JSON that a job sends to its parent, or that a findings file has after its title.
package enum JobMessage {
  case finding(SweepFinding)
  case checks(SeedChecks)
  case evidence(SeedEvidence)
  /// The sweep has found the cause of a failure in a seed.
  case explained(seed: UInt64, failure: FailureSignature, cause: String)
  /// A seed has shown that the sweep should try these too.
  case next([UInt64], areUrgent: Bool)
  /// The job has run this seed, and sent all of its messages.
  case ran(UInt64)
  /// The findings file has all messages of these seeds.
  case done(ClosedRange<UInt64>)
  /// `--budget` has ended the sweep. With a gap, the seeds that ran are not enough to pass.
  case outOfTime(gap: String?)
  /// No seed can run on this machine.
  case aborted(reason: String)
  case stage(RunStage)
  case kept(KeptRun)
  /// The last message of a job with a single run: where its files are, and the command that replays it.
  case stored(directory: String, command: String)

  /// The fields that identify the cases. Each line has exactly one of them.
  private enum Tag: String, CaseIterable {
    case done, kind, checks, evidence, explained, ran, aborted, stage, directory, budget, kept, next
  }

  package var json: String {
    var writer = JSONWriter()
    writer.object { writeFields(into: &$0) }
    return String(decoding: writer.bytes, as: UTF8.self)
  }

  private func writeFields(into writer: inout JSONWriter) {
    switch self {
    case .finding(let finding):
      writer.field("seed") { $0.encoded("\(finding.seed)") }
      writer.field("kind", finding.kind.rawValue)
      writer.field("text", finding.text)
      if !finding.command.isEmpty { writer.field("command", finding.command) }
      if case .anomalies(let names)? = finding.symptom { writer.field("anomalies", names.sorted()) }
      if case .failure(let kind)? = finding.symptom { writer.field("failure", kind) }
      if let cause = finding.cause { writer.field("cause", cause) }
      if let suspicion = finding.suspicion { writer.field("suspicion", suspicion) }
      if !finding.known.isEmpty { writer.field("known", finding.known) }
      if !finding.further.isEmpty { writer.field("further", finding.further) }
      writer.signatures("signatures", finding.signatures)
      writer.signatures("known-signatures", finding.knownSignatures)
      if let command = finding.shortCommand { writer.field("short-command", command) }
      if !finding.evidence.isEmpty {
        let failures: [JSONValue] = finding.evidence.map { (one: FailureEvidence) -> JSONValue in
          let numbers: [Int] = one.signatures.compactMap { finding.signatures?.firstIndex(of: $0) }
          return ["signatures": .array(numbers.map { JSONValue($0) }), "text": .string(one.text)]
        }
        writer.field("failures") { $0.value(JSONValue.array(failures)) }
      }
      if let digest = finding.digest { writer.field("digest", digest) }
    case .explained(let seed, let failure, let cause):
      writer.field("seed") { $0.encoded("\(seed)") }
      writer.field("explained", failure.name)
      writer.field("signature") { $0.value(failure.json) }
      writer.field("text", cause)
    case .checks(let run):
      writer.field("seed") { $0.encoded("\(run.seed)") }
      if run.planSeed != run.seed { writer.field("plan") { $0.encoded("\(run.planSeed)") } }
      writer.field("command", run.command)
      writer.field("checks") { $0.value(JSONValue.array(run.checks.map(\.briefJSON))) }
    case .evidence(let run):
      writer.field("seed") { $0.encoded("\(run.seed)") }
      writer.field("evidence") { $0.value(JSONValue.object(run.evidence.json)) }
      writer.keys("codes", of: run.evidence.warnings)
      if !run.notes.isEmpty { writer.field("notes", run.notes.map(\.text)) }
      writer.keys("note-codes", of: run.notes)
      if !run.notVaried.isEmpty { writer.field("not-varied", run.notVaried) }
      if let faults = run.faults { writer.field("faults", faults) }
      if let suite = run.suite { writer.field("suite", suite.kind.rawValue) }
      if let excuse = run.suite?.excuse, !excuse.isEmpty { writer.field("excuse", excuse) }
    case .ran(let seed): writer.field("ran") { $0.encoded("\(seed)") }
    case .next(let seeds, let areUrgent):
      writer.field("next") { $0.encoded("[\(seeds.map { "\($0)" }.joined(separator: ","))]") }
      writer.field("urgent", areUrgent)
    case .done(let seeds): writer.field("done") { $0.encoded("[\(seeds.lowerBound),\(seeds.upperBound)]") }
    case .outOfTime(let gap):
      writer.field("budget", "spent")
      if let gap { writer.field("text", gap) }
    case .aborted(let reason): writer.field("aborted", reason)
    case .stage(.nodesStarted): writer.field("stage", "started")
    case .stage(.nodesEnded): writer.field("stage", "ended")
    case .stage(.notStarted): writer.field("stage", "not-started")
    case .stage(.busy(let node)):
      writer.field("stage", "busy")
      writer.field("node", node.name)
      if let message = node.lastMessage { writer.field("message", message) }
    case .stage(.slow(let progress)):
      writer.field("stage", "slow")
      writer.field("text", progress)
    case .stage(.repeating(let finding)):
      writer.field("stage", "repeating")
      writer.field("explanation", finding.explanation)
      writer.field("command", finding.command)
    case .kept(let run):
      writer.field("seed") { $0.encoded("\(run.seed)") }
      writer.field("kept", run.directory)
      writer.field("lines", run.lines)
      writer.field("signatures") { $0.value(JSONValue.array(run.failures.map(\.json))) }
    case .stored(let directory, let command):
      writer.field("directory", directory)
      writer.field("command", command)
    }
  }

  /// Reads what ``json`` has written; nil for anything else.
  init?(_ fields: JSONFields) {
    guard let tag = Tag.allCases.first(where: { fields.has($0.rawValue) }) else { return nil }
    let command = fields.text("command") ?? ""
    switch tag {
    case .kind:
      guard let seed = fields.number("seed"), let text = fields.text("text"), let name = fields.text("kind"),
        let kind = SweepFinding.Kind(rawValue: name)
      else { return nil }
      var finding = SweepFinding(seed: seed, kind: kind, text: text, command: command)
      if let names = fields.value("anomalies")?.strings { finding.symptom = .anomalies(Set(names)) }
      if let failure = fields.text("failure") { finding.symptom = .failure(kind: failure) }
      finding.cause = fields.text("cause")
      finding.suspicion = fields.text("suspicion")
      finding.known = fields.value("known")?.strings ?? []
      finding.further = fields.value("further")?.strings ?? []
      finding.signatures = fields.signatures("signatures")
      finding.knownSignatures = fields.signatures("known-signatures")
      finding.shortCommand = fields.text("short-command")
      finding.digest = fields.text("digest")
      let signatures: [FailureSignature] = finding.signatures ?? []
      finding.evidence = (fields.value("failures")?.elements ?? []).map {
        (one: JSONValue) -> FailureEvidence in
        let numbers: [Int] = one["signatures"]?.elements.compactMap(\.integer) ?? []
        return FailureEvidence(
          of: numbers.filter(signatures.indices.contains).map { signatures[$0] },
          text: one["text"]?.text ?? "")
      }
      self = .finding(finding)
    case .explained:
      guard let seed = fields.number("seed"), let name = fields.text("explained"),
        let cause = fields.text("text")
      else { return nil }
      let signature: FailureSignature? = fields.value("signature").flatMap { FailureSignature(json: $0) }
      self = .explained(seed: seed, failure: signature ?? FailureSignature(name: name), cause: cause)
    case .checks:
      guard let seed = fields.number("seed"), case .array(let rows)? = fields.value("checks") else {
        return nil
      }
      let checks: [CheckTally] = rows.compactMap(CheckTally.init)
      self = .checks(
        SeedChecks(seed: seed, planSeed: fields.number("plan") ?? seed, command: command, checks: checks))
    case .evidence:
      guard let seed = fields.number("seed"), var evidence = fields.value("evidence").flatMap(Evidence.init)
      else { return nil }
      let texts: [String] = fields.value("notes")?.strings ?? []
      var notes = texts.map { Diagnostic.note(.stored, $0, about: "", $0.withoutQuantities, "note") }
      notes.readKeys(fields.value("note-codes"))
      evidence.warnings.readKeys(fields.value("codes"))
      let notVaried: [String] = fields.value("not-varied")?.strings ?? []
      let suite: SuiteCoverage? = SuiteCoverage.Kind(rawValue: fields.text("suite") ?? "").map {
        SuiteCoverage($0, excuse: fields.text("excuse") ?? "")
      }
      self = .evidence(
        SeedEvidence(
          seed: seed, evidence: evidence, notes: notes, notVaried: notVaried,
          faults: fields.value("faults")?.strings, suite: suite)
      )
    case .ran:
      guard let seed = fields.number("ran") else { return nil }
      self = .ran(seed)
    case .done:
      guard let seeds = fields.range("done") else { return nil }
      self = .done(seeds)
    case .next:
      let seeds: [UInt64] = (fields.value("next")?.elements ?? []).compactMap {
        $0.integer.flatMap(UInt64.init(exactly:))
      }
      self = .next(seeds, areUrgent: fields.value("urgent") == true)
    case .budget: self = .outOfTime(gap: fields.text("text"))
    case .aborted:
      guard let reason = fields.text("aborted") else { return nil }
      self = .aborted(reason: reason)
    case .stage:
      switch fields.text("stage") {
      case "started": self = .stage(.nodesStarted)
      case "ended": self = .stage(.nodesEnded)
      case "not-started": self = .stage(.notStarted)
      case "busy":
        guard let name = fields.text("node") else { return nil }
        self = .stage(.busy(RunStage.BusyNode(name: name, lastMessage: fields.text("message"))))
      case "slow":
        guard let progress = fields.text("text") else { return nil }
        self = .stage(.slow(progress: progress))
      case "repeating":
        guard let explanation = fields.text("explanation") else { return nil }
        self = .stage(.repeating(RunStage.Finding(explanation: explanation, command: command)))
      default: return nil
      }
    case .directory:
      guard let directory = fields.text("directory") else { return nil }
      self = .stored(directory: directory, command: command)
    case .kept:
      guard let seed = fields.number("seed"), let directory = fields.text("kept") else { return nil }
      self = .kept(
        KeptRun(
          seed: seed, directory: directory, lines: fields.value("lines")?.strings ?? [],
          failures: fields.signatures("signatures") ?? []))
    }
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

extension JSONFields {
  fileprivate func signatures(_ name: String) -> [FailureSignature]? {
    guard case .array(let stored)? = value(name) else { return nil }
    return stored.compactMap { FailureSignature(json: $0) }
  }
}

extension JSONWriter {
  fileprivate mutating func signatures(_ name: StaticString, _ signatures: [FailureSignature]?) {
    guard let signatures, !signatures.isEmpty else { return }
    field(name) { $0.value(JSONValue.array(signatures.map(\.json))) }
  }

  fileprivate mutating func keys(_ name: StaticString, of diagnostics: [Diagnostic]) {
    let words: [JSONValue] = diagnostics.map { JSONValue(strings: $0.key.words) }
    if !words.isEmpty { field(name) { $0.value(JSONValue.array(words)) } }
  }
}

extension [Diagnostic] {
  fileprivate mutating func readKeys(_ stored: JSONValue?) {
    let keys: [JSONValue] = stored?.elements ?? []
    for (index, json) in zip(indices, keys) {
      if let key = Diagnostic.Key(words: json.strings ?? []) { self[index].key = key }
    }
  }
}

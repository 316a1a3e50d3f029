import EddyHistory
import EddyTiming
import EddyWire

/// Checks what programs have asserted, and how commands and services have ended.
///
/// Each assertion, command and service that has failed is an anomaly with a name of its own. What was never seen fails no
/// single run.
struct RecordChecker {
  private struct Entry {
    var tally: CheckTally
    /// The anomaly's name, and its explanation if there are several failures, but for their number.
    var name = ""
    var diagnosis = ""
    var category = AnomalyCategory.other
    var examples: [Anomaly.Example] = []
    var seenSignatures: Set<FailureSignature> = []
    var furtherSignatures: [FailureSignature] = []
    /// The time of the first failure, in nanoseconds.
    var time = 0
  }

  /// The maximum number of examples of an anomaly with several distinct failures.
  private static let distinctExampleLimit = 8

  private let record: TestRecord
  private let nodes: [String]
  private var entries: [Entry] = []
  private var indices: [CheckTally.Key: Int] = [:]

  /// - Parameter hasServices: Whether each node is a service, which must not fail.
  init(_ record: TestRecord, nodes: [String], hasServices: Bool) {
    (self.record, self.nodes) = (record, nodes)
    for (number, observation) in record.observations.enumerated() {
      switch observation.kind {
      case .assertion(let assertion): add(assertion, observation, number)
      case .event(ObservationLines.guidance, let value): if let guidance = Guidance(value) { add(guidance) }
      case .event: break
      }
    }
    for command in record.hasPasses ? [] : record.knownCommands {
      _ = index(of: CheckTally(.command, id: command.title(among: nodes)))
    }
    let hasFinding: Bool = record.commands.contains { $0.finding != nil || $0.suspicion != nil }
    for (number, run) in record.commands.enumerated() {
      if let finding = run.finding {
        add(finding, ofPass: number)
      } else if run.pass == nil || (!hasFinding && run.ending == .exited(code: 0)) {
        add(run, to: CheckTally(.command, id: run.title(among: nodes)), .command(number))
      }
    }
    for node in hasServices ? nodes : [] { _ = index(of: CheckTally(.service, id: node)) }
    for (number, run) in record.endedServices.enumerated() {
      add(run, to: CheckTally(.service, id: run.service(among: nodes)), .endedService(number))
    }
  }

  var checks: [CheckTally] { entries.map(\.tally).sorted { $0.precedes($1) } }

  /// Nil if there is nothing to say. The verdict is unknown if a line that was meant to be judged cannot be read.
  var result: CheckResult? {
    let remarks = record.remarks(nodes: nodes)
    guard !entries.isEmpty || !remarks.isEmpty else { return nil }
    let anomalies = entries.filter { !$0.examples.isEmpty }.sorted { $0.time < $1.time }.map {
      (entry: Entry) -> Anomaly in
      let (count, all) = (entry.tally.failures, entry.tally.count)
      let often =
        entry.tally.kind == .unreachable
        ? "\(count.grouped) times" : "\(count.grouped) of \(all.grouped) times"
      var anomaly = Anomaly(
        entry.name, entry.category, count: count,
        count == 1 ? entry.examples[0].explanation : "\(entry.diagnosis) \(often).",
        examples: entry.examples)
      anomaly.furtherSignatures = entry.furtherSignatures
      return anomaly
    }
    let doubt = record.remark(on: ObservationLines.malformedLine, nodes: nodes)?.text
    var details: JSONObject = ["checks": .array(checks.map(\.json))]
    if !remarks.isEmpty { details["notes"] = JSONValue(strings: remarks) }
    let suspicions: [CommandRun.Finding] =
      doubt == nil ? (record.commands + record.endedServices).compactMap(\.suspicion) : []
    let reason: String? = doubt ?? suspicions.first?.story
    var result = CheckResult(
      !anomalies.isEmpty ? .invalid : reason == nil ? .valid : .unknown, details: details,
      anomalies: anomalies, reason: reason)
    result.suspicions = suspicions.map { (FailureSignature($0), $0.story) }
    return result
  }

  private mutating func index(of tally: CheckTally) -> Int {
    if let index = indices[tally.key] { return index }
    indices[tally.key] = entries.count
    entries.append(Entry(tally: tally))
    return entries.count - 1
  }

  private mutating func add(_ assertion: Assertion, _ observation: Observation, _ number: Int) {
    let kind = CheckTally.Kind(rawValue: assertion.kind.rawValue) ?? .always
    let index = index(of: CheckTally(kind, id: assertion.id, name: assertion.message))
    let isFirstFailure = assertion.fails && entries[index].examples.isEmpty
    // One message may stand in several places.
    if !assertion.file.isEmpty, entries[index].tally.file.isEmpty || isFirstFailure {
      (entries[index].tally.file, entries[index].tally.line) = (assertion.file, assertion.line)
    }
    guard let condition = assertion.condition else { return }
    entries[index].tally.count += observation.count
    guard assertion.fails else {
      entries[index].tally.passes += condition ? observation.count : 0
      return
    }
    if isFirstFailure {
      (entries[index].name, entries[index].diagnosis) = (assertion.failureName, assertion.verdict)
      (entries[index].tally.details, entries[index].time) = (assertion.details, observation.time.nanoseconds)
    }
    let explanation = record.explanation(of: assertion, observation, nodes: nodes)
    let signature: FailureSignature = assertion.signature(named: entries[index].name)
    fail(index, times: max(1, observation.count), explanation, .observation(number), [signature])
  }

  private mutating func add(_ guidance: Guidance) {
    let index = index(
      of: CheckTally(guidance.maximizes ? .maximize : .minimize, id: guidance.id, name: guidance.message))
    if entries[index].tally.isExceeded(by: guidance.value) { entries[index].tally.record = guidance.value }
  }

  private mutating func add(_ run: CommandRun, to tally: CheckTally, _ sighting: Anomaly.Sighting) {
    let index = index(of: tally)
    entries[index].tally.count += 1
    if run.ending == .exited(code: 0) { entries[index].tally.passes += 1 }
    if case .restarted = run.ending { entries[index].tally.restarts += 1 }
    guard run.failure != nil, let name = tally.failureName else { return }
    let subject =
      tally.kind == .command
      ? "Test command \(run.name) (service \(run.service(among: nodes)))" : "Service \(tally.name)"
    if entries[index].examples.isEmpty {
      // A crash loop begins long before Eddy is sure of it.
      let first: CommandRun? = run.isCrashLoop ? record.endedServices.first { $0.node == run.node } : nil
      (entries[index].name, entries[index].time) = (name, (first ?? run).end.nanoseconds)
      entries[index].diagnosis = "\(subject) failed"
    }
    fail(index, times: 1, run.explanation(as: subject), sighting, run.signatures(named: name))
  }

  private mutating func add(_ finding: CommandRun.Finding, ofPass number: Int) {
    let index = index(of: CheckTally(.judge, id: finding.name))
    entries[index].tally.count += 1
    (entries[index].tally.file, entries[index].tally.line) = (finding.file, finding.line)
    entries[index].name = finding.name
    entries[index].category = record.hasPasses ? .suite : .crash
    entries[index].time = record.commands[number].end.nanoseconds
    let signature = FailureSignature(finding)
    fail(index, times: 1, finding.story, .command(number), [signature])
    entries[index].examples[0].messages = finding.messages
  }

  private mutating func fail(
    _ index: Int, times: Int, _ explanation: String, _ sighting: Anomaly.Sighting,
    _ signatures: [FailureSignature]
  ) {
    entries[index].tally.failures += times
    if entries[index].examples.isEmpty { entries[index].tally.failure = explanation }
    let new: [FailureSignature] = signatures.filter { !entries[index].seenSignatures.contains($0) }
    entries[index].seenSignatures.formUnion(new)
    let limit: Int = new.isEmpty ? Anomaly.exampleLimit : Self.distinctExampleLimit
    guard entries[index].examples.count < limit else {
      entries[index].furtherSignatures += new
      return
    }
    var example = Anomaly.Example(explanation, operations: [])
    example.sighting = sighting
    example.signatures = signatures
    entries[index].examples.append(example)
  }
}

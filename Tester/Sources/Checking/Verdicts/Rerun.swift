package import EddyHistory
import EddyTiming
package import EddyWire

/// Runs variants of a failing run.
package protocol Reruns: AnyObject {
  /// The run's conditions in words, such as "clock jumps (--clock-jump)".
  var conditionNames: [String] { get }

  /// The index of the condition that makes disks slow, full or failing; nil if the run does not have it.
  var diskCondition: Int? { get }

  var delays: DelaySummary { get }

  /// Returns nil if the variant cannot be run, or if its run proves nothing.
  ///
  /// - Parameter next: Variants that may be asked for later, the likeliest first. They affect only the speed.
  func rerun(_ variant: RunVariant, next: [RunVariant]) -> Rerun?

  /// The flags that turn the replay command into this variant, quoted for a shell; nil if there are no such flags.
  func flags(of variant: RunVariant) -> String?
}

/// The thread delays of a failing run.
package struct DelaySummary {
  /// For each site, in the order of their first delays: whether it has one long delay, instead of many short ones.
  package var areLong: [Bool] = []
  /// The limit on a delay, in microseconds.
  package var limit: Int = 0
  /// Whether one command is all that runs, so that another timing changes only its clock and its random numbers.
  package var isOfOneCommand: Bool = false

  package init() {}
}

/// What explanations and shrinking need to know of a run, and how they compare its failures. It can be sent to another
/// process.
package struct Rerun {
  /// What only shrinking asks about.
  package struct Candidate {
    /// The names of the causes that the messages suggest, the first one first.
    package var causes: [String] = []
    package var hasFault: Bool = false
    package var size: String = ""
    package var command: String = ""
  }

  package var candidate: Candidate = Candidate()
  package var signatures: [FailureSignature]
  /// A clause on the delay that the variant's ``DelayProbe`` has asked for.
  package var delayDescription: String?
  /// On the history's clock.
  package let log: [LogLine]
  /// By anomaly: the values that have it, if the checker lists them.
  private let values: JSONValue

  package init(signatures: [FailureSignature]) { (self.signatures, log, values) = (signatures, [], .null) }

  package init(_ results: Results, log: [LogLine] = []) {
    signatures = results.signatures
    self.log = log
    var lists = JSONObject()
    for anomaly in results.anomalies { lists[anomaly.name] = results.workload.details[anomaly.name] }
    values = .object(lists)
  }

  package func has(_ signature: FailureSignature, of value: RawJSON?) -> Bool {
    guard signatures.contains(signature) else { return false }
    guard let value, case .array(let listed)? = values[signature.name] else { return true }
    return listed.contains(value.decoded())
  }

  /// Whether this run can be shown in place of another: it has all of its failures and no others, for the same causes.
  package func standsIn(for original: Rerun) -> Bool {
    assert(!original.signatures.isEmpty, "any passing run would stand in for one without a failure")
    let (own, theirs): ([String], [String]) = (candidate.causes, original.candidate.causes)
    return original.signatures.allSatisfy { has($0, of: nil) }
      && signatures.allSatisfy { original.has($0, of: nil) }
      && (theirs.first.map(own.contains) ?? true) && own.allSatisfy(theirs.contains)
  }

  package var json: JSONValue {
    let lines: [JSONValue] = log.map {
      [JSONValue($0.time.nanoseconds), JSONValue($0.node), .string($0.text)]
    }
    return [
      "signatures": .array(signatures.map(\.json)), "values": values, "log": .array(lines),
      "delay": delayDescription.map { .string($0) } ?? .null,
      "causes": .array(candidate.causes.map { .string($0) }),
      "fault": .bool(candidate.hasFault), "size": .string(candidate.size),
      "command": .string(candidate.command),
    ]
  }

  package init(json: JSONValue) {
    signatures = (json["signatures"]?.elements ?? []).compactMap(FailureSignature.init(json:))
    delayDescription = json["delay"]?.text
    candidate = Candidate(
      causes: json["causes"]?.strings ?? [], hasFault: json["fault"] == true, size: json["size"]?.text ?? "",
      command: json["command"]?.text ?? "")
    values = json["values"] ?? .null
    log = (json["log"]?.elements ?? []).map(\.elements).map { (line: [JSONValue]) -> LogLine in
      LogLine(
        time: Instant(nanoseconds: line[0].integer ?? 0), node: line[1].integer ?? 0, text: line[2].text ?? ""
      )
    }
  }
}

public import EddyHistory
package import EddyTiming
public import EddyWire

/// The results of all checkers on one run, and the verdict that follows from them.
public struct Results: Sendable {
  /// The checkers' fields of `results.json`, in its order.
  private enum Part: String, CaseIterable, Sendable {
    case raft, perf
    /// Always valid and empty: Maelstrom draws a page of operations here, which Eddy's report contains.
    case timeline
    case exceptions, stats, availability, assertions, liveness
    /// What was left of the cluster, and whether connected nodes agree. Missing if the run healed its faults.
    case lastingFaults = "lasting-faults"
    case silence, net, workload
  }

  private var table: [Part: CheckResult] = [:]

  /// A sentence about malformed replies; nil if there were none.
  package let malformedReplies: String?
  /// Counts of outcomes.
  public internal(set) var stats: CheckResult {
    get { result(of: .stats) }
    set { table[.stats] = newValue }
  }
  /// Whether enough operations succeeded.
  public var availability: CheckResult { result(of: .availability) }
  /// Whether every node answered after all faults had healed; nil if the history does not demand it.
  public package(set) var liveness: CheckResult? {
    get { table[.liveness] }
    set { table[.liveness] = newValue }
  }
  /// The nodes that had stopped answering when the run ended; nil if there is none.
  public var silence: CheckResult? { table[.silence] }
  /// What only a history of Eddy's clients shows; nil for a self-driven test, whose programs invoke what they like.
  package var clients: ClientResults?
  /// Message counts of the network.
  public var net: CheckResult { result(of: .net) }
  /// Whether another run from the same seed gives the same messages; nil if that cannot be known. It affects
  /// no verdict.
  package var reproducibility: JSONValue?
  /// The command that repeats the run.
  package var replay: String?
  /// What most likely went wrong, as far as messages and logs tell; see `explained(by:)` of EddyDiagnosis. It affects no verdict.
  package var likelyCauses: [Anomaly.Example] = []
  /// The result of the workload's own checker.
  public internal(set) var workload: CheckResult {
    get { result(of: .workload) }
    set { table[.workload] = newValue }
  }
  /// The verdict on the Raft states that nodes logged; nil if there was nothing to check.
  package var raft: CheckResult? {
    get { table[.raft] }
    set { table[.raft] = newValue }
  }
  /// The verdict on assertions, commands and services; nil if the run has none.
  package internal(set) var assertions: CheckResult? {
    get { table[.assertions] }
    set { table[.assertions] = newValue }
  }
  /// How each assertion, command and service has fared.
  package var checks: [CheckTally] = []
  /// Whether a checker has seen operations.
  package internal(set) var isJudged = true
  /// Whether the checker of `--check` had no operation to check.
  var lacksOperations = false
  /// What the run has really done. Its gaps make the verdict unknown.
  package var evidence = Evidence()
  /// Whether a valid verdict says how much of the history was checked.
  package var statesCoverage = false

  /// Runs all checkers on a history.
  ///
  /// - Parameters:
  ///   - history: The history of the run.
  ///   - net: The network's message counts, if known.
  ///   - availability: The demanded fraction of successful operations; nil for none.
  ///   - workload: The workload's own checker.
  ///   - stats: The checker that counts the outcomes of the operations.
  public init(
    history: History, net: CheckResult = CheckResult(.valid), availability: Availability? = nil,
    workload: some Checker, stats: StatsChecker = StatsChecker()
  ) {
    let silence: SilenceChecker = SilenceChecker(history)
    let found = silence.check()
    self.init(
      history, net: net, stats: stats.check(history), availability: availability,
      workload: workload.check(history),
      clients: ClientResults(silent: found?.finding, gapOfNode: silence.gap), silence: found?.result)
  }

  /// Runs the checkers that apply to every history.
  init(
    _ history: History, net: CheckResult, stats: CheckResult, availability: Availability?,
    workload: CheckResult,
    clients: ClientResults?, silence: CheckResult? = nil
  ) {
    assert(clients != nil || silence == nil, "only Eddy's clients can show that a node is silent")
    malformedReplies = MalformedRepliesChecker.remark(on: history)
    self.clients = clients
    table[.perf] = LatencyChecker().check(history)
    table[.timeline] = CheckResult(.valid)
    table[.exceptions] = MalformedRepliesChecker().check(history)
    table[.stats] = stats
    table[.availability] = AvailabilityChecker(availability).check(history)
    table[.liveness] = LivenessChecker().check(history)
    table[.lastingFaults] = LastingFaultsChecker().check(history)
    table[.silence] = silence
    table[.net] = net
    table[.workload] = workload
    // Without a running node there were no final operations to show what nodes have.
    if table[.lastingFaults] != nil,
      let reason = LastingFaults(history).flatMap(LastingFaultsChecker.reasonForNoProgress)
    {
      leaveOut(\.needsFinalReads, because: reason)
    }
    if let last = history.last, !last.isClient, last.function == Self.earlyEndFunction,
      case .string(let reason)? = last.value?.decoded()
    {
      leaveOut(\.needsFinalReads, because: reason)
      if validity == .invalid { self.workload.note = Diagnostic.note(.endedEarly, "Also, \(reason)") }
    }
  }

  /// The results that the run has, in the order of `results.json`.
  private var parts: [CheckResult] { Part.allCases.compactMap { table[$0] } }

  private func result(of part: Part) -> CheckResult {
    guard let result = table[part] else { preconditionFailure("every run has the part \(part.rawValue)") }
    return result
  }

  /// Accepts a history without operations, in a test that has no clients on purpose.
  package mutating func acceptEmptyHistory() {
    mapParts { if $0.validity == .unknown { $0 = CheckResult(.valid, details: $0.details) } }
    isJudged = false
  }

  /// A sentence about silent nodes, for a verdict that does not say it; nil if there are none.
  package var silentNodes: String? {
    validity == .unknown ? nil : clients?.silent?.explanation
  }

  /// The worst verdict of all checkers. Unknown instead of valid if a requested check or fault did not happen.
  public var validity: Validity {
    let ofEvidence: Validity = evidence.items.contains(where: \.leavesRunUnknown) ? .unknown : .valid
    return .merge(parts.map(\.validity) + [ofEvidence])
  }

  /// The anomalies of all checkers: a broken Raft rule first, then the workload's.
  public var anomalies: [Anomaly] {
    let first: [Part] = [.raft, .workload]
    let order: [Part] = first + Part.allCases.filter { !first.contains($0) }
    return order.compactMap { table[$0] }.flatMap(\.anomalies)
  }

  /// Why the verdict is unknown, in a sentence or two: the first reason that a checker gives. Nil for other verdicts.
  package var reason: String? {
    guard validity == .unknown else { return nil }
    let part = parts.first { $0.reason != nil } ?? evidenceResult
    let advice =
      (part?.reason == nil || part?.needsMore == true) && likelyCauses.isEmpty ? clients?.advice : nil
    return [part?.reason ?? "there were too few operations to check.", advice].compactMap(\.self).joined(
      separator: " ")
  }

  /// The checker that gives ``reason``, and its cause; nil if no checker gives one.
  package var causeOfReason: String? {
    for part in Part.allCases {
      guard let result = table[part], result.reason != nil else { continue }
      return "\(part) " + (result.needsMore ? "too-few" : result.cause)
    }
    return nil
  }

  /// The word before each of ``likelyCauses``: in a valid run they have caused nothing.
  package var causeLabel: String { validity == .valid ? "Note" : "Likely cause" }

  /// A sentence on how much of the history the checker has covered; nil unless the verdict is valid.
  var coverage: String? {
    guard statesCoverage, isJudged, validity == .valid, let count = stats.details["count"]?.integer else {
      return nil
    }
    let unknown = stats.details["info-count"]?.integer ?? 0
    let operations =
      "\(count.counted("operation")) checked"
      + (unknown == 0 ? "" : " (\(unknown.grouped) with an unknown outcome)")
    return ([operations] + workload.coverage).joined(separator: "; ") + "."
  }

  /// The sentences on what the verdicts do not prove.
  package var remarks: [String] { parts.compactMap(\.remark) }

  /// ``remarks`` without the list of the faults that lasted, which is different in every seed.
  package var remarksForSweep: [Diagnostic] {
    parts.compactMap(\.note).filter { $0.key.code != .lastingFaults }
  }

  mutating func mapParts(_ change: (inout CheckResult) -> Void) {
    for part in Part.allCases {
      guard var result = table[part] else { continue }
      change(&result)
      table[part] = result
    }
  }

  /// The same results with every anomaly transformed.
  package func mapAnomalies(_ transform: (Anomaly) -> Anomaly) -> Results {
    var results = self
    results.mapParts { $0.anomalies = $0.anomalies.map(transform) }
    return results
  }

  /// Maelstrom's `results.edn` as JSON, with the same keys and meanings.
  public var json: JSONValue {
    var object = JSONObject()
    for part in Part.allCases { object[part.rawValue] = table[part]?.json }
    object["evidence"] = evidenceResult?.json
    object["coverage"] = coverage.map { .string($0) }
    if !likelyCauses.isEmpty { object["likely-causes"] = JSONValue(strings: likelyCauses.map(\.explanation)) }
    if let reproducibility { object["reproducible"] = reproducibility }
    object["replay"] = replay.map { .string($0) }
    object["valid?"] = validity.json
    return .object(object)
  }

  /// The verdict and the main figures.
  public var summary: RunSummary { RunSummary(json) }

  /// The text of `results.json`.
  public var text: String { json.prettyPrinted + "\n" }
}

extension Results {
  private static let earlyEndFunction = "give-up"

  /// The last entry of a run that did not wait for its clients any longer. Its verdict is not valid.
  ///
  /// - Parameter reason: Sentences, of which the first begins in lower case.
  package static func earlyEnd(because reason: String, at time: Instant) -> Operation {
    Operation(
      time: time, process: .nemesis, kind: .info, function: earlyEndFunction, value: RawJSON(string: reason))
  }

  /// The results of a run that was interrupted: invalid only for what no later operation could have explained, and else
  /// unknown.
  ///
  /// - Parameter cause: Why the run ended, in a sentence.
  package func ofInterruptedRun(because cause: String) -> Results {
    without(
      { $0.needsFinalReads || $0 == .unavailable },
      because: "the run ended before its final operations, which show the final state of the nodes. \(cause)")
  }

  /// The results of a stored run whose history has lost its end: invalid only for what no later operation could explain.
  package func ofTruncatedRun(because reason: String) -> Results {
    without({ $0.needsFinalReads || $0 == .unavailable }, because: reason)
  }

  /// The results of a history without final operations: what nodes lack at its end makes it unknown, not invalid.
  package var ofCutHistory: Results {
    guard anomalies.contains(where: \.category.needsFinalReads) else { return self }
    return without(\.needsFinalReads, because: FinalReads.reasonIfMissing(for: anomalies))
  }

  /// A checker's result on a history without final reads: what nodes lack makes it unknown, not invalid.
  package static func withoutFinalReads(_ result: CheckResult) -> CheckResult {
    let reason = FinalReads.reasonIfMissing(for: result.anomalies)
    var result = result
    result.anomalies.removeAll(where: \.category.needsFinalReads)
    guard result.validity == .invalid, result.anomalies.isEmpty else { return result }
    return CheckResult(.unknown, details: result.details, reason: reason)
  }

  private func without(_ isLeftOut: (AnomalyCategory) -> Bool, because reason: String) -> Results {
    var results = self
    results.leaveOut(isLeftOut, because: reason)
    return results
  }

  /// Removes anomalies. The verdict is unknown then, unless others are left.
  private mutating func leaveOut(_ isLeftOut: (AnomalyCategory) -> Bool, because reason: String) {
    mapParts { part in
      part.anomalies.removeAll { isLeftOut($0.category) }
      if part.validity == .invalid, part.anomalies.isEmpty { part.validity = .valid }
      part.reason = nil
    }
    guard validity != .invalid else { return }
    workload.validity = .unknown
    workload.reason = reason
    workload.cause = "left-out"
  }
}

/// The results that assume Eddy's clients, which send requests to every node until the end.
package struct ClientResults: Sendable {
  package let silent: SilentNodes?
  /// Says that a node has stopped working.
  let gapOfNode: String?
  /// What would give the run more operations, in a sentence; nil if it is not known.
  package var advice: String?
}

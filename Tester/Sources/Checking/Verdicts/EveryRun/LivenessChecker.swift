public import EddyHistory
package import EddyTiming
import EddyWire

/// Requires that every node answers every function at least once, within a bound after all faults healed. The bound
/// also limits outages while the load runs.
///
/// The demand is an entry of the nemesis, made by `demand`. A history without one is not
/// judged. Safety checkers alone do not suffice: nodes that never answer violate no safety property.
/// The idea is TigerBeetle's simulator's, which ends each run with all faults healed and demands progress.
public struct LivenessChecker {
  /// The function of the entry.
  static let function = "liveness"

  /// A checker.
  public init() {}

  /// An entry that demands answers from its time on.
  ///
  /// - Parameter fullDisks: The periods so far in which a disk was full, which excuse outages.
  package static func demand(
    _ functions: some Sequence<String>, of nodes: [String], within bound: Duration, at time: Instant,
    fullDisks: [FullDisk] = [], limitsOutages: Bool = true
  ) -> Operation {
    var value: JSONObject = [
      "bound": JSONValue(bound.milliseconds / 1000), "nodes": .array(nodes.map { .string($0) }),
      "functions": .array(functions.map { .string($0) }),
    ]
    if !limitsOutages { value["limits-outages"] = false }
    if !fullDisks.isEmpty {
      value["full-disks"] = .array(fullDisks.map(\.json))
    }
    return Operation(
      time: time, process: .nemesis, kind: .info, function: function,
      value: RawJSON(encoding: JSONValue.object(value)))
  }

  /// Checks a history; returns nil if it has no demand.
  ///
  /// - Complexity: O(n) in the operations.
  public func check(_ history: History) -> CheckResult? {
    guard let recovery = checkRecovery(history), let demand = demands(in: history).first else { return nil }
    guard recovery.validity == .valid, demand.limitsOutages else { return recovery }
    let outages = Outage.all(
      in: history, before: demand.index, longerThan: demand.bound,
      functions: Set(demand.questions.map(\.function)),
      fullDisks: demand.fullDisks)
    guard !outages.isEmpty else { return recovery }
    return CheckResult(
      .invalid, details: recovery.details, anomalies: Outage.anomalies(outages, bound: demand.bound))
  }

  /// Checks only the requests after the time limit.
  package func checkRecovery(_ history: History) -> CheckResult? {
    let results = demands(in: history).map { check(history, $0) }
    return results.first { $0.validity != .valid } ?? results.last
  }

  private func demands(in history: History) -> [Demand] {
    let isHealed = LastingFaults(history) == nil
    return history.entries { !$0.isClient }.filter { $0.function == Self.function }
      .compactMap { Demand($0, isHealed: isHealed, hadFaults: !history.faults.isEmpty) }
  }

  private func check(_ history: History, _ demand: Demand) -> CheckResult {
    let attempts = attempts(in: history, demand)
    let open = demand.questions.filter { attempts[$0]?.isAnswered != true }
    // A client that waits for one reply sends no other request, so a node that fails one request may never get the others.
    let failingNodes = Set(open.filter { attempts[$0] != nil }.map(\.node))
    let unanswered = open.filter { attempts[$0] != nil || !failingNodes.contains($0.node) }
    let slowest = attempts.values.compactMap(\.answered).max()
    var details: JSONObject = [
      "bound": JSONValue(demand.bound.milliseconds / 1000), "unanswered": JSONValue(unanswered.count),
    ]
    details["slowest-answer"] = slowest.map { JSONValue(($0 - demand.start).milliseconds) }
    let anomalies = Anomaly.group("unresponsive", .unavailable, unanswered, diagnose(unanswered, demand)) {
      explain($0, attempts[$0] ?? Attempts(), demand)
    }
    return CheckResult(unanswered.isEmpty ? .valid : .invalid, details: details, anomalies: anomalies)
  }

  private func attempts(in history: History, _ demand: Demand) -> [Question: Attempts] {
    var attempts: [Question: Attempts] = [:]
    for operation in history.clientEntries where operation.kind != .invoke && !operation.isFinal {
      guard let node = operation.node, let invocation = history.invocation(of: operation),
        invocation.index > demand.index, !invocation.isFinal
      else { continue }
      let question = Question(node: node, function: operation.function)
      attempts[question, default: Attempts()].add(operation, deadline: demand.start + demand.bound)
    }
    return attempts
  }

  private func explain(_ question: Question, _ attempts: Attempts, _ demand: Demand) -> Anomaly.Example {
    Anomaly.Example(
      "\(question.node) completed no `\(question.function)` request successfully \(demand.period). "
        + "\(attempts.summary).",
      operations: attempts.operations)
  }

  /// One sentence about all unanswered questions.
  private func diagnose(_ unanswered: [Question], _ demand: Demand) -> String {
    let nodes = unanswered.map(\.node).uniqued().enumerated(limit: 4)
    let functions = unanswered.map { "`\($0.function)`" }.uniqued().enumerated(limit: 8)
    return "\(nodes) did not complete some request types successfully \(demand.period): \(functions)."
  }
}

/// A function asked of a node.
private struct Question: Hashable {
  var node: String
  var function: String
}

/// The demand of a history, read from its entry.
private struct Demand {
  var index: Int
  package var start: Instant
  var bound: Duration
  /// Each node with each function, ordered by node.
  var questions: [Question]
  /// Whether all faults had ended.
  var isHealed: Bool
  var hadFaults: Bool
  var limitsOutages: Bool
  var fullDisks: [FullDisk] = []

  /// The demanded period in words.
  var period: String {
    let seconds = Double(bound.nanoseconds) / 1e9
    let number = seconds == seconds.rounded() ? "\(Int(seconds))" : "\(seconds)"
    guard hadFaults else { return "within \(number) s at the end of the test" }
    return "within \(number) s "
      + (isHealed ? "after all faults had healed" : "while the unhealed faults were active")
  }

  init?(_ entry: Operation, isHealed: Bool, hadFaults: Bool) {
    guard let value = entry.value?.decoded(), let seconds = value["bound"]?.seconds, seconds > 0,
      seconds < 1e9,
      case .array(let nodes)? = value["nodes"], case .array(let functions)? = value["functions"]
    else { return nil }
    index = entry.index
    self.isHealed = isHealed
    self.hadFaults = hadFaults
    limitsOutages = value["limits-outages"] != false
    start = entry.time
    bound = .nanoseconds(Int(seconds * 1e9))
    questions = nodes.flatMap { node in
      functions.compactMap { function in
        guard case .string(let node) = node, case .string(let function) = function else { return nil }
        return Question(node: node, function: function)
      }
    }
    guard case .array(let periods)? = value["full-disks"] else { return }
    fullDisks = periods.compactMap { FullDisk(json: $0) }
  }
}

/// The completions of one function on one node, by outcome.
private struct Attempts {
  /// The time of the first answer before the deadline.
  private(set) var answered: Instant?
  /// The first attempts without success, at most ``Anomaly/operationLimit``.
  private(set) var operations: [Int] = []
  private var timedOut = 0
  private var late = 0
  private var failed = 0
  private var reason: String?

  var isAnswered: Bool { answered != nil }

  mutating func add(_ completion: Operation, deadline: Instant) {
    guard answered == nil else { return }
    let isRefused = completion.error.map { LegalAnswers.isAnswer($0, toOwn: completion.function) } ?? false
    switch completion.kind == .fail && isRefused ? .ok : completion.kind {
    case .ok where completion.time <= deadline: answered = completion.time
    case .ok: late += 1
    case _ where completion.error?.name == "net-timeout": timedOut += 1
    default:
      failed += 1
      reason = completion.error?.description
    }
    if operations.count < Anomaly.operationLimit { operations.append(completion.index) }
  }

  /// Such as "3 attempts timed out", or "1 attempt timed out, 2 failed (last error: abort)".
  var summary: String {
    let parts = [
      (timedOut, "timed out"), (failed, "failed" + (reason.map { " (last error: \($0))" } ?? "")),
      (late, "succeeded too late"),
    ].filter { $0.0 > 0 }
    guard let first = parts.first else { return "No client sent that request to the node" }
    let head = "\(first.0) attempt\(first.0 == 1 ? "" : "s") \(first.1)"
    return ([head] + parts.dropFirst().map { "\($0.0) \($0.1)" }).joined(separator: ", ")
  }
}

extension JSONValue {
  fileprivate var seconds: Double? {
    switch self {
    case .double(let number): number
    case .integer(let number): Double(number)
    default: nil
    }
  }
}

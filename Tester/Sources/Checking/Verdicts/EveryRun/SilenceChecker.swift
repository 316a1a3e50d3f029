import EddyHistory
import EddyTiming
import EddyWire

/// Finds nodes that had stopped answering when the run ended.
///
/// The other checkers judge answers, so they find nothing wrong with nodes that give none. The verdict is unknown if
/// - no final operation succeeded on a node: nobody knows what it had learnt, or
/// - the workload has no final operations, and no node answered the last requests although no fault was in force. One
///   request without an answer is not enough.
///
/// Other silent nodes get a sentence. A node that has only timed out or crashed for longer than a recovery takes, and ever
/// since, is a gap in the evidence.
/// ``LivenessChecker`` judges answers more strictly, on demand.
struct SilenceChecker {
  /// The functions that need no answer of a node.
  private static let exempt: Set = ["crash", "debug-topic-partitions"]
  /// A node that gave no answer for a shorter time may only have been slow.
  private static let leastSilence = Duration.seconds(1)

  private let nodes: [NodeAnswers]
  private let faults: [FaultInterval]

  /// - Complexity: O(n log n) in the operations.
  init(_ history: History) { (nodes, faults) = (Self.nodes(of: history), history.faults) }

  /// The gap for the first node that has stopped working; nil if there is none.
  var gap: String? {
    guard let node = nodes.first(where: { !$0.failures.sorted().calmPeriods(between: faults).isEmpty }) else {
      return nil
    }
    return
      "every request to \(node.name ?? "the cluster") since \(node.failures[0].seconds) timed out or got error 13 "
      + "(crash), also without a fault. A node that cannot serve a request must reply with another error, such as 11."
  }

  /// Nil if every node answered to the end.
  func check() -> (result: CheckResult, finding: SilentNodes)? {
    let withFinals = nodes.filter { $0.finals > 0 }
    let unread = withFinals.filter { $0.finalAnswers == 0 }
    let silent = nodes.filter { $0.silence >= Self.leastSilence }
    let isDead = silent.count == nodes.count && silent.reduce(0) { $0 + $1.unanswered } > 1
    let isUnknown = !unread.isEmpty || withFinals.isEmpty && isDead
    let concerned = isUnknown && !unread.isEmpty ? unread : silent
    guard !concerned.isEmpty else { return nil }
    let silences = concerned.map(\.account).enumerated(limit: 6)
    let reason =
      unread.isEmpty
      ? "\(silences)." : "no final \(unread[0].finalFunction) succeeded on \(names(unread)): \(silences)."
    let details: JSONObject = [
      "nodes": .array(
        concerned.map { node in
          [
            "node": node.name.map { .string($0) } ?? .null,
            "last-answer": node.lastAnswer.map { JSONValue($0.nanoseconds) } ?? .null,
            "unanswered": JSONValue(node.unanswered),
          ]
        }),
      "explanation": .string(reason),
    ]
    let result = CheckResult(isUnknown ? .unknown : .valid, details: details, reason: reason)
    return (result, SilentNodes(nodes: concerned.compactMap(\.name), explanation: reason))
  }

  private func names(_ nodes: [NodeAnswers]) -> String {
    nodes.map { $0.name ?? "any node" }.enumerated(limit: 6)
  }

  /// The answers of each node, ordered by the nodes' first requests. A history without the names of nodes has one.
  private static func nodes(of history: History) -> [NodeAnswers] {
    let faults = history.faults
    // A request during a fault may get no answer from a correct node.
    let calm = faults.contains { $0.end == nil } ? nil : faults.compactMap(\.end).max() ?? .zero
    let labels = history.entryLabels
    // By label: the index of its node, or -1 for a function that needs no answer; nil before its first completion.
    var nodeOfLabel: [Int?] = labels.map { Self.exempt.contains($0.function) ? -1 : nil }
    var indices: [String?: Int] = [:]
    var nodes: [NodeAnswers] = []
    for index in history.indices {
      let completion = history.outline(of: index)
      guard completion.isClient, completion.kind != .invoke, let invocation = completion.partner else {
        continue
      }
      let label = labels[completion.label]
      if nodeOfLabel[completion.label] == nil {
        nodeOfLabel[completion.label] = indices[label.node] ?? nodes.count
        if indices[label.node] == nil {
          indices[label.node] = nodes.count
          nodes.append(NodeAnswers(name: label.node))
        }
      }
      guard let node = nodeOfLabel[completion.label], node >= 0 else { continue }
      nodes[node].add(
        completion, to: history.outline(of: invocation), label.function, history.error(of: index),
        calmSince: calm)
    }
    return nodes.sorted {
      ($0.name?.utf8.count ?? 0, $0.name ?? "") < ($1.name?.utf8.count ?? 0, $1.name ?? "")
    }
  }
}

/// The nodes that had stopped answering, and a sentence about them.
package struct SilentNodes: Sendable {
  package let nodes: [String]
  let explanation: String
}

/// The answers of one node.
private struct NodeAnswers {
  let name: String?
  /// The time of its last answer, which may be an error.
  private(set) var lastAnswer: Instant?
  /// The number of requests after the last answer that got none, and their time.
  private(set) var unanswered = 0
  private var firstUnanswered: Instant?
  private var lastUnanswered = Instant.zero
  /// When the last requests were sent, all of which timed out or crashed.
  private(set) var failures: [Instant] = []
  /// The number of final operations, and of those that succeeded.
  private(set) var finals = 0
  private(set) var finalAnswers = 0
  private(set) var finalFunction = ""
  private var finalError: OperationError?

  init(name: String?) { self.name = name }

  mutating func add(
    _ completion: EntryOutline, to invocation: EntryOutline, _ function: String, _ error: OperationError?,
    calmSince calm: Instant?
  ) {
    if invocation.isFinal || completion.isFinal {
      finals += 1
      finalFunction = "`\(function)`"
      if completion.kind == .ok { finalAnswers += 1 }
      finalError = error
    }
    if error?.name == "net-timeout" || error?.name == "crash" {
      failures.append(invocation.time)
    } else if !failures.isEmpty {
      failures = []
    }
    guard error?.name == "net-timeout" else {
      lastAnswer = completion.time
      (unanswered, firstUnanswered) = (0, nil)
      return
    }
    // The node has answered since another request that was invoked before.
    guard let calm, invocation.time >= max(calm, lastAnswer ?? calm) else { return }
    unanswered += 1
    firstUnanswered = firstUnanswered ?? invocation.time
    lastUnanswered = completion.time
  }

  /// The time from the first request without an answer to the timeout of the last one; 0 if there is none.
  var silence: Duration {
    guard let first = firstUnanswered else { return .zero }
    return lastUnanswered - first
  }

  /// Such as "n0 has not responded since 1.204 s".
  var account: String {
    let name = name ?? "the cluster"
    if unanswered == 0, let finalError { return "\(name) responded with the error \(finalError)" }
    guard let lastAnswer else { return "\(name) never responded" }
    return "\(name) has not responded since \(lastAnswer.seconds)"
  }
}

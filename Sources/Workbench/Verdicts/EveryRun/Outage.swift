import EddyHistory
import EddyTiming

/// Consecutive failed requests of one type to one node, while the faults did not change and allowed the node to work.
///
/// Its length counts from the first request to the last one, so the clients' timeout does not lengthen it.
struct Outage {
  private struct Subject: Hashable {
    let node: String
    let function: String
    /// The index of a period of ``StablePeriods``.
    let period: Int
  }

  /// Fewer failures could be separate incidents.
  private static let fewestFailures = 3

  private let subject: Subject
  private var requests: ClosedRange<Instant>
  private var failures: [Int] = []
  private var latest: Operation

  /// The outages that lasted longer than `bound`, in the order of their starts. O(operations · log faults).
  static func all(in history: History, longerThan bound: Duration, functions: Set<String>) -> [Outage] {
    let periods = StablePeriods(history)
    let answers = LegalAnswers(history)
    var outages: [Outage] = []
    var open: [Subject: Int] = [:]
    var lastAnswers: [Subject: Instant] = [:]
    for completion in history.clientEntries where completion.kind != .invoke && !completion.isFinal {
      guard let node = completion.node, functions.contains(completion.function) else { continue }
      let subject = Subject(
        node: node, function: completion.function, period: periods.index(of: completion.time))
      guard completion.kind != .ok, !answers.contains(completion.index) else {
        open[subject] = nil
        lastAnswers[subject] = completion.time
        continue
      }
      guard let sent = history.invocation(of: completion)?.time, periods.index(of: sent) == subject.period,
        sent >= lastAnswers[subject] ?? sent
      else { continue }
      // Nothing is known about a long time without requests.
      let index = open[subject].flatMap { sent - outages[$0].latest.time < bound ? $0 : nil } ?? outages.count
      if index == outages.count {
        outages.append(Outage(subject: subject, requests: sent...sent, latest: completion))
      }
      outages[index].add(completion, sent: sent)
      open[subject] = index
    }
    return outages.filter {
      $0.requests.upperBound - $0.requests.lowerBound > bound && $0.failures.count >= fewestFailures
        && periods.allowsProgress(of: $0.subject.node, at: $0.requests.lowerBound)
    }
  }

  private mutating func add(_ failure: Operation, sent: Instant) {
    requests = min(requests.lowerBound, sent)...max(requests.upperBound, sent)
    failures.append(failure.index)
    latest = failure
  }

  static func anomalies(_ outages: [Outage], bound: Duration) -> [Anomaly] {
    let nodes = outages.map(\.subject.node).uniqued().enumerated(limit: 4)
    let functions = outages.map { "`\($0.subject.function)`" }.uniqued().enumerated(limit: 8)
    return Anomaly.group(
      "unresponsive", .unavailable, outages,
      "\(nodes) did not complete some request types successfully for more than \(bound.short) under load: \(functions).",
      explain: \.example)
  }

  private var example: Anomaly.Example {
    Anomaly.Example(
      """
      \(subject.node) completed none of the \(failures.count) `\(subject.function)` requests that clients sent from \
      \(requests.lowerBound.seconds) to \(requests.upperBound.seconds)\(latest.error.map { " (last error: \($0))" } ?? ""). \
      No fault started or ended in that time.
      """, operations: Array(failures.prefix(Anomaly.operationLimit)))
  }
}

/// The periods of a history in which no fault starts or ends.
private struct StablePeriods {
  private let faults: [(record: FaultRecord, times: Range<Instant>)]
  private let changes: [Instant]
  private let lasting: LastingFaults?

  init(_ history: History) {
    faults = history.faults.map {
      // A stopped node may use its whole grace period before it restarts.
      let earliestEnd = $0.fault == .stop ? $0.start + Fault.gracePeriod : $0.start
      return ($0.record, $0.start..<max($0.end ?? Instant(nanoseconds: .max), earliestEnd))
    }
    changes = faults.flatMap { [$0.times.lowerBound, $0.times.upperBound] }.sorted()
    lasting = LastingFaults(history)
  }

  func index(of time: Instant) -> Int { changes.partitioningIndex { $0 > time } }

  /// Whether a node must answer. Without `--no-heal`, no node must while any fault is active.
  func allowsProgress(of node: String, at time: Instant) -> Bool {
    let active = faults.filter { $0.times.contains(time) }.map(\.record)
    guard !active.isEmpty else { return true }
    guard let lasting, active.allSatisfy(\.fault.canLast) else { return false }
    let nodes = lasting.components.joined() + lasting.down
    let left = active.reduce(into: ClusterState()) { $0.formUnion(ClusterState($1, among: nodes)) }.lasting(
      among: nodes)
    return lasting.needsMajority ? left.nearMajority.contains(node) : !left.down.contains(node)
  }
}

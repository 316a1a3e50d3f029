import EddyHistory
import EddyTiming

/// Consecutive failed requests to one node, while the faults did not change and allowed the node to work.
///
/// Its length counts from the first request to the last one, so the clients' timeout does not lengthen it.
struct Outage {
  private struct Subject: Hashable {
    let node: String
    /// The request type; nil for all types together.
    let function: String?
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
  ///
  /// - Parameter end: The index of an entry between the load and the probes, which have their own bound.
  static func all(
    in history: History, before end: Int, longerThan bound: Duration, functions: Set<String>,
    fullDisks: [FullDisk]
  ) -> [Outage] {
    var periods = StablePeriods(history, fullDisks: fullDisks)
    let ofOneType = find(history, end, bound, functions, &periods, byType: true)
    // Clients that wait for timeouts send few requests of each type.
    return ofOneType.isEmpty ? find(history, end, bound, functions, &periods, byType: false) : ofOneType
  }

  private static func find(
    _ history: History, _ end: Int, _ bound: Duration, _ functions: Set<String>,
    _ periods: inout StablePeriods,
    byType: Bool
  ) -> [Outage] {
    let answers = LegalAnswers(history)
    var outages: [Outage] = []
    var open: [Subject: Int] = [:]
    var lastAnswers: [Subject: Instant] = [:]
    for completion in history.clientEntries where completion.kind != .invoke && !completion.isFinal {
      guard completion.index < end else { break }
      guard let node = completion.node, functions.contains(completion.function) else { continue }
      let subject = Subject(
        node: node, function: byType ? completion.function : nil,
        period: periods.index(of: completion.time, for: node))
      guard completion.kind != .ok, !answers.contains(completion.index) else {
        open[subject] = nil
        lastAnswers[subject] = completion.time
        continue
      }
      guard let sent = history.invocation(of: completion)?.time,
        periods.index(of: sent, for: node) == subject.period,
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
    let functions = outages.map { "`\($0.latest.function)`" }.uniqued().enumerated(limit: 8)
    return Anomaly.group(
      "unresponsive", .unavailable, outages,
      "\(nodes) did not complete some request types successfully for more than \(bound.short) under load: \(functions).",
      explain: \.example)
  }

  private var example: Anomaly.Example {
    let type = subject.function.map { "`\($0)` " } ?? ""
    return Anomaly.Example(
      """
      \(subject.node) completed none of the \(failures.count) \(type)requests that clients sent from \
      \(requests.lowerBound.seconds) to \(requests.upperBound.seconds)\(latest.error.map { " (last error: \($0))" } ?? ""). \
      No fault in that time accounts for this.
      """, operations: Array(failures.prefix(Anomaly.operationLimit)))
  }
}

/// The periods of a history in which no fault starts or ends that can keep a node from answering.
private struct StablePeriods {
  private let faults: [(record: FaultRecord, times: Range<Instant>)]
  private let fullDisks: [FullDisk]
  private let lasting: LastingFaults?
  private var changes: [String: [Instant]] = [:]

  init(_ history: History, fullDisks: [FullDisk]) {
    faults = history.faults.map {
      ($0.record, $0.start..<max($0.start, $0.end ?? Instant(nanoseconds: .max)))
    }
    self.fullDisks = fullDisks
    lasting = LastingFaults(history)
  }

  mutating func index(of time: Instant, for node: String) -> Int {
    if changes[node] == nil {
      let full = fullDisks.filter { $0.excuses(node) }.map(\.times)
      let periods = faults.filter { concerns($0.record, node) }.map(\.times) + full
      changes[node] = periods.flatMap { [$0.lowerBound, $0.upperBound] }.sorted()
    }
    return changes[node, default: []].partitioningIndex { $0 > time }
  }

  /// With `--no-heal`, a node that needs no majority must answer whatever happens to the others.
  private func concerns(_ record: FaultRecord, _ node: String) -> Bool {
    lasting?.needsMajority != false || !record.fault.canLast || record.victims.contains(node)
  }

  /// Whether a node must answer. Without `--no-heal`, no node must while any fault is active.
  func allowsProgress(of node: String, at time: Instant) -> Bool {
    if fullDisks.contains(where: { $0.excuses(node) && $0.times.contains(time) }) { return false }
    let active = faults.filter { $0.times.contains(time) }.map(\.record)
    guard !active.isEmpty else { return true }
    guard let lasting, active.allSatisfy(\.fault.canLast) else { return false }
    let nodes = lasting.components.joined() + lasting.down
    let left = active.reduce(into: ClusterState()) { $0.formUnion(ClusterState($1, among: nodes)) }.lasting(
      among: nodes)
    return lasting.needsMajority ? left.nearMajority.contains(node) : !left.down.contains(node)
  }
}

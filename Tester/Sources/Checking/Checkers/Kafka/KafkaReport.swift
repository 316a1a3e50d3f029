import EddyHistory
import EddyTiming
import EddyVerdicts
import EddyWire

/// The report on an analysis: details for programs under Jepsen's names, anomalies in sentences.
struct KafkaReport {
  let analysis: KafkaAnomalies
  let history: History
  /// The findings by kind, the most severe first.
  private let findings: [(kind: KafkaFinding.Kind, found: [KafkaFinding])]

  init(_ analysis: KafkaAnomalies, _ history: History) {
    self.analysis = analysis
    self.history = history
    let byKind = Dictionary(grouping: analysis.findings, by: \.kind)
    findings = KafkaFinding.Kind.allCases.compactMap { kind in
      byKind[kind].map { found in
        (
          kind,
          found.enumerated().sorted { (-$0.element.severity, $0.offset) < (-$1.element.severity, $1.offset) }
            .map(\.element)
        )
      }
    }
  }

  var anomalies: [Anomaly] {
    findings.filter { !$0.kind.isAllowed }.flatMap { kind, found in
      var anomalies = Anomaly.group(
        kind.rawValue, kind.category, found, diagnosis(kind, found),
        explain: { KafkaExplanation($0, analysis, history).example }
      )
      if kind == .unseen, !anomalies.isEmpty {
        anomalies[0].count = found.map(\.records.count).reduce(0, +)
        anomalies[0] = anomalies[0].remarking(failedFinalPolls)
      }
      return anomalies
    }
  }

  /// Sentences on the final polls that ended with an error; nil if none did.
  private var failedFinalPolls: String? {
    let ends: [Operation] = history.entries { $0.isClient && $0.isFinal && $0.kind != .invoke }.map(\.self)
    let polls = ends.filter { $0.function == "poll" }
    let failed = polls.filter { $0.kind != .ok }
    guard let first = failed.first, let error = first.error else { return nil }
    let assign = ends.last {
      $0.function == "assign" && $0.process == first.process && $0.index < first.index
    }
    let keys: [JSONValue]? = assign?.value?.decoded().elements
    let request: String = keys.map { "asked for \($0.count.counted("key")), and " } ?? ""
    let doubt = polls.last?.kind == .ok ? "" : ", so the records may still exist"
    return """
      \(failed.count.grouped) of \(polls.count.counted("final poll")) failed\(doubt). The first \
      \(request)ended \(first.whereAndWhen) with the error \(error). A poll also fails if its `commit_offsets` does.
      """
  }

  /// The explanation of several findings of one kind. For `unseen` there is one finding per key.
  private func diagnosis(_ kind: KafkaFinding.Kind, _ found: [KafkaFinding]) -> String {
    let count = found.count.grouped
    return switch kind {
    case .inconsistentOffsets: "\(count) offsets hold more than one record."
    case .duplicate: "\(count) records appear at more than one offset."
    case .lostWrite:
      "\(count) acknowledged records were lost. Polls returned later records, but never the lost records."
    case .unwrittenRead: "Polls returned \(count) records that no client sent."
    case .abortedRead: "\(count) records were polled although their sends failed."
    case .precommittedRead: "\(count) records were polled by the operation that sent them."
    case .prematureRead: "\(count) records were polled before they were sent."
    case .pollSkip: "In \(count) cases, a client skipped records between two polls."
    case .nonmonotonicPoll:
      "In \(count) cases, a poll went back to an offset that the client had already reached."
    case .internalPollSkip: "In \(count) cases, a single poll skipped records."
    case .internalNonmonotonicPoll: "In \(count) cases, a single poll returned records out of order."
    case .nonmonotonicSend:
      "In \(count) cases, a client's records were not stored in the order in which they were sent."
    case .internalNonmonotonicSend:
      "In \(count) cases, a single operation's records were not stored in the order in which they were sent."
    case .internalSendSkip:
      "In \(count) cases, an operation's records were interleaved with another operation's records."
    case .unseen:
      "\(found.map(\.records.count).reduce(0, +).grouped) acknowledged records in \(found.count.counted("key")) "
        + "were never polled."
    }
  }
}

// MARK: - Details

extension KafkaReport {
  private static let shown = 8
  private static let unseenShown = 32

  var details: JSONObject {
    var details = JSONObject()
    for (kind, found) in findings {
      details[kind.rawValue] = kind == .unseen ? unseen(found) : summary(found)
    }
    details["worst-realtime-lag"] = worstLag
    details["bad-error-types"] = names { !$0.isAllowed }
    details["error-types"] = names { _ in true }
    details["info-txn-causes"] = .array(indefiniteCauses.map { .string($0) })
    return details
  }

  private func names(where isIncluded: (KafkaFinding.Kind) -> Bool) -> JSONValue {
    .array(findings.map(\.kind).filter(isIncluded).map(\.rawValue).sorted().map { .string($0) })
  }

  private func summary(_ found: [KafkaFinding]) -> JSONValue {
    ["count": JSONValue(found.count), "errs": .array(found.prefix(Self.shown).map(json))]
  }

  private func json(_ finding: KafkaFinding) -> JSONValue {
    [
      "key": .string(key(finding)),
      "values": .array(finding.records.map(message)),
      "offsets": .array(finding.offsets.map { JSONValue($0) }),
      "operations": .array(entries(finding).map { JSONValue($0) }),
    ]
  }

  private func unseen(_ found: [KafkaFinding]) -> JSONValue {
    var counts = JSONObject()
    var messages = JSONObject()
    for finding in found {
      counts[key(finding)] = JSONValue(finding.records.count)
      messages[key(finding)] = .array(finding.records.prefix(Self.unseenShown).map(message))
    }
    return ["unseen": .object(counts), "messages": .object(messages)]
  }

  private var worstLag: JSONValue {
    let lag = KafkaLag.worst(analysis.history) { history.outline(of: $0).time }
    var details: JSONObject = [
      "time": .double(Double(lag.time.nanoseconds) / 1e9), "lag": .double(Double(lag.nanoseconds) / 1e9),
    ]
    details["key"] = lag.key.map { .string(analysis.history.keys[$0]) }
    if case .client(let process) = lag.process { details["process"] = JSONValue(process) }
    return .object(details)
  }

  /// The distinct reasons why the outcome of sends and polls is unknown, in the order of occurrence.
  private var indefiniteCauses: [String] {
    var causes: [String] = []
    for operation in analysis.history.operations where operation.accessesLogs && operation.outcome == .info {
      let cause = history[operation.index].error?.description ?? "no answer"
      if !causes.contains(cause) { causes.append(cause) }
    }
    return causes
  }

  private func key(_ finding: KafkaFinding) -> String { analysis.history.keys[finding.key] }

  private func message(_ record: Int) -> JSONValue { analysis.history.records[record].message.decoded() }

  private func entries(_ finding: KafkaFinding) -> [Int] {
    finding.operations.prefix(Anomaly.operationLimit).map { analysis.history.operations[$0].index }
  }
}

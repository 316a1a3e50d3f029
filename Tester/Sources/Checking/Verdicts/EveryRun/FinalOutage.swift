import EddyHistory
import EddyTiming

/// The end of a run in which no request succeeded, although clients kept trying while no fault was active.
///
/// Errors are no anomaly, so the other checkers find nothing. But nothing shows that the data has survived.
struct FinalOutage {
  private let requests: ClosedRange<Instant>
  private let count: Int
  private let lastError: OperationError?

  /// Nil if there is none. O(length of the history).
  ///
  /// - Parameter isSelfDriven: Whether programs have recorded the operations. Before any fault, their definite failures
  ///   may be answers such as "sold out".
  init?(_ history: History, isSelfDriven: Bool) {
    var answers: LegalAnswers?
    var failures: [(sent: Instant, error: OperationError?, mayBeAnswer: Bool)] = []
    for completion in history.reversed() where completion.isClient && completion.kind != .invoke {
      guard completion.kind != .ok else { break }
      answers = answers ?? LegalAnswers(history)
      guard answers?.contains(completion.index) == false else { break }
      guard let sent = history.invocation(of: completion)?.time,
        completion.function != "cas" || completion.kind != .fail || completion.error != nil
      else { continue }
      failures.append((sent, completion.error, isSelfDriven && Self.mayBeAnswer(completion)))
    }
    failures.sort { $0.sent < $1.sent }
    let faults: [FaultInterval] = failures.isEmpty ? [] : history.faults
    let firstFault: Instant? = faults.map(\.start).min()
    let period: Range<Int>? = failures.map(\.sent).calmPeriods(between: faults).first {
      (period: Range<Int>) -> Bool in
      firstFault.map { $0 <= failures[period.lowerBound].sent } == true
        || !failures[period].allSatisfy(\.mayBeAnswer)
    }
    guard let period else { return nil }
    let last = failures[period.upperBound - 1]
    (requests, count, lastError) = (failures[period.lowerBound].sent...last.sent, period.count, last.error)
  }

  private static func mayBeAnswer(_ completion: Operation) -> Bool {
    let error: String = completion.error?.description.lowercased() ?? ""
    return completion.kind == .fail && !["read", "get"].contains(completion.function)
      && !["connection", "timeout", "timed out", "temporarily-unavailable"].contains(where: error.contains)
  }

  var evidence: Evidence.Item {
    let gap: String =
      "no request succeeded from \(requests.lowerBound.seconds) to the end of the run"
      + (lastError.map { " (last error: \($0))" } ?? "")
      + ", although no fault was active for the \(count.grouped) requests until \(requests.upperBound.seconds). "
      + "If the nodes only need more time to recover, raise --time-limit."
    return Evidence.Item(.service, "recovery", count: 0, need: .everyRun, gap: gap, cause: "final-outage")
  }
}

extension [Instant] {
  /// The time that Maelstrom gives a cluster to recover.
  private static let recoveryTime: Duration = .seconds(10)
  /// Fewer failures could be separate incidents.
  private static let fewestFailures: Int = 3

  /// Of the sorted times of failed requests, the runs that had no fault for longer than a recovery takes.
  func calmPeriods(between faults: [FaultInterval]) -> [Range<Int>] {
    guard count >= Self.fewestFailures else { return [] }
    var periods: [Range<Int>] = []
    var calm: Instant? = .zero
    for next in faults.sorted(by: { $0.start < $1.start }).map(Optional.some) + [nil] {
      guard let start = calm else { break }
      let first: Int = partitioningIndex { $0 >= start }
      let end: Int = next.map { fault in partitioningIndex { $0 >= fault.start } } ?? count
      if end - first >= Self.fewestFailures, self[end - 1] - self[first] > Self.recoveryTime {
        periods.append(first..<end)
      }
      calm = next?.end.map { Swift.max(start, $0) }
    }
    return periods
  }
}

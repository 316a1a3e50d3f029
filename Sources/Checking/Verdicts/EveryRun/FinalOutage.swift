import EddyHistory
import EddyTiming

/// The end of a run in which no request succeeded, although clients kept trying while no fault was active.
///
/// Errors are no anomaly, so the other checkers find nothing. But nothing shows that the data has survived.
struct FinalOutage {
  /// The time that Maelstrom gives a cluster to recover.
  static let recoveryTime: Duration = .seconds(10)
  /// Fewer failures could be separate incidents.
  private static let fewestFailures: Int = 3

  private let requests: ClosedRange<Instant>
  private let count: Int
  private let lastError: OperationError?

  /// Nil if there is none. O(length of the history).
  ///
  /// - Parameter isSelfDriven: Whether programs have recorded the operations. Before any fault, their definite failures
  ///   may be answers such as "sold out", except those of reads.
  init?(_ history: History, isSelfDriven: Bool) {
    var answers: LegalAnswers?
    var failures: [(sent: Instant, error: OperationError?, mayBeAnswer: Bool)] = []
    for completion in history.reversed() where completion.isClient && completion.kind != .invoke {
      guard completion.kind != .ok else { break }
      answers = answers ?? LegalAnswers(history)
      guard answers?.contains(completion.index) == false else { break }
      guard let sent = history.invocation(of: completion)?.time else { continue }
      let mayBeAnswer: Bool = isSelfDriven && completion.kind == .fail && completion.function != "read"
      failures.append((sent, completion.error, mayBeAnswer))
    }
    guard failures.count >= Self.fewestFailures else { return nil }
    failures.sort { $0.sent < $1.sent }
    let faults = history.faults.sorted { $0.start < $1.start }
    var calm: Instant = .zero
    // Each round looks at the time between the earlier faults and the next one.
    for next in 0...faults.count {
      if next > 0 {
        guard let end = faults[next - 1].end else { return nil }
        calm = max(calm, end)
      }
      let period = failures[failures.partitioningIndex { $0.sent >= calm }...].prefix {
        next == faults.count || $0.sent < faults[next].start
      }
      guard period.count >= Self.fewestFailures, let first = period.first, let last = period.last,
        last.sent - first.sent > Self.recoveryTime, next > 0 || !period.allSatisfy(\.mayBeAnswer)
      else { continue }
      (requests, count, lastError) = (first.sent...last.sent, period.count, last.error)
      return
    }
    return nil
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

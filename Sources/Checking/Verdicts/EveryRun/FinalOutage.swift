import EddyHistory
import EddyTiming

/// The end of a run in which no request succeeded, although no fault was active and clients kept trying.
///
/// Errors are no anomaly, so the other checkers find nothing. But nothing shows that the data has survived.
struct FinalOutage {
  /// The time that Maelstrom gives a cluster to recover.
  private static let recoveryTime: Duration = .seconds(10)
  /// Fewer failures could be separate incidents.
  private static let fewestFailures: Int = 3

  private let requests: ClosedRange<Instant>
  private let count: Int
  private let lastError: OperationError?

  /// Nil if there is none. O(length of the history).
  ///
  /// - Parameter needsFault: Whether failures count only after a fault, because the programs may record any outcome.
  init?(_ history: History, needsFault: Bool) {
    var answers: LegalAnswers?
    var failures: [(sent: Instant, error: OperationError?)] = []
    for completion in history.reversed() where completion.isClient && completion.kind != .invoke {
      guard completion.kind != .ok else { break }
      answers = answers ?? LegalAnswers(history)
      guard answers?.contains(completion.index) == false else { break }
      if let sent = history.invocation(of: completion)?.time { failures.append((sent, completion.error)) }
    }
    guard failures.count >= Self.fewestFailures else { return nil }
    let ends: [Instant?] = history.faults.map(\.end)
    guard !ends.contains(nil), !needsFault || !ends.isEmpty else { return nil }
    let calm: Instant = ends.compactMap(\.self).max() ?? .zero
    let times: [Instant] = failures.map(\.sent).filter { $0 >= calm }
    guard times.count >= Self.fewestFailures, let first = times.min(), let last = times.max(),
      last - first > Self.recoveryTime
    else { return nil }
    (requests, count, lastError) = (first...last, times.count, failures[0].error)
  }

  var evidence: Evidence.Item {
    let gap: String =
      "none of the \(count.grouped) requests from \(requests.lowerBound.seconds) to the end of the run succeeded"
      + (lastError.map { " (last error: \($0))" } ?? "")
      + ", although no fault was active. If the nodes only need more time to recover, raise --time-limit."
    return Evidence.Item(.service, "recovery", count: 0, need: .everyRun, gap: gap, cause: "final-outage")
  }
}

package import EddyCheckers
package import EddyHistory
package import EddyNetwork
import EddyWire

/// Reports the counts of messages. The result is always valid.
///
/// `msgs-per-op` is the number of distinct messages divided by the number of all client invocations, final
/// reads included, as in Maelstrom's `net/checker.clj`.
package struct NetworkChecker: Checker {
  /// The counts to report.
  package var statistics: NetworkStatistics

  /// Creates a checker that reports these counts.
  package init(_ statistics: NetworkStatistics) { self.statistics = statistics }

  package func check(_ history: History) -> CheckResult {
    let invocations = history.invocationCount
    return CheckResult(
      .valid,
      details: [
        "all": report(statistics.all, operations: invocations),
        "clients": report(statistics.clients),
        "servers": report(statistics.servers, operations: invocations),
      ])
  }

  private func report(_ counts: NetworkStatistics.Class, operations: Int = 0) -> JSONValue {
    var object: JSONObject = [
      "send-count": JSONValue(counts.sendCount),
      "recv-count": JSONValue(counts.receiveCount),
      "msg-count": JSONValue(counts.messageCount),
    ]
    if operations > 0 {
      object["msgs-per-op"] = JSONValue(Double(counts.messageCount) / Double(operations))
    }
    return .object(object)
  }
}

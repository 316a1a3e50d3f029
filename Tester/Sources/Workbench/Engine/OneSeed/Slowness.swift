import EddyCheckers
import EddyText
package import EddyWire

/// The failures that added latency can cause in a correct node.
package enum Slowness {
  /// Whether a run has only such failures.
  package static func mayExplain(_ results: JSONValue) -> Bool {
    var harmless: Set<String> = ["rarely-ok"]
    let hasAllReplies = results["liveness"]?["all-replied"] == true
    if case .object(let functions)? = results["perf"]?["latencies"],
      functions.allSatisfy({ Self.onlyMissesDeadlines($0.value, hasAllReplies: hasAllReplies) })
    {
      harmless.insert("unavailable")
    }
    // A node that fails without the delays too can be deadlocked.
    let isSilent = if case .object? = results["silence"] { true } else { false }
    let hasRecovered = results["liveness"]?["valid?"] == true && !isSilent
    let names: [String] = RunSummary(results).anomalies.map(\.name)
    return !names.isEmpty && harmless.isSuperset(of: names) && hasRecovered
  }

  /// Whether all failures of a function came late. A quick error, or a request that a quick node never answers, points to a
  /// race instead.
  private static func onlyMissesDeadlines(_ latencies: JSONValue, hasAllReplies: Bool) -> Bool {
    // In milliseconds: ten round trips at the highest drawn latency.
    let shortestDeadline: Double = 400
    let slowestSuccess: Double = latencies["ok"]?["quantiles"]?["1"]?.number ?? 0
    let longestDeadline: Double = hasAllReplies ? .infinity : 10 * slowestSuccess
    let failures: [JSONValue] = [latencies["fail"], latencies["info"]].compactMap(\.self)
    return failures.allSatisfy { failure in
      let quickest: Double = failure["quantiles"]?["0"]?.number ?? 0
      let slowest: Double = failure["quantiles"]?["1"]?.number ?? .infinity
      return quickest >= shortestDeadline && slowest <= longestDeadline
    }
  }
}

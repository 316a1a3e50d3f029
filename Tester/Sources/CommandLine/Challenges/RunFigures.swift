package import EddyCheckers
package import EddyNode
import EddyText

/// The figures of a run that challenges limit.
package struct RunFigures: Sendable {
  let summary: RunSummary
  /// Whether the run failed only in ways that added latency can cause in a correct node.
  let mayOnlyBeSlow: Bool

  /// Reads the figures from results with Maelstrom's keys, written by Eddy or by Maelstrom.
  package init(results: JSONValue) {
    summary = RunSummary(results)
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
    let names: [String] = summary.anomalies.map(\.name)
    mayOnlyBeSlow = !names.isEmpty && harmless.isSuperset(of: names) && hasRecovered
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

  /// The verdict of all checkers; unknown if the run was not checked.
  package var validity: Validity { summary.validity ?? .unknown }

  /// Why the verdict is unknown, in a sentence; nil if no reason is known.
  var doubt: String? { validity == .unknown ? summary.explanation : nil }

  /// A figure; nil if the run does not have it.
  package subscript(figure: Challenge.Figure) -> Double? {
    switch figure {
    case .messagesPerOperation: summary.messagesPerOperation
    case .medianLatency: summary.medianLatency
    case .longestLatency: summary.longestLatency
    case .okFraction: summary.okFraction
    }
  }
}

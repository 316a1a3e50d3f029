package import EddyHistory
import EddyTiming
import EddyWire

/// Reports latencies from invocation to completion; always valid.
///
/// For each function and outcome: the count, and quantiles in milliseconds. Operations that never
/// completed are omitted.
package struct LatencyChecker: Checker {
  /// A checker for all functions.
  package init() {}

  package func check(_ history: History) -> CheckResult {
    let latencies = Latencies(history)
    var functions = JSONObject()
    for function in latencies.functions { functions[function] = outcomes(of: function, latencies) }
    return CheckResult(.valid, details: ["latencies": .object(functions)])
  }

  private func outcomes(of function: String, _ latencies: Latencies) -> JSONValue {
    var object = JSONObject()
    for kind in [Operation.Kind.ok, .fail, .info] {
      let found = latencies.of(function, kind)
      guard let quantiles = Quantiles(found) else { continue }
      object[kind.rawValue] = [
        "count": JSONValue(found.count),
        "quantiles": quantiles.json { JSONValue(Duration.nanoseconds($0).milliseconds) },
      ]
    }
    return .object(object)
  }
}

/// The times from invocation to completion in nanoseconds, by function and outcome.
package struct Latencies {
  private struct Key: Hashable {
    var function: String
    var kind: Operation.Kind
  }

  /// The functions that have completed, in the order of their names.
  package let functions: [String]
  private var latencies: [Key: [Int]] = [:]

  /// - Complexity: O(length of the history).
  package init(_ history: History) {
    let labels = history.entryLabels
    var byLabel = labels.map { _ in [Operation.Kind: [Int]]() }
    // Most operations succeed, and are collected without a dictionary.
    var successes = labels.map { _ in [Int]() }
    for span in history.spans {
      guard let end = span.end else { continue }
      let latency = end.nanoseconds - span.start.nanoseconds
      if span.outcome == .ok {
        successes[span.label].append(latency)
      } else {
        byLabel[span.label][span.outcome, default: []].append(latency)
      }
    }
    for (label, found) in successes.enumerated() where !found.isEmpty { byLabel[label][.ok] = found }
    functions = Set(labels.indices.filter { !byLabel[$0].isEmpty }.map { labels[$0].function }).sorted()
    for (label, outcomes) in zip(labels, byLabel) {
      // Any order: each kind has its own key.
      for (kind, found) in outcomes {
        latencies[Key(function: label.function, kind: kind), default: []] += found
      }
    }
  }

  /// Those of a function with an outcome, in no order.
  package func of(_ function: String, _ kind: Operation.Kind) -> [Int] {
    latencies[Key(function: function, kind: kind)] ?? []
  }
}

extension History {
  /// The time from the invocation to this completion; nil if the completion has no invocation.
  package func latency(of completion: Operation) -> Duration? {
    invocation(of: completion).map { completion.time - $0.time }
  }
}

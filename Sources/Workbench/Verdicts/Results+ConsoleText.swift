import EddyHistory
import EddyWire

// The results as a few lines for the console.

extension Results {
  /// The likely causes, the anomalies, a summary of the run, and the verdict in the last line.
  ///
  /// The last line begins with `Valid`, `Invalid` or `Unknown`.
  public var consoleText: String { consoleText(notes: []) }

  /// ``consoleText`` with notes after the causes.
  package func consoleText(notes: [String]) -> String {
    let (warnings, reason) = (warnings, reason)
    let lines =
      likelyCauses.map { "\(causeLabel): \($0.explanation)" }
      + notes.filter { !warnings.contains($0) && $0 != reason }.map { "Note: \($0)" }
      + CheckTally.lines(of: checks) + anomalies.flatMap(\.lines)
      + [remarkOnMalformedReplies, silentNodes, figures].compactMap(\.self)
      + warnings.map { "Warning: \($0)" } + [conclusion]
    return lines.joined(separator: "\n") + "\n"
  }

  /// The sentence about malformed replies, unless it is among the causes.
  package var remarkOnMalformedReplies: String? {
    likelyCauses.contains { $0.explanation == malformedReplies } ? nil : malformedReplies
  }

  /// The verdict on one line, such as "Invalid: 2 anomalies: 1,990 lost, 3 unexpected."
  package var conclusion: String {
    switch validity {
    case .valid:
      (["Valid: all checks passed."] + remarks + [evidenceResult?.remark].compactMap(\.self)).joined(
        separator: " ")
    case .unknown: "Unknown: \(reason ?? "")"
    case .invalid: "Invalid: \(anomalyCounts)"
    }
  }

  /// The number of anomalies with the count of each, such as "2 anomalies: 1,990 lost, 3 unexpected."
  private var anomalyCounts: String {
    let noun = anomalies.count == 1 ? "anomaly" : "anomalies"
    return "\(anomalies.count) \(noun): \(anomalies.map(\.countedName).joined(separator: ", "))."
  }

  /// The main figures, such as "2013 operations, 2013 ok; 1.07 messages per operation between servers;
  /// stable after 392 ms (median), 512 ms (longest)."
  private var figures: String? {
    let summary = summary
    if clients == nil, summary.operations == 0 { return nil }
    var facts: [String] = []
    if let count = summary.operations, let ok = summary.okOperations {
      facts.append("\(count) \(count == 1 ? "operation" : "operations"), \(ok) ok")
    }
    if let perOperation = summary.messagesPerOperation, clients != nil {
      facts.append("\(perOperation.short(2)) messages per operation between servers")
    }
    if let median = summary.medianLatency?.short(3), let longest = summary.longestLatency?.short(3) {
      facts.append("stable after \(median) ms (median), \(longest) ms (longest)")
    }
    if let lost = summary.lostValues { facts.append("\(lost.counted("value")) lost") }
    return facts.joined(separator: "; ") + "."
  }
}

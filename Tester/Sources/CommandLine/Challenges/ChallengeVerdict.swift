import EddyCheckers
import EddyHistory

/// The outcome of a challenge in words: each figure that has a limit, and what to do next.
struct ChallengeVerdict {
  let row: ChallengeTable.Row
  /// Nil unless the run has missed a limit on latency.
  var slowest: SlowestValue?
  /// The command that takes another challenge.
  let command: (Challenge) -> String

  /// Such as:
  ///
  ///     Challenge 3d is not solved.
  ///       18.20 messages per operation, the limit is 30
  ///       1712 ms maximum latency, over the limit of 600 ms
  var text: String {
    let verdict =
      switch row.figures?.validity {
      case .valid: row.meetsLimits ? "is solved" : "is not solved: the run missed a limit"
      case .invalid: "is not solved"
      case .unknown, nil:
        """
        has an unknown result: \
        \(row.figures?.doubt.map { $0.hasSuffix(".") ? String($0.dropLast()) : $0 } ?? "the run produced no results")
        """
      }
    // A failed run may be one with further faults, whose figures have no limits.
    let mayBeFaulty: Bool = row.challenge.measuresFirst
    let hasLimits = !mayBeFaulty || row.figures?.validity == .valid
    var limits: [String] = hasLimits ? row.comparisons : []
    limits += (slowest?.lines ?? []).map { "  " + $0 }
    if mayBeFaulty, row.figures?.summary.anomalies.contains(where: \.blamesFaults) == true {
      limits.append("  The nodes must also survive partitions, as in challenge 3c.")
    }
    guard row.figures?.validity != .invalid else {
      return (limits + ["Invalid: challenge \(row.challenge.word) \(verdict)."]).joined(separator: "\n")
    }
    return (["Challenge \(row.challenge.word) \(verdict)."] + limits + [next]).joined(separator: "\n")
  }

  private var next: String {
    guard row.isSolved else { return "Next: \(advice)" }
    let later = Challenge.all.drop { $0.name != row.challenge.name }.dropFirst()
    guard let next = later.first(where: { $0.word != row.challenge.word }) else {
      return "Next: run 'eddy challenge' to see the status of all challenges"
    }
    return "Next: \(command(next))"
  }

  private var advice: String {
    guard row.figures?.validity == .valid else {
      return "read the explanation above, then run 'eddy open' to inspect the messages and operations"
    }
    let missed = Challenge.Figure.allCases.first { figure in
      row.challenge.limits[figure].map { !$0.isMet(by: row.figures?[figure]) } ?? false
    }
    if let advice = slowest?.advice(limits: row.challenge.limits) {
      return advice
        + (missed == .messagesPerOperation ? ". To send fewer messages, batch several values into one" : "")
    }
    return switch missed {
    case .messagesPerOperation:
      """
      batch several values into one message, and send each value to fewer nodes. 'eddy open' shows the \
      messages that each node sends
      """
    case .medianLatency, .longestLatency:
      "run 'eddy open', find a value with a high latency, and trace it from node to node"
    case .okFraction, nil: "run 'eddy open' to see the failed operations and their errors"
    }
  }
}

extension ChallengeTable.Row {
  /// An indented line for each figure that has a limit.
  var comparisons: [String] {
    Challenge.Figure.allCases.compactMap { figure in
      challenge.limits[figure].map { "  " + figure.comparison(figures?[figure], with: $0) }
    }
  }
}

extension Challenge.Figure {
  /// Such as `18.20 messages per operation, the limit is 30`.
  func comparison(_ value: Double?, with limit: Challenge.Limit) -> String {
    guard let value else { return "\(noun): not measured in this run" }
    let isMet = limit.isMet(by: value)
    let comparison =
      switch limit {
      case .below(let bound): "\(isMet ? "the limit is" : "over the limit of") \(text(ofLimit: bound))"
      case .atLeast(let bound): isMet ? "as required" : "must be at least \(text(ofLimit: bound))"
      }
    return "\(text(value))\(unit) \(noun), \(comparison)"
  }

  private var noun: String {
    switch self {
    case .messagesPerOperation: "messages per operation"
    case .medianLatency: "median latency"
    case .longestLatency: "maximum latency"
    case .okFraction: "success rate"
    }
  }
}

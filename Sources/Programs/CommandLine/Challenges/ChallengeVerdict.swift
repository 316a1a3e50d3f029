import EddyCheckers
import EddyHistory

/// The outcome of a challenge in words: each figure that has a limit, and what to do next.
struct ChallengeVerdict {
  let row: ChallengeTable.Row
  /// The command that takes another challenge.
  let command: (Challenge) -> String

  /// Such as:
  ///
  ///     Challenge 3d is not solved.
  ///       18.20 messages per operation, the limit is 30
  ///       1712 ms longest latency, over the limit of 600 ms
  var text: String {
    let verdict =
      switch row.figures?.validity {
      case .valid: row.meetsLimits ? "is solved" : "is not solved: a limit is missed"
      case .invalid: "is not solved: the run is invalid"
      case .unknown, nil:
        "is not judged: \(row.figures?.doubt.map { $0.hasSuffix(".") ? String($0.dropLast()) : $0 } ?? "there are no results")"
      }
    let limits = Challenge.Figure.allCases.compactMap(line)
    return (["Challenge \(row.challenge.word) \(verdict)."] + limits + [next]).joined(separator: "\n")
  }

  private func line(_ figure: Challenge.Figure) -> String? {
    row.challenge.limits[figure].map { "  " + figure.comparison(row.figures?[figure], with: $0) }
  }

  private var next: String {
    guard row.isSolved else { return "Next: \(advice)" }
    let later = Challenge.all.drop { $0.name != row.challenge.name }.dropFirst()
    guard let next = later.first(where: { $0.word != row.challenge.word }) else {
      return "Next: eddy challenge, the table of all challenges"
    }
    return "Next: \(command(next))"
  }

  private var advice: String {
    guard row.figures?.validity == .valid else {
      return "read the account above, then see the run's messages and operations with: eddy open"
    }
    let missed = Challenge.Figure.allCases.first { figure in
      row.challenge.limits[figure].map { !$0.isMet(by: row.figures?[figure]) } ?? false
    }
    return switch missed {
    case .messagesPerOperation:
      "send several values in one message, and each value to fewer nodes. 'eddy open' shows who sends what"
    case .medianLatency, .longestLatency:
      "find a value that waited long, and follow it from node to node with: eddy open"
    case .okFraction, nil: "'eddy open' lists the operations that failed, and what was said of them"
    }
  }
}

extension Challenge.Figure {
  /// Such as `18.20 messages per operation, the limit is 30`.
  func comparison(_ value: Double?, with limit: Challenge.Limit) -> String {
    guard let value else { return "the run has no \(noun)" }
    let isMet = limit.isMet(by: value)
    let comparison =
      switch limit {
      case .below(let bound): "\(isMet ? "the limit is" : "over the limit of") \(bound.shortest)\(unit)"
      case .atLeast(let bound): isMet ? "as it should be" : "must be \(bound.shortest)"
      }
    return "\(text(value))\(unit) \(noun), \(comparison)"
  }

  private var noun: String {
    switch self {
    case .messagesPerOperation: "messages per operation"
    case .medianLatency: "median latency"
    case .longestLatency: "longest latency"
    case .okFraction: "of the operations succeeded"
    }
  }
}

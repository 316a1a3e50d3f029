public import EddyCheckers
public import EddyNode

/// The figures of a run that challenges limit.
public struct RunFigures: Sendable {
  let summary: RunSummary

  /// Reads the figures from results with Maelstrom's keys, written by Eddy or by Maelstrom.
  public init(results: JSONValue) { summary = RunSummary(results) }

  /// The verdict of all checkers; unknown if the run was not checked.
  public var validity: Validity { summary.validity ?? .unknown }

  /// Why the verdict is unknown, in a sentence; nil if no reason is known.
  var doubt: String? { validity == .unknown ? summary.explanation : nil }

  /// A figure; nil if the run does not have it.
  public subscript(figure: Challenge.Figure) -> Double? {
    switch figure {
    case .messagesPerOperation: summary.messagesPerOperation
    case .medianLatency: summary.medianLatency
    case .longestLatency: summary.longestLatency
    case .okFraction: summary.okFraction
    }
  }
}

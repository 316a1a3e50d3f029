package import EddyCheckers
import EddyEngine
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
    mayOnlyBeSlow = Slowness.mayExplain(results)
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

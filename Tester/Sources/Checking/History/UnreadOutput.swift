package import EddyTiming
import EddyWire

/// The periods in which Eddy did not read a node's output, because the node had printed a line that is not a message.
///
/// They are entries of the nemesis, so that a stored run gets the same verdict as the run.
package struct UnreadOutput {
  private static let functions = (stop: "stop-reading", resume: "resume-reading")

  /// In the order of their starts. The end is nil if the node was not restarted.
  package private(set) var periods: [(node: String, start: Instant, end: Instant?)] = []

  /// O(length of the history).
  package init(_ history: History) {
    for entry in history.entries(where: { !$0.isClient }) {
      guard entry.function == Self.functions.stop || entry.function == Self.functions.resume,
        let node = entry.value?.decoded().text
      else { continue }
      if entry.function == Self.functions.stop {
        periods.append((node, entry.time, nil))
      } else if let index = periods.lastIndex(where: { $0.node == node }) {
        periods[index].end = entry.time
      }
    }
  }

  /// The entry that begins or ends a period.
  package static func entry(isRead: Bool, of node: String, at time: Instant) -> Operation {
    Operation(
      time: time, process: .nemesis, kind: .info, function: isRead ? functions.resume : functions.stop,
      value: RawJSON(string: node))
  }

  /// Whether a node's output was not read during the whole window.
  package func covers(_ window: ClosedRange<Instant>, of node: String?) -> Bool {
    periods.contains {
      $0.node == node && $0.start <= window.lowerBound && $0.end ?? window.upperBound >= window.upperBound
    }
  }
}

import EddyHistory
import EddyTiming

/// Finds nodes that draw their election timeout only once.
///
/// A coarse timer can repeat a timeout by chance. So no node may vary its timeout, and three nodes must have different ones.
enum TimeoutRule {
  private static let fewestWaits = 5
  private static let fewestNodes = 3

  /// O(nodes × changes).
  static func check(_ trace: RaftTrace, timeout: Duration) throws(RaftFinding) {
    let tolerance: Duration = timeout / 100
    var steady: [(node: Int, wait: Duration, lines: [Int])] = []
    for node in trace.nodes.indices {
      let (waits, lines) = repeatedElections(of: node, in: trace)
      guard let shortest = waits.min(), let longest = waits.max() else { continue }
      guard longest - shortest <= tolerance else { return }
      let similar: ClosedRange<Duration> = (shortest - tolerance)...(longest + tolerance)
      if waits.count >= fewestWaits, !steady.contains(where: { similar.contains($0.wait) }) {
        steady.append((node: node, wait: shortest, lines: lines))
      }
    }
    guard steady.count >= fewestNodes, let first = steady.first, let last = first.lines.last else { return }
    var finding = RaftFinding(
      RaftLimit.constantTimeout,
      "\(trace.nodes[first.node]) used the same election timeout of \(first.wait.short) in \(first.lines.count) elections.",
      "Nodes that happen to draw similar timeouts would split the vote again and again.",
      question: "Does a node choose a new random time whenever it resets its election timer?")
    finding.lines = Array(first.lines.suffix(3))
    throw finding.at(trace.changes[last].time, on: first.node, in: trace)
  }

  /// The elections that a node started as a candidate: the time since its previous election, and the index of the change.
  private static func repeatedElections(of node: Int, in trace: RaftTrace) -> ([Duration], [Int]) {
    var waits: [Duration] = []
    var lines: [Int] = []
    var previous: (term: Int, time: Instant)?
    for (index, change) in trace.changes.enumerated() where change.node == node {
      guard let state = change.state, state.role == .candidate else {
        previous = nil
        continue
      }
      if state.term == previous?.term { continue }
      if let start = previous?.time, start < change.time {
        waits.append(change.time - start)
        lines.append(index)
      }
      previous = (term: state.term, time: change.time)
    }
    return (waits, lines)
  }
}

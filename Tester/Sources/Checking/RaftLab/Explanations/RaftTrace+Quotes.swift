import EddyHistory
import EddyTiming
import EddyVerdicts

extension RaftTrace {
  /// The index of a node's last state line up to a time, among the first `count` changes. O(changes).
  func lastLine(of node: Int, at time: Instant, among count: Int = .max) -> Int? {
    changes.prefix(count).lastIndex { $0.node == node && $0.time <= time && $0.state != nil }
  }

  /// The state lines of some changes, in order, each with its node and time.
  func quotes(_ indices: [Int]) -> [String] {
    Set(indices).sorted().compactMap { index -> String? in
      let change = changes[index]
      guard let line = change.line else { return nil }
      return
        "\(nodes[change.node]) logged at \(change.time.seconds): \(line.visible(limit: Change.lineLimit))"
    }
  }
}

import EddyRecords
import EddyTiming

extension Timeline {
  /// The number of plain log lines that no node is called talkative for.
  private static let quietLines = 20

  /// By mark: whether it is a plain line of a node that logs at least one for every third message that it sends or
  /// receives. Such lines would hide the messages. Warnings, errors and a node's last words are none.
  ///
  /// - Complexity: O(marks + messages).
  func findChatter(in marks: [LogLine]) -> [Bool] {
    guard !marks.isEmpty else { return [] }
    let isPlain = marks.map { [.debug, .info, nil].contains(LogText.level(of: $0.text)) }
    var (lines, traffic) = (nodes.map { _ in 0 }, nodes.map { _ in 0 })
    var last = nodes.map { _ in Instant(nanoseconds: .min) }
    for (mark, isPlain) in zip(marks, isPlain) {
      if isPlain { lines[mark.node] += 1 }
      last[mark.node] = max(last[mark.node], mark.time)
    }
    for link in links {
      if link.from < nodes.count { traffic[link.from] += 1 }
      if link.to < nodes.count { traffic[link.to] += 1 }
    }
    return zip(marks, isPlain).map { mark, isPlain in
      isPlain && mark.time < last[mark.node]
        && lines[mark.node] > max(Self.quietLines, traffic[mark.node] / 3)
    }
  }
}

package import EddyRecords

/// The log lines of a run's nodes, in order. Of a node that logs much, the beginning and the end are kept.
package struct NodeLogs {
  /// The lines of one node.
  private struct Share {
    /// The memory that those take that are kept, in bytes.
    var size = 0
    /// The number of lines before those that are left out, and of these.
    var beginning = 0
    var omitted = 0
  }

  private var kept: [LogLine] = []
  private var shares: [Share]

  package init(nodeCount: Int) { shares = Array(repeating: Share(), count: nodeCount) }

  /// Adds a line. All nodes together may take `limit` bytes, and each has an equal share of it.
  package mutating func append(_ line: LogLine, limit: Int) {
    kept.append(line)
    shares[line.node].size += Self.size(of: line)
    let share = limit / shares.count
    if shares[line.node].size > share { leaveOutTheMiddle(of: line.node, keeping: share / 2) }
  }

  private static func size(of line: LogLine) -> Int { MemoryLayout<LogLine>.stride + line.text.utf8.count }

  /// Keeps as many of a node's first lines as of its last ones, by their size, and at least the last.
  ///
  /// It is called once for each `size` bytes that are added, so that a line costs O(1) on average.
  private mutating func leaveOutTheMiddle(of node: Int, keeping size: Int) {
    var share = shares[node]
    let numbers = kept.indices.filter { kept[$0].node == node }
    func count(_ numbers: some Sequence<Int>) -> Int {
      var sum = 0
      return numbers.prefix { number in
        sum += Self.size(of: kept[number])
        return sum <= size / 2
      }.count
    }
    if share.omitted == 0 { share.beginning = min(count(numbers), numbers.count - 1) }
    let end = max(1, min(count(numbers.reversed()), numbers.count - share.beginning))
    let middle = numbers[share.beginning..<(numbers.count - end)]
    share.omitted += middle.count
    share.size -= middle.reduce(0) { $0 + Self.size(of: kept[$1]) }
    shares[node] = share
    guard let first = middle.first else { return }
    var next = middle.startIndex
    var free = first
    for number in first..<kept.endIndex {
      if next < middle.endIndex, middle[next] == number {
        next += 1
      } else {
        kept.swapAt(free, number)
        free += 1
      }
    }
    kept.removeSubrange(free...)
  }

  /// All lines that are kept. One line stands for those of a node that are left out, and counts them.
  package var lines: [LogLine] {
    guard shares.contains(where: { $0.omitted > 0 }) else { return kept }
    var counts = shares.map { _ in 0 }
    var lines: [LogLine] = []
    for line in kept {
      let share = shares[line.node]
      if share.omitted > 0, counts[line.node] == share.beginning {
        let text = "… \(share.omitted) lines are left out here."
        lines.append(LogLine(time: line.time, node: line.node, text: text))
      }
      counts[line.node] += 1
      lines.append(line)
    }
    return lines
  }
}

import EddyText

/// The nodes' logs side by side, as text. A column is a range of indices in which no log changes its term.
///
///     index  1-60  61-88
///     n0     t1           leader of term 4, commit 60
///     n1     t1    t2     follower in term 4, voted for n0, commit 88
struct LogTable {
  private static let columnLimit = 8
  static let rowLimit = 15

  private let cluster: ClusterView

  init(_ cluster: ClusterView) { self.cluster = cluster }

  var lines: [String] {
    let all = ranges
    let columns = all.suffix(Self.columnLimit)
    let elision = columns.count < all.count ? ["…"] : []
    let labels = columns.map { $0.count == 1 ? "\($0.lowerBound)" : "\($0.lowerBound)-\($0.upperBound)" }
    var rows: [[String]] = columns.isEmpty ? [] : [["index"] + elision + labels + [""]]
    for node in cluster.group.prefix(Self.rowLimit) {
      let cells = columns.map { cell(at: $0.upperBound, of: cluster.members[node].state?.log) }
      rows.append([cluster.names[node]] + elision + cells + [status(of: node)])
    }
    let lines = rows.map { row in
      let cells = row.indices.map { column in
        row[column].padded(to: rows.map { $0[column].count }.max() ?? 0)
      }
      return String(cells.joined(separator: "  ").reversed().drop { $0 == " " }.reversed())
    }
    let hidden = cluster.group.count - Self.rowLimit
    return lines + (hidden > 0 ? ["and \(hidden) more"] : [])
  }

  private var ranges: [ClosedRange<Int>] {
    let logs = cluster.members.compactMap { $0.state?.log }
    let ends = Set(logs.flatMap(\.knownSpans).map(\.last.index)).sorted()
    return zip([0] + ends, ends).map { ($0 + 1)...$1 }
  }

  private func cell(at index: Int, of log: LogOutline?) -> String {
    guard let log else { return "?" }
    let term = log.term(at: index).map { "t\($0)" }
    return index <= log.snapshot.index ? "snapshot" + (term.map { ":\($0)" } ?? "") : term ?? ""
  }

  private func status(of node: Int) -> String {
    let member = cluster.members[node]
    guard let state = member.state else { return "no state line yet" }
    var facts = ["\(state.role) \(state.role == .leader ? "of" : "in") term \(state.term)"]
    if case .node(let candidate) = state.vote, candidate != node {
      facts.append("voted for \(cluster.names[candidate])")
    }
    if let commit = state.commit, commit > 0 { facts.append("commit \(commit)") }
    return (member.isDown ? "down; was " : member.hasRestarted ? "restarting; was " : "")
      + facts.joined(separator: ", ")
  }
}

import EddyHistory
import EddyRaftLab
import EddyTiming
import EddyVerdicts

/// The nodes' roles, terms, votes and logs at one time, drawn like the figures of the Raft paper.
struct RaftLogsDrawing {
  private struct Row {
    var name: String
    var caption: String
    var status: RaftNodeStatus
    var isBlamed: Bool
  }

  private static let nodeLimit = 9
  private static let rowHeight = 30.0
  private static let cellHeight = 22.0

  private let title: String
  private let rows: [Row]
  private let columns: [ClosedRange<Int>]
  private let note: String
  private let nameWidth, logLeft, cellWidth: Double

  /// - Parameter moment: The broken rule at that time, if there is one.
  init(_ raft: RaftTrace, at time: Instant, moment: Anomaly.Moment?) {
    let statuses = raft.statuses(after: moment.map(raft.changeCount) ?? raft.changeCount(until: time))
    let all = raft.clusterNodes
    let important = all.filter { $0 == moment?.node } + all.filter { statuses[$0].role == .leader }
    rows = (important + all).uniqued().prefix(Self.nodeLimit).sorted().map { node in
      let status = statuses[node]
      return Row(
        name: raft.nodes[node].shortened(to: 16),
        caption: status.title + (status.vote(among: raft.nodes).map { ", \($0)" } ?? ""), status: status,
        isBlamed: node == moment?.node)
    }
    let states = rows.compactMap(\.status.state)
    columns = LogColumns.of(states)
    let known = raft.gap == nil ? time : min(time, raft.changes.last?.time ?? time)
    title = "Raft \(columns.isEmpty ? "states" : "logs") at \(known.seconds)"
    note = [
      columns.isEmpty ? nil : "A box is an entry with its term. Underlined: committed.",
      states.contains { $0.log?.snapshot.index ?? 0 > 0 } ? "Dashed: in the snapshot." : nil,
      all.count > rows.count ? "Not shown: \((all.count - rows.count).counted("more node"))." : nil,
    ].compactMap(\.self).joined(separator: " ")
    nameWidth = (rows.map { textWidth($0.name, size: 14) }.max() ?? 0) + 10
    logLeft = nameWidth + (rows.map { textWidth($0.caption, size: 12) }.max() ?? 0) + 20
    let largest = states.compactMap(\.log).map { max($0.last.index, $0.last.term) }.max() ?? 0
    cellWidth = max(26, textWidth("\(largest)", size: 12) + 6)
  }

  private var top: Double { columns.isEmpty ? 26 : 40 }
  var width: Double { max(x(ofColumn: columns.count) + 70 + cellWidth, textWidth(note, size: 11)) }
  var height: Double { top + Double(rows.count) * Self.rowHeight + (note.isEmpty ? 0 : 18) }

  private func x(ofColumn column: Int) -> Double { logLeft + Double(column) * cellWidth }

  /// Draws into an element of the class `raft-logs`, with the upper left corner at the origin.
  func draw(_ svg: inout Markup) {
    svg.label("heading", 0, 14, title)
    if !columns.isEmpty { svg.label("index", logLeft - 6, top - 6, "index", anchor: .end) }
    for (place, column) in columns.enumerated() where column.count == 1 {
      svg.label("index", x(ofColumn: place) + cellWidth / 2, top - 6, "\(column.lowerBound)", anchor: .middle)
    }
    for (place, row) in rows.enumerated() {
      let y = top + Double(place) * Self.rowHeight
      svg.element("g", ["class": row.status.role == nil ? "member absent" : "member"]) { svg in
        svg.label(row.isBlamed ? "name blamed" : "name", 0, y + 15, row.name)
        if let role = row.status.role { svg.box("role-\(role.rawValue)", nameWidth, y, 8, Self.cellHeight) }
        svg.label(row.isBlamed ? "blamed" : "", nameWidth + 14, y + 15, row.caption)
        if let state = row.status.state { drawLog(of: state, y: y, &svg) }
      }
    }
    if !note.isEmpty { svg.label("index", 0, height - 5, note) }
  }

  private func drawLog(of state: RaftState, y: Double, _ svg: inout Markup) {
    let log = state.log ?? LogOutline()
    let own = columns.prefix { $0.lowerBound <= log.last.index }
    for (place, column) in own.enumerated() {
      let first = log.term(at: column.lowerBound)
      let term = first == log.term(at: column.upperBound) ? first : nil
      let style =
        (term.map(Theme.style(ofTerm:)) ?? "") + (column.upperBound <= log.snapshot.index ? " snapshot" : "")
      svg.box("entry \(style)", x(ofColumn: place), y, cellWidth, Self.cellHeight)
      let text = column.count > 1 ? "…" : term.map { "\($0)" } ?? ""
      svg.label("", x(ofColumn: place) + cellWidth / 2, y + 15, text, anchor: .middle)
    }
    let committed = own.count { $0.upperBound <= state.committedIndex }
    if committed > 0 { svg.box("commit", logLeft, y + Self.cellHeight, Double(committed) * cellWidth, 3) }
    if let commit = state.commit, commit > 0 {
      svg.label("index", x(ofColumn: own.count) + 8, y + 15, "commit \(commit)")
    }
  }
}

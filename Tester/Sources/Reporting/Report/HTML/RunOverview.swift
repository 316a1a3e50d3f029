import EddyHistory
import EddyRaftLab
import EddyTiming
import EddyVerdicts

/// The timeline of a report: one labelled track for each fault and for each node, on a common axis of time.
struct RunOverview {
  private let recording: Recording
  private let failure: FailurePoint?
  /// The history entries that show the first anomaly.
  private let operations: [Int]
  /// The numbers of the faults that the cause names.
  private let deciding: [Int]
  private let records: [RecordMark]
  private let range: ClosedRange<Instant>
  /// By node; empty for a run without Raft states.
  private let roles: [[RolePeriod]]

  /// The most tracks of each kind.
  private static let limit = (faults: 8, nodes: 10)
  /// Marks that are closer than this part of the width are drawn once.
  private static let resolution = 500.0

  /// Nil for a run without faults, test commands, assertions and Raft states.
  init?(_ recording: Recording, failure: FailurePoint?, operations: [Int], deciding: [Int]) {
    let history = recording.history
    self.recording = recording
    self.failure = failure
    self.deciding = deciding
    self.operations = operations.filter(history.indices.contains)
    records = recording.recordMarks
    let hasRoles = recording.raft.isDrawable
    let ends = [
      failure?.time, records.last?.time, recording.marks.last?.time, hasRoles ? recording.raft.end : nil,
      history.isEmpty ? nil : history[history.count - 1].time,
    ].compactMap(\.self)
    guard !history.faults.isEmpty || !records.isEmpty || hasRoles, let end = ends.max() else { return nil }
    let start = min(.zero, end - .milliseconds(100), failure?.time ?? .zero)
    range = start...end
    roles = hasRoles ? recording.raft.rolePeriods(in: range) : []
  }

  /// The position of a time, as a percentage of the width.
  private func position(_ time: Instant) -> Double {
    let elapsed = min(max(time, range.lowerBound), range.upperBound) - range.lowerBound
    return 1 + 97 * Double(elapsed.nanoseconds) / Double((range.upperBound - range.lowerBound).nanoseconds)
  }

  private func x(_ time: Instant) -> String { "\(position(time).short(2))%" }

  func write(_ page: inout Markup) {
    page.element("div", ["class": "timeline", "role": "group", "aria-label": "Timeline"]) { timeline in
      writeAxis(&timeline)
      writeFailure(&timeline)
      writeFaults(&timeline)
      let isInvolved = { (node: Int) in
        node == failure?.node
          || recording.history.faults.contains { $0.record.victims.contains(recording.nodes[node]) }
      }
      let all = recording.nodes.indices
      let shown = (all.filter { $0 == failure?.node } + all.filter(isInvolved) + all).uniqued().prefix(
        Self.limit.nodes)
      for node in shown.sorted() { writeTrack(of: node, &timeline) }
      timeline.element("p", ["class": "note"], text: legend(hiddenNodes: all.count - shown.count))
    }
  }

  private func legend(hiddenNodes: Int) -> String {
    let hasUpgrade: Bool = recording.history.faults.contains { $0.fault == Fault.upgrade }
    let parts: [String?] = [
      failure.map { "Red line: the failure at \($0.time.seconds)." },
      recording.history.faults.isEmpty ? nil : "Orange: faults.",
      deciding.isEmpty ? nil : "Outlined: the faults that the cause names.",
      hasUpgrade ? "Blue: the new version runs." : nil,
      recording.testRecord.commands.isEmpty ? nil : "Bars: test commands.",
      roles.isEmpty ? nil : "Green: leader. Purple: candidate.",
      recording.marks.isEmpty ? nil : "Ticks: log lines.",
      hiddenNodes > 0 ? "Not shown: \(hiddenNodes.counted("more \(recording.nodeNoun)"))." : nil,
    ]
    return parts.compactMap(\.self).joined(separator: " ")
  }

  private func track(
    _ label: String, link: String? = nil, _ page: inout Markup, _ draw: (inout Markup) -> Void
  ) {
    page.element("div", ["class": "track"]) { row in
      row.element("span", ["title": label]) { cell in
        if let link { cell.element("a", ["href": link], text: label) } else { cell.text(label) }
      }
      row.element("svg", ["aria-hidden": "true"]) { svg in
        draw(&svg)
        guard let failure else { return }
        svg.element(
          "line", ["class": "failed", "x1": x(failure.time), "x2": x(failure.time), "y1": "0", "y2": "100%"])
      }
    }
  }

  private func bar(
    _ style: String, _ start: Instant, _ end: Instant?, height: Int, title: String, _ svg: inout Markup
  ) {
    let width = max(0.3, position(end ?? range.upperBound) - position(start))
    let attributes: Markup.Attributes = [
      "class": style, "x": x(start), "width": "\(width.short(2))%", "y": "\((22 - height) / 2)",
      "height": "\(height)",
      "rx": "2",
    ]
    svg.element("rect", attributes) { $0.element("title", text: title) }
  }

  private func writeAxis(_ page: inout Markup) {
    let seconds = Double(range.lowerBound.nanoseconds) / 1e9...Double(range.upperBound.nanoseconds) / 1e9
    track("", &page) { svg in
      for tick in PlotScale(kind: .linear, range: seconds).ticks {
        let time = Instant(nanoseconds: Int(tick * 1e9))
        let anchor = position(time) < 5 ? "start" : position(time) > 93 ? "end" : "middle"
        svg.element("text", ["x": x(time), "y": "15", "text-anchor": anchor], text: "\(tick.short(3)) s")
      }
    }
  }

  /// Of many faults, the deciding ones get their own tracks, or else the last ones before the failure.
  private func writeFaults(_ page: inout Markup) {
    let faults = Array(zip(recording.history.faults, recording.faultNumbers))
    let end = failure.map { failure in faults.count { $0.0.start <= failure.time } } ?? 0
    let first = max(0, end - Self.limit.faults)
    let recent = Array(first..<min(faults.count, first + Self.limit.faults))
    let named: [Int] = faults.indices.filter { deciding.contains(faults[$0].1) }
    let shown: [Int] = named.isEmpty || recent.count == faults.count ? recent : named
    func draw(_ index: Int, _ svg: inout Markup) {
      let (fault, number) = faults[index]
      let title = "fault \(number), from \(fault.start.seconds) to \(fault.end?.seconds ?? "the end")"
      let style = deciding.isEmpty ? "fault" : deciding.contains(number) ? "fault deciding" : "fault faded"
      bar(style, fault.start, fault.end, height: 12, title: title, &svg)
    }
    for index in shown {
      let (fault, number) = faults[index]
      track("fault \(number): \(recording.label(of: fault))", link: "#fault-\(number)", &page) {
        draw(index, &$0)
      }
    }
    let others = faults.indices.filter { !shown.contains($0) }
    guard !others.isEmpty else { return }
    track(others.count.counted("other fault"), link: "#faults", &page) { svg in
      for index in thinned(others, by: { faults[$0].0.start }) { draw(index, &svg) }
    }
  }

  private func thinned<Element>(_ elements: [Element], by time: (Element) -> Instant) -> [Element] {
    var columns: Set<Int> = []
    return elements.filter {
      range.contains(time($0)) && columns.insert(Int(position(time($0)) * Self.resolution / 100)).inserted
    }
  }

  private func writeTrack(of node: Int, _ page: inout Markup) {
    let name = recording.nodes[node]
    track(name, &page) { svg in
      svg.element("line", ["x1": "1%", "x2": "98%", "y1": "11", "y2": "11"])
      let faults = recording.history.faults.filter { $0.record.victims.contains(name) }
      writeVersions(faults, &svg)
      for fault in thinned(faults, by: \.start) {
        bar("down", fault.start, fault.end, height: 18, title: recording.label(of: fault), &svg)
      }
      for line in thinned(recording.marks.filter { $0.node == node }, by: \.time) {
        svg.element(
          "line", ["class": "logged", "x1": x(line.time), "x2": x(line.time), "y1": "7", "y2": "15"])
      }
      writeRoles(of: node, &svg)
      let commands = recording.testRecord.commands.filter { $0.node == node }
      for command in thinned(commands.filter { $0.failure == nil }, by: \.start)
        + commands.filter({ $0.failure != nil }).prefix(20)
      {
        let style = command.failure != nil ? "failed" : command.ending == .killed ? "killed" : "passed"
        bar(style, command.start, command.end, height: 6, title: "\(command.name) \(command.outcome)", &svg)
      }
      writeEvidence(on: node, &svg)
    }
  }

  /// - Parameter faults: Those of one node.
  private func writeVersions(_ faults: [FaultInterval], _ svg: inout Markup) {
    for (index, upgrade) in faults.enumerated() where upgrade.fault == Fault.upgrade {
      guard let start = upgrade.end else { continue }
      let rollback: FaultInterval? = faults[index...].first(where: { $0.fault == Fault.rollback })
      bar("upgraded", start, rollback?.end, height: 12, title: "new version from \(start.seconds)", &svg)
    }
  }

  private func writeRoles(of node: Int, _ svg: inout Markup) {
    guard roles.indices.contains(node) else { return }
    for role in [RaftState.Role.candidate, .leader] {
      // Of the periods that start in one column, only the last can be long.
      let periods = roles[node].reversed().filter { $0.status.role == role }
      for period in thinned(periods, by: { max($0.start, range.lowerBound) }) {
        bar("role-\(role.rawValue)", period.start, period.end, height: 10, title: period.status.title, &svg)
      }
    }
  }

  private func writeFailure(_ page: inout Markup) {
    guard let failure else { return }
    track("failure", &page) { svg in
      var taken: [ClosedRange<Double>] = []
      writePoint("failed", at: failure.time, failure.label.visible(limit: 48), avoiding: &taken, &svg)
    }
  }

  /// The operations on a node that the anomaly cites.
  private func writeEvidence(on node: Int, _ svg: inout Markup) {
    var taken: [ClosedRange<Double>] = []
    for index in operations.dropFirst().prefix(20)
    where recording.history[index].node == recording.nodes[node] {
      let entry = recording.history[index]
      let label = "\(entry.function.visible(limit: 20)) (operation \(index))"
      writePoint("cited", at: entry.time, label, avoiding: &taken, &svg)
    }
    if let failure, failure.node == node {
      svg.element("circle", ["class": "failed", "cx": x(failure.time), "cy": "11", "r": "4"])
    }
  }

  /// A label that would overlap another label is left to the tooltip.
  private func writePoint(
    _ style: String, at time: Instant, _ label: String, avoiding taken: inout [ClosedRange<Double>],
    _ svg: inout Markup
  ) {
    svg.element("circle", ["class": style, "cx": x(time), "cy": "11", "r": "5"]) {
      $0.element("title", text: "\(time.seconds): \(label)")
    }
    // A character takes about 1% of the width.
    let (center, width) = (position(time), Double(label.count))
    let isLeft = center + width > 98
    let span = isLeft ? center - width...center : center...center + width
    guard !taken.contains(where: span.overlaps) else { return }
    taken.append(span)
    let attributes: Markup.Attributes = [
      "class": "label", "x": x(time), "dx": isLeft ? "-9" : "9", "y": "15",
      "text-anchor": isLeft ? "end" : "start",
    ]
    svg.element("text", attributes, text: label)
  }
}

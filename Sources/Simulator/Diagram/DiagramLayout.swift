import EddyNetwork
import EddyRecords
package import EddyTiming

/// The positions of the lanes and the events of a diagram, in pixels.
///
/// Time runs downwards: a run is long and has few lanes, a page scrolls that way, and lane names stand side
/// by side. Order is exact: an event that happens before another is higher, and two events of a lane have
/// different positions unless they have the same kind, instant and depth. Distance grows with the logarithm
/// of time, so that microseconds and seconds are both visible.
package struct DiagramLayout {
  /// A position on the time axis.
  struct Row {
    var time: Instant
    var y: Double
    /// The time since the previous row.
    var gap: Duration
  }

  /// The first row of each instant, in the order of time.
  private(set) var rows: [Row] = []
  /// By index of a drawn lane in the timeline: its horizontal position.
  package private(set) var laneX: [Int: Double] = [:]
  package private(set) var width = 0.0
  package let top: Double
  package private(set) var bottom: Double
  /// The mean distance of adjacent lanes.
  let spacing: Double

  private var eventY: [Int: Double] = [:]
  private var entryY: [Int: Double] = [:]

  /// The width of the time axis, on the left.
  static let axisWidth = 84.0
  /// The space beside the outermost lanes.
  static let margin = 64.0
  /// The distance between an event and one that it causes at the same instant. Smaller if there are many
  /// messages.
  private let rowHeight: Double
  private static let laneGap = 8.0
  /// The same before an entry of the record, which has a label.
  private static let markGap = 13.0
  /// The room for the label of an operation that the picture is about.
  static let citedLabelWidth = 200.0

  init(_ content: DiagramContent, boundaries: [Instant], left: Double, top: Double) {
    let timeline: Timeline = content.timeline
    self.top = top
    bottom = top
    rowHeight = content.messages.count > 200 ? 10 : 16
    spacing = min(130, max(50, 1040 / Double(max(1, content.lanes.count))))
    placeLanes(
      timeline, content.lanes, left: left, labelWidth: content.cited.isEmpty ? 0 : Self.citedLabelWidth + 24)
    placeRows(timeline, Self.drawnEvents(timeline, content), boundaries)
  }

  /// The vertical position of an event; nil if it is not drawn. O(1).
  package func y(ofEvent index: Int) -> Double? { eventY[index] }

  /// The vertical position of an invocation or completion, by its index in the history; nil if it is not
  /// drawn. O(1).
  package func y(ofEntry index: Int) -> Double? { entryY[index] }

  /// The vertical position of a time: that of the first row at or after it. O(log n).
  package func y(at time: Instant) -> Double {
    let index = rows.partitioningIndex { $0.time >= time }
    return index < rows.count ? rows[index].y : bottom
  }

  /// The vertical position of a time between those of the rows around it. It does not decrease with time. O(log n).
  package func y(between time: Instant) -> Double {
    let next = rows.partitioningIndex { $0.time > time }
    guard next > 0 else { return top }
    let before = rows[next - 1]
    guard next < rows.count else { return before.time == time ? before.y : bottom }
    return before.y + (rows[next].y - before.y) * ((time - before.time) / (rows[next].time - before.time))
  }

  /// Places the lanes. A client is close to its node, on the left of it, with room for the labels of its
  /// operations on its left.
  private mutating func placeLanes(_ timeline: Timeline, _ lanes: [Int], left: Double, labelWidth: Double) {
    let isClientFirst = lanes.first.map { timeline.lanes[$0].role == .client } ?? false
    var x = left + (isClientFirst ? max(Self.margin, spacing * 1.5, labelWidth) : Self.margin)
    for (index, lane) in lanes.enumerated() {
      if index > 0 {
        let isTogether =
          timeline.lanes[lane].node != nil
          && timeline.lanes[lane].node == timeline.lanes[lanes[index - 1]].node
        x += spacing * (isTogether ? 0.5 : 1.5)
      }
      laneX[lane] = x
    }
    width = x + Self.margin
  }

  private static func drawnEvents(_ timeline: Timeline, _ content: DiagramContent) -> [Int] {
    var isDrawn = Array(repeating: false, count: timeline.events.count)
    for message in content.messages {
      for event in timeline.events(of: message) { isDrawn[event] = true }
    }
    for mark in content.marks { isDrawn[mark] = true }
    let history = timeline.history
    var entries = Set(content.operations)
    for invocation in content.operations {
      if let completion = history.completion(of: history[invocation]) {
        entries.insert(completion.index)
      }
    }
    return timeline.events.indices.filter { index in
      let event = timeline.events[index]
      let isEntry = event.kind == .invoke || event.kind == .complete
      return isDrawn[index]
        || isEntry && entries.contains(event.subject) && content.window.contains(event.time)
    }
  }

  private mutating func placeRows(_ timeline: Timeline, _ drawn: [Int], _ boundaries: [Instant]) {
    var boundaries = boundaries.sorted()[...]
    var last: (time: Instant, depth: Int)?
    var lastOnLane: [Int: Double] = [:]
    var y = top
    func advance(_ time: Instant, _ depth: Int) -> Duration? {
      defer { last = (time, depth) }
      guard let last else { return .zero }
      if last.time < time {
        y += distance(time - last.time)
        return time - last.time
      }
      if last.depth < depth { y += rowHeight }
      return nil
    }
    var start = drawn.startIndex
    while start < drawn.endIndex {
      let (time, depth) = (timeline.events[drawn[start]].time, timeline.events[drawn[start]].depth)
      while let boundary = boundaries.first, boundary <= time {
        boundaries.removeFirst()
        if boundary < time, let gap = advance(boundary, 0) {
          rows.append(Row(time: boundary, y: y, gap: gap))
        }
      }
      let gap = advance(time, depth)
      let row = Self.row(of: drawn[start...], timeline)
      for index in row { y = max(y, minimumY(index, timeline, lastOnLane)) }
      for index in row {
        eventY[index] = y
        let event = timeline.events[index]
        lastOnLane[event.lane] = y
        if event.kind == .invoke || event.kind == .complete { entryY[event.subject] = y }
      }
      if let gap { rows.append(Row(time: time, y: y, gap: gap)) }
      start = row.endIndex
    }
    for boundary in boundaries {
      if let gap = advance(boundary, 0) { rows.append(Row(time: boundary, y: y, gap: gap)) }
    }
    bottom = y
  }

  /// The first events, which share a position: those of one instant and depth, up to an invocation on a lane on which
  /// another operation has just ended. Else its request would touch both boxes. An entry of the record has a row of its own.
  private static func row(of drawn: ArraySlice<Int>, _ timeline: Timeline) -> ArraySlice<Int> {
    let first = timeline.events[drawn[drawn.startIndex]]
    if timeline.isLabel(drawn[drawn.startIndex]) { return drawn.prefix(1) }
    var completed: Set<Int> = []
    return drawn.prefix { index in
      let event = timeline.events[index]
      if event.kind == .complete { completed.insert(event.lane) }
      return (event.time, event.depth) == (first.time, first.depth) && !timeline.isLabel(index)
        && !(event.kind == .invoke && completed.contains(event.lane))
    }
  }

  /// The highest position that an event may have: below the previous event on its lane and below the send of
  /// its message.
  private func minimumY(_ index: Int, _ timeline: Timeline, _ lastOnLane: [Int: Double]) -> Double {
    let event = timeline.events[index]
    let gap = timeline.isLabel(index) ? Self.markGap : Self.laneGap
    var minimum = lastOnLane[event.lane].map { $0 + gap } ?? top
    if event.kind == .receive || event.kind == .drop, let sent = eventY[timeline.sends[event.subject]] {
      minimum = max(minimum, sent + rowHeight)
    }
    return minimum
  }

  /// The distance for a gap: 1 px for microseconds, 5 px for 1 ms, 29 px for 100 ms, 57 px for 10 s. About
  /// half of that if there are many messages.
  private func distance(_ gap: Duration) -> Double {
    1 + rowHeight * 0.875 * Double.log(1 + gap.milliseconds) / Double.log(10)
  }
}

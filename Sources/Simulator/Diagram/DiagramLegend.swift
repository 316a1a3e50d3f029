import EddyNetwork
import EddyRecords
import EddyTiming

/// The head of a diagram: its title, what it omits, and the meaning of its symbols.
///
/// Only symbols that occur in the picture are explained.
package struct DiagramLegend {
  /// The meaning of a layer's symbol, which is drawn around the point (13, 10).
  package typealias Entry = (text: String, symbol: (inout Markup) -> Void)

  let title: String
  /// By message type: its class in the style sheet. `t0`, `t1`, … for traffic between nodes and services, the
  /// most frequent first; `tc` for traffic of clients.
  let classOfType: [String: String]
  private(set) var height = 0.0

  private var lines: [String] = []
  private var items: [Item] = []
  private let width: Double

  private struct Item {
    var symbol: Symbol
    var text: String
    var x = 0.0
    var y = 0.0
  }

  private enum Symbol {
    case message(String)
    case lost, pending, duplicate
    case operation(String)
    case mark
    case fault(String)
    case custom((inout Markup) -> Void)
    case note

    var width: Double { if case .note = self { 0 } else { 30 } }
  }

  private static let titleHeight = 22.0
  private static let lineHeight = 16.0
  private static let itemHeight = 20.0
  private static let textSize = 11.0

  init(_ content: DiagramContent, _ faults: [FaultInterval], _ others: [Entry], width: Double) {
    let timeline: Timeline = content.timeline
    self.width = width
    let messages = content.messages.map { timeline.messages[$0] }
    let (from, to) = (content.window.lowerBound.clock, content.window.upperBound.clock)
    func part(_ count: Int, of all: Int, _ noun: String) -> String {
      (count < all ? "\(count.grouped) of " : "") + all.counted(noun)
    }
    let (operations, entries) = (
      timeline.history.invocationCount, timeline.marks.count - timeline.logLineCount
    )
    let labelCount: Int = content.marks.count(where: timeline.isLabel)
    let parts = [
      part(messages.count, of: timeline.messages.count, "message"),
      operations == 0 && entries > 0 ? nil : part(content.operations.count, of: operations, "operation"),
      entries == 0 ? nil : part(labelCount, of: entries, "mark"),
    ]
    let counts: String = "\(parts.compactMap(\.self).enumerated(limit: 3)) shown"
    title = "\(content.title ?? counts), \(from) to \(to)"
    let types = Self.types(timeline, content)
    classOfType = types.classOfType
    let notShown = content.omissions.map(\.description).joined(separator: "; ")
    let sentences = content.notes + (notShown.isEmpty ? [] : ["Not shown: \(notShown)."])
    lines = sentences.isEmpty ? [] : wrap(sentences.joined(separator: " "), width: width, size: Self.textSize)
    for (type, count) in types.counts {
      items.append(Item(symbol: .message(classOfType[type] ?? "tc"), text: "\(type) (\(count.grouped))"))
    }
    if messages.contains(where: { !$0.dropped.isEmpty }) { items.append(Item(symbol: .lost, text: "lost")) }
    if messages.contains(where: { $0.received.count > 1 }) {
      items.append(Item(symbol: .duplicate, text: "duplicate"))
    }
    if messages.contains(where: { $0.received.isEmpty && $0.dropped.isEmpty }) {
      items.append(Item(symbol: .pending, text: "in flight at the end"))
    }
    addOperations(timeline, content)
    addFaults(timeline, faults)
    items += others.map { Item(symbol: .custom($0.symbol), text: $0.text) }
    if content.marks.count > labelCount { items.append(Item(symbol: .mark, text: "log line")) }
    items.append(
      Item(
        symbol: .note,
        text: "Time runs downward. The order is exact, but distances are not to scale. Hover for details."))
    flow()
  }

  private static func types(
    _ timeline: Timeline, _ content: DiagramContent
  ) -> (counts: [(type: String, count: Int)], classOfType: [String: String]) {
    var (servers, clients): ([String: Int], [String: Int]) = ([:], [:])
    for index in content.messages {
      let type = timeline.messages[index].type
      let link = timeline.links[index]
      if timeline.isClient(link.from) || timeline.isClient(link.to) {
        clients[type, default: 0] += 1
      } else {
        servers[type, default: 0] += 1
      }
    }
    func sorted(_ counts: [String: Int]) -> [(type: String, count: Int)] {
      counts.map { (type: $0.key, count: $0.value) }.sorted { ($1.count, $0.type) < ($0.count, $1.type) }
    }
    var classes: [String: String] = [:]
    for (type, _) in sorted(clients) { classes[type] = "tc" }
    // If there are more types than colours, the last types share a colour; tooltips show their names.
    let last = Theme.kindCount - 1
    for (index, entry) in sorted(servers).enumerated() { classes[entry.type] = "t\(min(index, last))" }
    let onlyClients = sorted(clients).filter { servers[$0.type] == nil }
    let all = sorted(servers).map { (type: $0.type, count: $0.count + (clients[$0.type] ?? 0)) } + onlyClients
    return (all, classes)
  }

  private mutating func addOperations(_ timeline: Timeline, _ content: DiagramContent) {
    let styles = Set(content.operations.map(timeline.style))
    for style in OutcomeStyle.allCases where styles.contains(style) {
      items.append(
        Item(symbol: .operation(style.rawValue), text: style == .ok ? "operation: ok" : style.name))
    }
  }

  private mutating func addFaults(_ timeline: Timeline, _ faults: [FaultInterval]) {
    let entries = Set(faults.flatMap { $0.record.legend(among: timeline.nodes) })
    for entry in entries.sorted(by: { ($0.tint, $0.text) < ($1.tint, $1.text) }) {
      items.append(Item(symbol: .fault(entry.tint.style), text: entry.text))
    }
  }

  private mutating func flow() {
    var (x, y) = (0.0, Self.titleHeight + Double(lines.count) * Self.lineHeight + 6)
    for index in items.indices {
      let itemWidth = items[index].symbol.width + textWidth(items[index].text, size: Self.textSize) + 20
      if x > 0, x + itemWidth > width { (x, y) = (0, y + Self.itemHeight) }
      (items[index].x, items[index].y) = (x, y)
      x += itemWidth
    }
    height = y + Self.itemHeight
  }
}

// MARK: - Drawing

extension DiagramLegend {
  /// Draws the head with its upper left corner at the origin.
  func draw(into svg: inout Markup) {
    svg.label("title", 0, 14, title)
    for (index, line) in lines.enumerated() {
      let y = Self.titleHeight + Double(index + 1) * Self.lineHeight - 4
      svg.label("muted", 0, y, line)
    }
    for item in items {
      svg.element("g", ["transform": "translate(\(px: item.x),\(px: item.y))"]) { svg in
        Self.draw(item.symbol, &svg)
        svg.label("muted", item.symbol.width, 14, item.text)
      }
    }
  }

  private static func draw(_ symbol: Symbol, _ svg: inout Markup) {
    func message(_ style: String, _ path: String, _ pathStyle: String? = nil, cross: Bool = false) {
      svg.element("g", ["class": "m \(style)"]) { svg in
        if let pathStyle {
          svg.path(pathStyle, path)
        } else {
          svg.path("", path)
        }
        if cross { svg.path("cross", "M14 6l8 8m0-8l-8 8") }
      }
    }
    switch symbol {
    case .message(let style): message(style, "M2 10H22M17 7L22 10L17 13")
    case .lost: message("tc", "M2 10H18", cross: true)
    case .pending: message("tc", "M2 10H22", "pending")
    case .duplicate: message("tc", "M2 10H22M17 7L22 10L17 13", "dup")
    case .operation(let style):
      svg.element("g", ["class": "op \(style)"]) {
        $0.box("", 5, 2, 14, 16, radius: 3)
      }
    case .mark:
      svg.element("g", ["class": "mark"]) { $0.path("", "M8 10l5-5l5 5l-5 5z") }
    case .fault(let style):
      svg.box(style, 5, 2, 16, 16, radius: 2)
    case .custom(let draw): draw(&svg)
    case .note: break
    }
  }
}

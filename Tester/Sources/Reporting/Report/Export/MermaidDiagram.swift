import EddyHistory
import EddyNetwork
import EddyTiming

/// A run, or the part that a filter selects, as a sequence diagram in Mermaid's notation, for texts in Markdown.
///
/// Every message is a line, in the order in which messages arrive or are lost. An arrow is a delivery, dashed for a
/// further copy; a cross is a loss, with its reason. Notes are operations that end, faults, log lines, and what the
/// diagram omits. Names and labels of nodes are escaped: they cannot end a line or begin a directive.
///
/// Mermaid refuses a diagram of more than ``largestText`` characters unless its page is configured otherwise.
package struct MermaidDiagram: Sendable {
  /// The number of messages by default.
  package static let defaultLimit = 200
  /// The largest number of characters that Mermaid draws by default (its `maxTextSize`).
  package static let largestText = 50_000

  /// The diagram's source, which ends with a newline.
  package let text: String
  /// The items that the diagram omits, as its notes list them.
  package let omissions: [DiagramContent.Omission]
  /// The number of messages drawn.
  package let messageCount: Int

  /// - Complexity: O(n log n) in the messages of the recording.
  package init(_ recording: Recording, filter: DiagramFilter = DiagramFilter(limit: defaultLimit)) {
    let trace = Trace(recording)
    let selection = DiagramSelection(trace, filter)
    omissions = selection.omissions
    messageCount = selection.messages.count
    text = MermaidWriter(trace, selection).text
  }
}

/// Writes the lines of a diagram.
private struct MermaidWriter {
  private let trace: Trace
  private let selection: DiagramSelection
  /// The numbers of the lanes drawn, by their indices.
  private var places: [Int: Int] = [:]
  /// The lines with their time; equal times keep the order of insertion.
  private var lines: [(time: Instant, text: String)] = []

  init(_ trace: Trace, _ selection: DiagramSelection) {
    self.trace = trace
    self.selection = selection
    for (place, lane) in selection.lanes.enumerated() { places[lane] = place }
    addFaults()
    for message in selection.messages { add(message) }
    for operation in selection.operations { add(operation: trace.recording.history[operation]) }
    for mark in selection.marks {
      let event = trace.events[mark]
      note(trace.recording.marks[event.subject].text, over: event.lane, at: event.time)
    }
  }

  var text: String {
    var all = ["sequenceDiagram"]
    for (place, lane) in selection.lanes.enumerated() {
      all.append("  participant p\(place) as \(trace.lanes[lane].name.mermaid)")
    }
    if !selection.lanes.isEmpty {
      for omission in selection.omissions { all.append(noteOverAll("not shown: \(omission)")) }
    }
    let order = lines.enumerated().sorted { ($0.element.time, $0.offset) < ($1.element.time, $1.offset) }
    all += order.map { "  \($0.element.text)" }
    return all.joined(separator: "\n") + "\n"
  }

  // MARK: Messages

  private mutating func add(_ index: Int) {
    let (message, link) = (trace.recording.messages[index], trace.links[index])
    guard let from = places[link.from], let to = places[link.to] else { return }
    func line(_ arrow: String, _ text: String) -> String {
      "p\(from)\(arrow)p\(to): \("\(message.type) \(text)".mermaid)"
    }
    let start = message.sent.clock
    for (copy, time) in message.received.enumerated() {
      let times = time == message.sent ? start : "\(start) to \(time.clock)"
      lines.append((time, line(copy == 0 ? "->>" : "-->>", copy == 0 ? times : "\(times), again")))
    }
    for drop in message.dropped {
      lines.append((drop.time, line("-x", "\(start), lost \(drop.time.clock) by \(drop.reason.rawValue)")))
    }
    if message.received.isEmpty, message.dropped.isEmpty {
      lines.append((message.sent, line("--x", "\(start), never received")))
    }
  }

  // MARK: Notes

  private mutating func add(operation: Operation) {
    guard let lane = trace.lane(ofEntry: operation.index) else { return }
    let completion = trace.recording.history.completion(of: operation)
    let outcome = completion.map { "\($0.kind.rawValue) after \(($0.time - operation.time).short)" }
    note(
      "\(operation.label(completion)): \(outcome ?? "never completed")", over: lane,
      at: completion?.time ?? operation.time)
  }

  private mutating func addFaults() {
    guard !selection.lanes.isEmpty else { return }
    for fault in trace.recording.history.faults where fault.overlaps(selection.window) {
      let scope = fault.record.scope(among: trace.recording.nodes)
      let text = "\(fault.record.title): \(scope)"
      lines.append((fault.start, noteOverAll("\(text) begins \(fault.start.clock)", isIndented: false)))
      guard let end = fault.end, end <= selection.window.upperBound else { continue }
      lines.append((end, noteOverAll("\(text) ends \(end.clock)", isIndented: false)))
    }
  }

  private mutating func note(_ text: String, over lane: Int, at time: Instant) {
    guard let place = places[lane] else { return }
    lines.append((time, "Note over p\(place): \(text.mermaid)"))
  }

  private func noteOverAll(_ text: String, isIndented: Bool = true) -> String {
    let last = selection.lanes.count - 1
    return "\(isIndented ? "  " : "")Note over p0\(last > 0 ? ",p\(last)" : ""): \(text.mermaid)"
  }
}

extension String {
  /// The text as a label or a name in a sequence diagram. All but letters, digits and a few signs are written as
  /// Mermaid's numeric entities, so that none of `;`, `#`, `%%`, `:` or `<` means anything.
  fileprivate var mermaid: String {
    var escaped = String.UnicodeScalarView()
    for scalar in visible(limit: 120).unicodeScalars {
      let isPlain = scalar.properties.isAlphabetic || scalar.properties.numericType != nil
      if isPlain || Self.plain.contains(scalar) {
        escaped.append(scalar)
      } else {
        escaped += "#\(scalar.value);".unicodeScalars
      }
    }
    return escaped.isEmpty ? "#8203;" : String(escaped)
  }

  private static let plain: Set<Unicode.Scalar> = [
    " ", ".", ",", "_", "-", "(", ")", "[", "]", "/", "→", "…", "|", "\u{FFFD}",
  ]
}

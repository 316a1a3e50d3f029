import EddyNetwork
import EddyNode
import EddyReport
import EddyTiming
import TesterSupport
import Testing

/// Reads the part of Mermaid's notation that a diagram may have: declarations, messages and notes. It is as strict as
/// Mermaid's own grammar where that gives a meaning to a sign: a label ends at a line feed or a semicolon, `#` begins an
/// entity, `%%` a comment.
private struct SequenceDiagram {
  var participants: [String: String] = [:]
  var lines: [(arrow: String, from: String, to: String, label: String)] = []
  var notes: [String] = []

  struct Failure: Error { var line: Substring }

  init(_ text: String) throws {
    var rest = text.split(separator: "\n", omittingEmptySubsequences: false)[...]
    guard rest.popFirst() == "sequenceDiagram", rest.popLast() == "" else {
      throw Failure(line: "the first or the last")
    }
    for line in rest {
      if let match = line.wholeMatch(of: /\ \ participant (p\d+) as (.+)/) {
        participants[String(match.1)] = try Self.label(match.2)
      } else if let match = line.wholeMatch(of: /\ \ Note over (p\d+)(?:,(p\d+))?: (.+)/) {
        for name in [match.1, match.2 ?? match.1] where participants[String(name)] == nil {
          throw Failure(line: line)
        }
        notes.append(try Self.label(match.3))
      } else if let match = line.wholeMatch(of: /\ \ (p\d+)(->>|-->>|-x|--x)(p\d+): (.+)/) {
        guard let from = participants[String(match.1)], let to = participants[String(match.3)] else {
          throw Failure(line: line)
        }
        lines.append((String(match.2), from, to, try Self.label(match.4)))
      } else {
        throw Failure(line: line)
      }
    }
  }

  /// The text of a label, with its entities decoded.
  private static func label(_ text: Substring) throws -> String {
    var decoded = ""
    var rest = text
    while let first = rest.first {
      if first == "#" {
        guard let entity = rest.prefixMatch(of: /#(\d+);/), let number = UInt32(entity.1),
          let scalar = Unicode.Scalar(number)
        else { throw Failure(line: text) }
        decoded.unicodeScalars.append(scalar)
        rest = rest[entity.range.upperBound...]
      } else {
        guard first.isLetter || first.isNumber || " .,_-()[]/→…|\u{FFFD}".contains(first) else {
          throw Failure(line: text)
        }
        decoded.append(first)
        rest.removeFirst()
      }
    }
    return decoded
  }
}

@Suite(.threaded) struct MermaidDiagramTests {
  private func read(_ recording: Recording, _ filter: DiagramFilter = DiagramFilter()) throws
    -> SequenceDiagram
  {
    try SequenceDiagram(MermaidDiagram(recording, filter: filter).text)
  }

  @Test func messagesAreLinesInTheOrderOfTheirArrival() throws {
    let diagram = try read(
      Recording(
        nodes: ["n0", "n1"], [op("write", "7", 10...40)],
        [
          message("c0", "n0", "write", 10, 10), message("n0", "n1", "slow", 12, 30, 35),
          message("n0", "n1", "fast", 15, 20), lost("n1", "n0", "gossip", 22, at: 25, .partition),
          message("n0", "c0", "write_ok", 40, 40), message("n1", "n0", "late", 41),
        ],
        nemesis: [
          .nemesis("start-partition", 21, #"{"kind":"one","isolated":{"n0":["n1"],"n1":["n0"]}}"#),
          .nemesis("stop-partition", 28),
        ]))
    expectEqual(diagram.participants.values.sorted(), ["c0", "n0", "n1"])
    expectEqual(
      diagram.lines.map { "\($0.from)\($0.arrow)\($0.to) \($0.label)" },
      [
        "c0->>n0 write 0.010 s", "n0->>n1 fast 0.015 s to 0.020 s",
        "n1-xn0 gossip 0.022 s, lost 0.025 s by partition",
        "n0->>n1 slow 0.012 s to 0.030 s", "n0-->>n1 slow 0.012 s to 0.035 s, again",
        "n0->>c0 write_ok 0.040 s",
        "n1--xn0 late 0.041 s, never received",
      ])
    expectEqual(
      diagram.notes,
      [
        "partition (one): n0 | n1 begins 0.021 s", "partition (one): n0 | n1 ends 0.028 s",
        "write 7: ok after 30 ms",
      ])
  }

  @Test func whatIsNotShownIsSaid() throws {
    let recording = Recording(
      nodes: ["n0", "n1"], (0..<20).map { message("n0", "n1", "gossip", $0, $0 + 1) })
    let diagram = MermaidDiagram(recording, filter: DiagramFilter(limit: 5))
    expectEqual(diagram.messageCount, 5)
    let read = try SequenceDiagram(diagram.text)
    expectEqual(read.lines.count, 5)
    expectEqual(read.notes, diagram.omissions.map { "not shown: \($0)" })
    expectContains(read.notes.first, "15 messages sent from")
    expectEmpty(try SequenceDiagram(MermaidDiagram(Recording(nodes: ["n0"], [])).text).lines)
  }

  /// Signs that mean something to Mermaid, to HTML or to a terminal.
  static let hostile = [
    "a;b", "#35;", "%%{init: {}}%%", "x\nn0->>n1: forged", "\"quoted\"", "<script>alert(1)</script>", "end",
    "wrap: x",
    "p0->>p1: x", "\u{202E}gnirts", "\u{2066}iso\u{2069}", "\u{1B}[31m", "\u{0}", "`x`", "@{ }", "a\\nb",
    "&lt;",
    "\u{2028}line", String(repeating: "y", count: 3_000),
    "e" + String(repeating: "\u{301}", count: 3_000), "",
  ]

  @Test(arguments: hostile) func whatNodesWriteStaysInItsLabel(text: String) throws {
    let type = try require(RawJSON(string: text).decoded().description.isEmpty ? nil : text)
    let recording = Recording(
      nodes: ["n0", "n1"], [op("write", RawJSON(string: text).description, 1...9)],
      [Trip(source: "n0", destination: "n1", type: type, sent: 2, received: [3])])
    let diagram = try read(recording)
    expectEqual(diagram.lines.count, 1)
    expectEach(diagram.participants.values) { ["c0", "n0", "n1"].contains($0) }
    let all = MermaidDiagram(recording).text
    expectEach(all.unicodeScalars) { $0 == "\n" || $0.properties.generalCategory != .control }
    expectNone(all.unicodeScalars) { $0.properties.generalCategory == .format }
    expectLess(all.unicodeScalars.count, 20_000)
    if text == "a;b" { expectPrefix(diagram.lines[0].label, "a;b 0.002 s") }
  }
}

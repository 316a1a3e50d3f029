import EddyCheckers
import EddyHistory
import EddyText
import EddyWire

/// Failures that only a node's log shows. They prove nothing, because a program can quote them, but the run is not valid.
package struct LoggedFailures {
  private static let assertion: [UInt8] = Array(#""antithesis_assert"#.utf8)
  /// The most bytes of an assertion that spans several lines.
  private static let indentedLimit: Int = 16 << 10
  private static let sanitizer: [UInt8] = Array("Sanitizer: ".utf8)
  private static let goRace: [UInt8] = Array("WARNING: DATA RACE".utf8)
  /// What Python and Java print when an exception ends a thread. Ruby raises it again in the thread that waits.
  private static let threadEnd: [UInt8] = Array("Exception in thread ".utf8)
  /// What Python logs when an exception has ended a task or a callback of asyncio for which nothing waits.
  private static let taskEnds: [[UInt8]] = [
    "Task exception was never retrieved", "Unhandled exception in client_connected_cb",
  ].map { Array($0.utf8) }
  /// The call follows it, with its arguments.
  private static let callbackEnd: [UInt8] = Array("Exception in callback ".utf8)
  private static let markers: [[UInt8]] = [
    Array(#""antithesis_"#.utf8), Array(#""eddy_operation""#.utf8), sanitizer, goRace,
  ]

  /// For each node, the first line with an assertion after other text that has failed or cannot be read.
  private var assertions: [Int: String] = [:]
  /// For each node, the lines so far of an assertion that is printed with indentation.
  private var indented: [Int: [UInt8]] = [:]
  /// For each node, the first report of a sanitizer.
  private var reports: [Int: String] = [:]

  /// For each node, the first line on a thread that an exception has ended.
  private var exceptions: [Int: String] = [:]

  /// Whether a part of a log may have such a failure, or a line for the test. O(length).
  package static func mayMatter(_ text: UnsafeRawBufferPointer) -> Bool {
    markers.contains { text.offset(of: $0) != nil }
  }

  /// Whether a line, which may be unfinished, has a whole failed assertion anywhere in it.
  package static func hasFailedAssertion(_ line: UnsafeRawBufferPointer) -> Bool {
    line.offset(of: assertion) != nil && QuotedAssertion.all(in: line).contains(.failed)
  }

  private mutating func findAssertion(in line: UnsafeRawBufferPointer, of node: Int) {
    let earlier: [UInt8] = indented.removeValue(forKey: node) ?? []
    let text: [UInt8] = earlier + line
    text.withUnsafeBytes { (bytes: UnsafeRawBufferPointer) in
      let found: [QuotedAssertion] = QuotedAssertion.all(in: bytes)
      let mayContinue: Bool = earlier.isEmpty ? found.last == .opened : found.contains { !$0.isRead }
      if mayContinue, !found.contains(.failed), text.count < Self.indentedLimit {
        indented[node] = text
      } else if found.contains(where: \.mayHaveFailed) {
        assertions[node] = Self.excerpt(of: bytes)
      }
    }
  }

  mutating func take(_ line: UnsafeRawBufferPointer, of node: Int) {
    if line.offset(of: Self.assertion) != nil || !indented.isEmpty && indented[node] != nil,
      assertions[node] == nil
    {
      findAssertion(in: line, of: node)
    }
    guard line.offset(of: Self.sanitizer) != nil || line.offset(of: Self.goRace) != nil, reports[node] == nil
    else { return }
    let text: String = Self.excerpt(of: line)
    let tool: Substring? = text.firstRange(of: "SUMMARY: ").map {
      text[$0.upperBound...].prefix { $0 != " " }
    }
    // A server need not free its memory before it exits.
    if tool?.dropFirst().hasSuffix("Sanitizer:") == true && !text.contains(" leaked in ")
      || text.hasSuffix("WARNING: DATA RACE")
    {
      reports[node] = text
    }
  }

  /// Takes a line that was logged before any fault.
  mutating func findException(in line: UnsafeRawBufferPointer, of node: Int) {
    guard exceptions[node] == nil else { return }
    if Self.taskEnds.contains(where: { line.offset(of: $0) != nil })
      || line.offset(of: Self.callbackEnd) != nil && line.contains(UInt8(ascii: "("))
    {
      exceptions[node] = Self.excerpt(of: line)
    }
    guard let start = line.offset(of: Self.threadEnd),
      start == 0 || line.first == UInt8(ascii: "[") && line[..<start].suffix(2).elementsEqual("] ".utf8)
    else { return }
    let text: String = Self.excerpt(of: line)
    // The exit code of a JVM says whether its main thread has failed.
    if text.hasSuffix(":") || text.contains(#"thread ""#) && !text.contains(#"thread "main""#) {
      exceptions[node] = text
    }
  }

  /// The gaps for the failures that the record does not account for.
  func items(beside record: TestRecord, nodes: [String]) -> [Evidence.Item] {
    var items: [Evidence.Item] = []
    var assertions: [Int: String] = assertions
    for (node, text) in indented.sorted(by: { $0.key < $1.key }) {
      text.withUnsafeBytes { (bytes: UnsafeRawBufferPointer) in
        if QuotedAssertion.all(in: bytes).contains(where: \.mayHaveFailed) {
          assertions[node] = Self.excerpt(of: bytes)
        }
      }
    }
    for (node, line) in assertions.sorted(by: { $0.key < $1.key })
    where !record.observations.contains(where: { $0.node == node && $0.isFailedAssertion }) {
      let gap: String =
        "\(nodes[node]) printed a failed or unreadable assertion after other text: \(line). Give each assertion its own line, or "
        + "write it to $ANTITHESIS_SDK_LOCAL_OUTPUT."
      items.append(
        Evidence.Item(.sdk, "assertions in the log of \(nodes[node])", count: 0, need: .everyRun, gap: gap))
    }
    for (node, line) in reports.sorted(by: { $0.key < $1.key })
    where !(record.commands + record.endedServices).contains(where: { $0.node == node && $0.failure != nil })
    {
      let gap: String =
        "\(nodes[node]) did not fail, but its log has a sanitizer's report: \(line). To end the program at a data race, "
        + "set TSAN_OPTIONS or GORACE to halt_on_error=1."
      items.append(
        Evidence.Item(.service, "sanitizers of \(nodes[node])", count: 0, need: .everyRun, gap: gap))
    }
    for (node, line) in exceptions.sorted(by: { $0.key < $1.key })
    where !(record.commands + record.endedServices).contains(where: { $0.node == node && $0.failure != nil })
    {
      let gap: String =
        "an uncaught exception ended a thread or task of \(nodes[node]) before any fault: `\(line)`. If that is expected, catch it."
      items.append(Evidence.Item(.service, "threads of \(nodes[node])", count: 0, need: .everyRun, gap: gap))
    }
    return items
  }

  private static func excerpt(of line: UnsafeRawBufferPointer) -> String {
    String(decoding: line.prefix(1_200), as: UTF8.self).withoutColors.shortened(to: 300)
  }
}

extension Observation {
  fileprivate var isFailedAssertion: Bool {
    if case .assertion(let assertion) = kind { assertion.fails } else { false }
  }
}

extension UnsafeRawBufferPointer {
  /// The first occurrence of a text that is not empty.
  func offset(of text: [UInt8]) -> Int? {
    var start = 0
    while count - start >= text.count,
      let next = UnsafeRawBufferPointer(rebasing: self[start...]).firstIndex(ofByte: text[0])
    {
      start += next
      var length = 1
      while length < text.count, start + length < count, self[start + length] == text[length] { length += 1 }
      if length == text.count { return start }
      start += 1
    }
    return nil
  }
}

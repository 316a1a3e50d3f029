extension TestMessage {
  static let tracebackTitle: String = "Traceback (most recent call last):"

  /// Of a chain of exceptions, the last one has failed the test.
  mutating func readTraceback(_ report: Lines) {
    let block: Lines = report.prefix { $0 != "Stdout:" && $0 != "Stderr:" }
    guard let start = block.lastIndex(of: Self.tracebackTitle) else { return }
    let stack: Lines = block[(start + 1)...].prefix { $0.hasPrefix(" ") }
    text = Array(block[stack.endIndex...])
    var earlier: Lines = block[..<start].filter { !$0.isEmpty }[...]
    while earlier.popLast()?.linksExceptions == true, let title = earlier.lastIndex(of: Self.tracebackTitle) {
      causes += earlier[(title + 1)...].drop { $0.hasPrefix(" ") }
      earlier = earlier[..<title]
    }
    // A bare assertion says nothing without its code.
    if text.first == "AssertionError", let frame = stack.lastIndex(where: { $0.hasPrefix("  File ") }) {
      text = ["AssertionError"] + stack[(frame + 1)...].prefix(1)
    }
    let frames: [String] = stack.reversed().filter { $0.hasPrefix("  File ") }
    place = .ofTest(function, in: frames.compactMap { StackFrame($0) })
  }

  /// A message, and then frames from the inside out.
  mutating func readStack(_ block: Lines) {
    // Jest shows the code between the two.
    text = block.prefix {
      !$0.isFrame && !($0.contains(" |") && Int($0.upTo(" |").drop { " >".contains($0) }) != nil)
    }
    causes = block.filter {
      $0.withoutMargins.hasPrefix("Caused by") || $0.withoutMargins.hasPrefix("[cause]")
    }
    let frames: Lines = block.drop { !$0.isFrame }.prefix { $0.isFrame }
    place = .ofTest(function, in: frames.compactMap { StackFrame($0) })
  }
}

extension String {
  var indentation: Int { utf8.prefix { $0 == 0x20 || $0 == 0x09 }.count }

  /// Whether it stands between two exceptions of a chain in Python.
  var linksExceptions: Bool {
    hasPrefix("During handling of the above") || hasPrefix("The above exception was")
  }

  var isFrame: Bool {
    guard indentation > 0 else { return false }
    let line: String = withoutMargins
    if line.hasPrefix("at ") { return true }
    let isLikely: Bool =
      line.hasPrefix("❯ ") || line.contains(":in ") || line.hasSuffix(")") && !line.contains(" ")
    return isLikely && StackFrame(line) != nil
  }
}

extension TestMessage {
  static let tracebackTitle: String = "Traceback (most recent call last):"

  /// Of a chain of exceptions, the last one has failed the test.
  mutating func readTraceback(_ report: Lines) {
    let block: Lines = report.prefix { $0 != "Stdout:" && $0 != "Stderr:" }
    guard let start = block.lastIndex(of: Self.tracebackTitle) else { return }
    let stack: Lines = block[(start + 1)...].prefix { $0.hasPrefix(" ") }
    text = Array(block[stack.endIndex...])
    // A bare assertion says nothing without its code.
    if text.first == "AssertionError", let frame = stack.lastIndex(where: { $0.hasPrefix("  File ") }) {
      text = ["AssertionError"] + stack[(frame + 1)...].prefix(1)
    }
    let frames: [String] = stack.reversed().filter { $0.hasPrefix("  File ") }
    place = .ofTest(function, in: frames.compactMap { PrintedPlace(in: $0) })
  }

  mutating func readPytest(_ failed: FailedTests.Test, _ all: Lines) {
    let title: String = failed.name.after(".py::")?.replacing("::", with: ".") ?? failed.name
    let file: String? = title == failed.name ? nil : failed.name.upTo("::")
    let summary: String? = failed.line.after("\(failed.name) - ")
    let part: String = failed.line.hasPrefix("ERROR") || title.hasPrefix("ERROR") ? "ERRORS" : "FAILURES"
    let reports: Lines = all.drop { $0.banner != part }.dropFirst()
    let report: Lines = reports.below { $0.hasPrefix("_") && $0.contains(" \(title) _") }.prefix {
      !$0.hasPrefix("-----") && $0.banner == nil
        && !($0.hasPrefix("_") && $0.hasSuffix("_") && $0.contains(where: \.isLetter))
    }
    if report.contains(where: { $0.hasPrefix("E  ") }) {
      readPytestReport(report, file: file)
    } else if !report.isEmpty {
      readTraceback(report)
    } else {
      readPytestLine(reports.prefix { $0.banner == nil }, start: summary?.upToLast("...") ?? "")
    }
    if text.isEmpty, let summary { text = [summary] }
    place = place ?? file.map { PrintedPlace(file: $0) }
  }

  /// The styles `long` and `short`.
  private mutating func readPytestReport(_ report: Lines, file: String?) {
    let last: Lines =
      report.split { $0.hasPrefix("During handling of the above") || $0.hasPrefix("The above exception was") }
      .last ?? []
    text = last.filter { $0.hasPrefix("E  ") }.map { String($0.dropFirst()) }
    let frames: [PrintedPlace] = last.compactMap { PrintedPlace(startOf: $0) }.filter { !$0.isInLibrary }
    place = frames.first { $0.file == file } ?? frames.first
  }

  /// The style `line`, which has no headings. Captured output may look the same, but has another message.
  private mutating func readPytestLine(_ reports: Lines, start: String) {
    let marked: String = reports.first?.following("E  ") ?? ""
    for line in reports {
      guard let found = PrintedPlace(startOf: line), let message = line.after(": "), message.hasPrefix(start),
        marked.isEmpty || marked.hasSuffix(message.withoutMargins)
      else { continue }
      (text, place) = ([message], found.isInLibrary ? nil : found)
      return
    }
  }
}

struct Pytest: TestRunner {
  static let hasUniqueNames: Bool = true
  static let advice: String =
    "Run pytest without -x, --maxfail or --stepwise, or skip the test that stops it."
  /// What it counts.
  private static let outcomes: [String] = [
    " failed", " passed", " skipped", " deselected", " xfailed", " xpassed", " warning", " error",
    " subtests",
  ]

  /// `pytest -rA` has headings for passed tests too.
  private var isInPasses: Bool = false

  static func isStarted(by step: [String]) -> Bool { step.contains("pytest") }

  func mark(in line: PrintedLine) -> RunnerMark? {
    guard line.depth == 0 else { return nil }
    // A run that died may have left its last line open.
    if line.last == "=", line.text.contains("= test session starts =") { return .start }
    switch line.first {
    case "0"..."9":
      let rest: Substring = line.text.drop(while: \.isNumber)
      return Self.outcomes.contains(where: { rest.hasPrefix($0) }) ? Self.totals(line.text) : nil
    case "!":
      let stops: Bool = line.text.containsAny("! stopping after ", "Interrupt", ".Exit: ")
      return stops ? .stop(.pytest, exitCode: 2) : nil
    case "=", "n", "I":
      let text: String = line.text.banner ?? line.text
      if text.hasPrefix("no tests ran in ") || text.hasPrefix("INTERNALERROR>") { return .error }
      return line.first == "=" ? Self.totals(text) : nil
    default: return nil
    }
  }

  private static func totals(_ text: String) -> RunnerMark? {
    guard Int(text.upTo(" ")) != nil, let time = text.after(" in ")?.upTo(" "),
      time.hasSuffix("s"), time.contains("."), Double(time.dropLast()) != nil
    else { return nil }
    return .end(of: .pytest, Counts(text.upTo(" in ")))
  }

  mutating func take(_ line: PrintedLine, into list: inout FailureList) -> Bool {
    switch line.first {
    case "=":
      if let title = line.text.banner { isInPasses = ["PASSES", "XPASSES", "XFAILURES"].contains(title) }
    case "_" where line.last == "_" && !isInPasses && line.text.contains("test"):
      guard let name = String(line.text.drop(while: { $0 == "_" })).following(" ")?.upToLast(" _") else {
        break
      }
      var test = FailedTest(name, in: line, of: .pytest)
      test.isSetup = name.hasSuffix(".py")
      list.add(heading: test, in: line)
    case "E", "F", "S":
      return list.add(Self.name(in: line.text), in: line, of: .pytest) {
        ($0.isSubtest, $0.isSetup) = (line.first == "S", $0.name.hasSuffix(".py"))
      }
    default: break
    }
    return false
  }

  private static func name(in line: String) -> String? {
    let subtest: String? = line.following("SUBFAIL")?.upTo(" - ").split(separator: " ").last.map {
      String($0)
    }
    guard let rest = line.following("FAILED ") ?? line.following("ERROR ") ?? subtest else { return nil }
    let name: String = rest.upTo(" - ")
    let file: String = name.upTo("::")
    guard file.hasSuffix(".py"), !file.contains(" ") else { return nil }
    // A log line may look like `ERROR app.py - cache miss`.
    guard name != file || name == rest || file.contains("test") else { return nil }
    // The parameters of a test may contain the separator.
    guard name.contains("["), !name.hasSuffix("]") else { return name }
    return rest.contains("] - ") ? rest.upTo("] - ") + "]" : rest
  }

  /// Whether a line of `pytest -v` reports a failed test.
  static func showsFailure(_ line: PrintedLine) -> Bool {
    guard line.text.contains(".py::") else { return false }
    let words: [Substring] = line.text.split(separator: " ")
    return words.count > 1 && words[0].contains(".py::") && ["FAILED", "ERROR"].contains(words[1])
  }

  static func isProgress(_ line: PrintedLine) -> Bool {
    let words: [Substring] = line.text.split(separator: " ")
    guard let first = words.first.map({ String($0) }) else { return false }
    if first.contains(".py::") || first.hasPrefix("[gw") { return true }
    return first.hasSuffix(".py")
      && (words.count == 1 || words[1].allSatisfy(".FEsxX".contains) || words[1] == "Fatal")
  }

  static func quoteBoundary(in line: PrintedLine) -> QuoteBoundary? {
    if line.text.hasPrefix("--") || line.text.hasPrefix("___") {
      if line.text.contains("- Captured ") { return .start }
      if line.text.contains(" coverage: platform ") { return .coverage }
      if line.first == "_" { return .heading }
    }
    let title: String? = line.text.banner
    if title == "short test summary info" { return .end }
    return line.text.hasSuffix("%]") || ["test session starts", "FAILURES", "ERRORS"].contains(title)
      ? .nextRun : nil
  }

  func hasPassedTests(_ words: [Substring]) -> Bool? {
    guard Int(words[0]) != nil,
      zip(words, words.dropFirst()).suffix(2).contains(where: { $0 == "in" && $1.hasSuffix("s") })
    else { return nil }
    return words.totalsHavePasses
  }
}

// MARK: - Messages

extension Pytest {
  static func read(_ report: TestReport, into message: inout TestMessage) {
    let failed: FailedTest = report.test
    let title: String = failed.name.after(".py::")?.replacing("::", with: ".") ?? failed.name
    let file: String? = title == failed.name ? nil : failed.name.upTo("::")
    let summary: String? = failed.line.after("\(failed.name) - ")
    let part: String = failed.line.hasPrefix("ERROR") || title.hasPrefix("ERROR") ? "ERRORS" : "FAILURES"
    let sections: Lines = report.all.drop { $0.banner != part }.dropFirst()
    let section: Lines = sections.below { $0.hasPrefix("_") && $0.contains(" \(title) _") }.prefix {
      !$0.hasPrefix("-----") && $0.banner == nil
        && !($0.hasPrefix("_") && $0.hasSuffix("_") && $0.contains(where: \.isLetter))
    }
    if section.contains(where: { $0.hasPrefix("E  ") }) {
      readFrames(section, file: file, into: &message)
    } else if !section.isEmpty {
      message.readTraceback(section)
    } else {
      readLine(sections.prefix { $0.banner == nil }, start: summary?.upToLast("...") ?? "", into: &message)
    }
    if message.text.isEmpty, let summary { message.text = [summary] }
    message.place = message.place ?? file.map { StackFrame(file: $0) }
  }

  /// The styles `long` and `short`.
  private static func readFrames(_ section: Lines, file: String?, into message: inout TestMessage) {
    let last: Lines = section.split(whereSeparator: \.linksExceptions).last ?? []
    message.causes = section.filter { $0.hasPrefix("E  ") }
    message.text = last.filter { $0.hasPrefix("E  ") }.map { String($0.dropFirst()) }
    let frames: [StackFrame] = last.compactMap { StackFrame(startOf: $0) }.filter { $0.origin == .program }
    message.place = frames.first { $0.file == file } ?? frames.first
  }

  /// The style `line`, which has no headings. Captured output may look the same, but has another message.
  private static func readLine(_ sections: Lines, start: String, into message: inout TestMessage) {
    let marked: String = sections.first?.following("E  ") ?? ""
    for line in sections {
      guard let found = StackFrame(startOf: line), let text = line.after(": "), text.hasPrefix(start),
        marked.isEmpty || marked.hasSuffix(text.withoutMargins)
      else { continue }
      (message.text, message.place) = ([text], found.origin == .program ? found : nil)
      return
    }
  }
}

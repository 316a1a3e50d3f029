/// Finds the failed tests in the output of pytest, unittest, go test, cargo test, Jest, Vitest, Mocha, node --test, RSpec,
/// Maven, Gradle, and runners that print TAP.
package struct FailedTests {
  package struct Test {
    package fileprivate(set) var name: String
    /// The line that reports it.
    package let line: String
    /// Its indentation, if the group that contains it is reported after it.
    fileprivate var depth = 0
  }

  package typealias Line = (number: Int, text: String)

  package static let lineLimit = 2_000
  /// Stands for the lines beyond the limit.
  package static let overflowNote = "… more tests failed than Eddy stores"
  /// TAP's mark of a test that may fail. It is split so that a search for unfinished work does not find it.
  private static let excuse: String = " # to" + "do"

  package private(set) var isIncomplete = false
  /// The failed checks of a script, such as `FAIL: too late`. Of those that differ only in IDs, it has the first.
  package private(set) var checks: [Line] = []
  private var checkPatterns: Set<[String]> = []
  private var found: [Test] = []
  private var sources: [Line] = []
  /// The headings above the output of failed tests. They count only if the runner lists no tests.
  private var headings: [(test: Test, source: Line)] = []
  private var count = 0
  private var jestFile: String?
  private var isInNodeSummary = false
  /// How many titles Mocha has yet to print, and the lines of the current one.
  private var mochaCount = 0
  private var mochaTitle: [String] = []

  package init(_ output: [String] = []) {
    for line in output { take(line) }
  }

  /// In the order of the output. A test may be listed twice.
  package var tests: [Test] { found.isEmpty ? headings.map { $0.test } : found }

  /// The lines from which the same tests can be read again, numbered from 0.
  package var lines: [Line] { found.isEmpty ? headings.map { $0.source } : sources }

  package mutating func take(_ printed: String) {
    defer { count += 1 }
    if printed == Self.overflowNote { isIncomplete = true }
    guard max(sources.count, headings.count) < Self.lineLimit else {
      isIncomplete = true
      return
    }
    let plain: String = printed.plainLine
    let line: String = plain.withoutMargins
    // `pytest -rA` has headings for passed tests too, which only its last line reveals.
    if !headings.isEmpty, line.contains(" passed"), line.contains(" in "), !line.contains(" failed"),
      !line.contains(" error")
    {
      headings = []
    }
    let depth: Int = plain.utf8.prefix(while: { $0 == UInt8(ascii: " ") }).count
    let source: Line = (number: count, text: plain)
    if takeMocha(line, depth) || takeSingle(line) || takeJest(line, depth) || takeNested(line, depth) {
      sources.append(source)
    } else if let name = Self.name(inHeading: line) {
      headings.append((test: Test(name: name, line: line), source: source))
    } else if FailureMessage.isFailedCheck(line), checks.count < Self.lineLimit {
      if checkPatterns.insert(line.messagePattern).inserted { checks.append(source) }
    }
  }

  // Each of the following methods returns whether it has used the line.

  private mutating func takeSingle(_ line: String) -> Bool {
    guard let name = Self.pythonName(in: line) ?? Self.name(in: line) else { return false }
    // Go reports a test before the subtests that made it fail.
    if let parent = found.last, name.hasPrefix(parent.name + "/") { found.removeLast() }
    found.append(Test(name: name, line: line))
    return true
  }

  /// After `2 failing`, each title begins with `1)`, has a line for each group, and ends with a colon.
  private mutating func takeMocha(_ line: String, _ depth: Int) -> Bool {
    if depth == 2, line.hasSuffix(" failing"), let number = Int(line.upTo(" failing")) {
      mochaCount = number
      return true
    }
    guard mochaCount > 0 else { return false }
    if mochaTitle.isEmpty {
      guard depth == 2, let number = Int(line.upTo(") ")), let rest = line.following("\(number)) ") else {
        return false
      }
      mochaTitle = [rest]
    } else {
      mochaTitle.append(line)
    }
    guard line.hasSuffix(":") else { return true }
    found.append(Test(name: String(mochaTitle.joined(separator: " ").dropLast()), line: line))
    mochaCount -= 1
    mochaTitle = []
    return true
  }

  /// Jest prints `● group › test` below `FAIL file`, and Vitest prints `FAIL file > group > test`.
  private mutating func takeJest(_ line: String, _ depth: Int) -> Bool {
    if let rest = line.following("FAIL ") {
      let file: String = rest.upTo(" > ").upTo(" [ ").upTo(" (")
      let endings: [String] = [".js", ".jsx", ".cjs", ".mjs", ".ts", ".tsx", ".cts", ".mts"]
      guard endings.contains(where: { file.hasSuffix($0) }) else { return false }
      jestFile = file
      if rest.upTo(" (") != file { found.append(Test(name: rest, line: line)) }
      return true
    }
    guard let file = jestFile, depth == 2, let name = line.following("● "), name != "Console" else {
      return false
    }
    found.append(Test(name: "\(file) › \(name)", line: line))
    return true
  }

  /// TAP and node --test report a group after its tests, which are indented.
  private mutating func takeNested(_ line: String, _ depth: Int) -> Bool {
    if line == "✖ failing tests:" {
      isInNodeSummary = true
      return true
    }
    guard let name = Self.nestedName(in: line) else { return false }
    let start: Int = found.lastIndex(where: { $0.depth <= depth }).map { $0 + 1 } ?? 0
    if start == found.count {
      let isRepeated: Bool = isInNodeSummary && found.contains(where: { $0.line == line })
      if isRepeated || line.hasPrefix("▶") { return false }
      found.append(Test(name: name, line: line, depth: depth))
      return true
    }
    for index in start..<found.count {
      found[index].name = "\(name) > \(found[index].name)"
      found[index].depth = depth
    }
    return true
  }
}

// MARK: - Names

extension FailedTests {
  private static func nestedName(in line: String) -> String? {
    if let rest = line.following("not ok ") {
      guard rest.first?.isNumber == true || rest.first == "-", !line.lowercased().contains(excuse) else {
        return nil
      }
      let title: String = String(rest.upTo(" # ").drop(while: \.isNumber)).withoutMargins
      let name: String = title.following("- ") ?? title
      if name.isEmpty { return rest }
      // `bats --timing` adds the duration.
      return name.hasSuffix("ms") && name.dropLast(2).last?.isNumber == true ? name.upToLast(" in ") : name
    }
    guard line.hasSuffix("ms)"), let rest = line.following("✖ ") ?? line.following("▶ ") else { return nil }
    return rest.upToLast(" (")
  }

  private static func pythonName(in line: String) -> String? {
    let subtest: String? = line.following("SUBFAIL")?.upTo(" - ").split(separator: " ").last.map {
      String($0)
    }
    if let rest = line.following("FAILED ") ?? line.following("ERROR ") ?? subtest {
      let name: String = rest.upTo(" - ")
      let file: String = name.upTo("::")
      guard file.hasSuffix(".py"), !file.contains(" ") else { return nil }
      // A log line may look like `ERROR app.py - cache miss`.
      guard name != file || name == rest || file.contains("test") else { return nil }
      // The parameters of a test may contain the separator.
      guard name.contains("["), !name.hasSuffix("]") else { return name }
      return rest.contains("] - ") ? rest.upTo("] - ") + "]" : rest
    }
    // unittest prints `method (module.Class)`, and then the values of a subtest.
    guard let rest = line.following("FAIL: ") ?? line.following("ERROR: ") else { return nil }
    let words: [Substring] = rest.split(separator: " ")
    guard words.count > 1, words[1].hasPrefix("("), words[1].hasSuffix(")") else { return nil }
    let name: String = words.prefix(2).joined(separator: " ")
    let signs: [String] = ["test", "Test", "setUp", "tearDown"]
    return signs.contains(where: { name.contains($0) }) ? name : nil
  }

  private static func name(in line: String) -> String? {
    if let rest = line.following("--- FAIL: ") { return rest.upTo(" (") }
    if line.hasSuffix(" failed]"), let rest = line.following("FAIL\t") { return rest }
    if let rest = line.following("rspec "), rest.contains(".rb") {
      return rest.following(rest.upTo(" # ") + " # ")
    }
    // Maven
    if line.hasSuffix("<<< FAILURE!") || line.hasSuffix("<<< ERROR!") {
      let rest: String = line.following("[ERROR] ") ?? line
      return rest.hasPrefix("Tests run:")
        ? nil : rest.upTo(" -- Time elapsed").upTo(" Time elapsed").withoutMargins
    }
    // Cargo, Cargo with --quiet, and Gradle
    guard line.hasSuffix(" FAILED") else { return nil }
    if line.hasSuffix(" ... FAILED") { return line.following("test ")?.upTo(" ... ") }
    if line.hasSuffix(" --- FAILED") { return line.upTo(" --- ") }
    let next: Character? = line.following(line.upTo(" > ") + " > ")?.first
    return next?.isNumber == false ? line.upToLast(" FAILED") : nil
  }

  /// `---- name stdout ----` of Cargo, or `___ name ___` of pytest.
  private static func name(inHeading line: String) -> String? {
    if line.hasSuffix(" stdout ----") { return line.following("---- ")?.upTo(" stdout ----") }
    guard line.hasPrefix("_"), line.hasSuffix("_"), line.contains("test") else { return nil }
    return String(line.drop(while: { $0 == "_" })).following(" ")?.upToLast(" _")
  }
}

extension String {
  /// The text after a prefix; nil without that prefix.
  fileprivate func following(_ start: String) -> String? {
    utf8.starts(with: start.utf8) ? String(dropFirst(start.count)).withoutMargins : nil
  }

  fileprivate func upTo(_ separator: String) -> String {
    guard let range = firstRange(of: separator) else { return self }
    return String(self[..<range.lowerBound])
  }

  fileprivate func upToLast(_ separator: String) -> String {
    guard let range = ranges(of: separator).last else { return self }
    return String(self[..<range.lowerBound])
  }
}

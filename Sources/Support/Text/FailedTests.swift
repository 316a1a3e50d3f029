/// Finds the failed tests in the output of pytest, unittest, go test, cargo test, Jest, Vitest, Mocha, node --test, RSpec,
/// Maven, Gradle, and runners that print TAP.
package struct FailedTests {
  package struct Test {
    package fileprivate(set) var name: String
    /// The line that reports it.
    package let line: String
    let number: Int
    let runner: TestRunner
    /// Its indentation, if the group that contains it is reported after it.
    fileprivate var depth = 0
    /// The number of such groups in which it is the first failure.
    fileprivate(set) var groupCount = 0
    /// Its Go package or Cargo target.
    package fileprivate(set) var target: String?

    /// Python's runners count each failed subtest, under the name of its test.
    var isSubtest: Bool { line.hasPrefix("SUBFAIL") || runner == .unittest && !line.hasSuffix(name) }

    /// Whether a word could be the name of a test, although it names its module.
    package func mayNameTest(_ word: String) -> Bool { runner == .unittest && word.hasPrefix("test_") }

    /// False for a file or package that did not load, if the runner's totals leave it out.
    var isCounted: Bool {
      switch runner {
      case .go: !name.hasSuffix(" failed]")
      case .jest: !name.hasSuffix("Test suite failed to run")
      case .vitest: name.contains(" > ")
      default: true
      }
    }

    /// Whether it is the setup of other tests, which the runner then omits.
    var preventsOthers: Bool {
      switch runner {
      case .pytest: name.hasSuffix(".py")
      case .unittest: name.hasPrefix("setUp") || name.contains("._FailedTest")
      case .mocha, .tap: name.containsAny(" each\" hook", "\"before all\" hook")
      default: !isCounted
      }
    }
  }

  package typealias Line = (number: Int, text: String)

  package static let lineLimit = 2_000
  /// Stands for the lines beyond the limit.
  package static let overflowNote = "… more tests failed than Eddy stores"
  /// TAP's mark of a test that may fail. It is split so that a search for unfinished work does not find it.
  private static let excuse: String = " # to" + "do"

  private(set) var marks = RunnerMarks()
  private var isFull = false
  /// The failed checks of a script, such as `FAIL: too late`. Of those that differ only in IDs, it has the first.
  package private(set) var checks: [Line] = []
  private var checkPatterns: Set<[String]> = []
  private var found: [Test] = []
  private var sources: [Line] = []
  /// The headings above the output of failed tests. They count only if their run lists no tests.
  private var headings: [(test: Test, source: Line)] = []
  private var count = 0
  private var jestFile: String?
  private var isInNodeSummary = false
  private var isAfterGroup = false
  /// `pytest -rA` has headings for passed tests too.
  private var isInPasses = false
  /// How many titles Mocha has yet to print, and the lines of the current one.
  private var mochaCount = 0
  private var mochaTitle: [String] = []

  package init(_ output: [String] = []) {
    for line in output { take(line) }
  }

  package var isIncomplete: Bool { isFull || marks.isIncomplete && !found.isEmpty }

  /// In the order of the output. A test may be listed twice.
  package var tests: [Test] {
    var all: [Test] = (found + unlisted.map { $0.test }).sorted { $0.number < $1.number }
    for case (.target(let runner, let name), let source) in marks.entries
    where runner == .go || runner == .cargo {
      for index in all.indices where all[index].number < source.number && all[index].runner == runner {
        if all[index].target == nil, all[index].isCounted { all[index].target = name }
      }
    }
    return all
  }

  /// The lines from which the same tests and the same ``RunnerReport`` can be read again, numbered from 0.
  package var lines: [Line] {
    let own: [Line] = (found.isEmpty ? [] : sources) + unlisted.map { $0.source }
    var numbers: Set<Int> = Set(own.map { $0.number })
    return own.isEmpty ? [] : own + marks.lines.filter { numbers.insert($0.number).inserted }
  }

  /// The headings of the runs that list no tests.
  private var unlisted: [(test: Test, source: Line)] {
    var all: [(test: Test, source: Line)] = []
    var start = 0
    for case (.totals(let runner, _, _), let source) in marks.entries
    where runner == .pytest || runner == .cargo {
      let run: Range<Int> = start..<source.number
      if !found.contains(where: { $0.runner == runner && run.contains($0.number) }) {
        all += headings.filter { $0.test.runner == runner && run.contains($0.test.number) }
      }
      start = source.number
    }
    let end: Int = max(start, marks.entries.last(where: { $0.mark == .passed(.pytest) })?.source.number ?? 0)
    return found.isEmpty ? all + headings.filter { $0.test.number >= end } : all
  }

  package mutating func take(_ printed: String) {
    defer { count += 1 }
    if printed == Self.overflowNote { isFull = true }
    guard max(sources.count, headings.count) < Self.lineLimit else {
      isFull = true
      return
    }
    let plain: String = printed.plainLine
    let line: String = plain.withoutMargins
    let depth: Int = plain.utf8.prefix(while: { $0 == UInt8(ascii: " ") }).count
    let source: Line = (number: count, text: plain)
    marks.take(line, depth: depth, source: source)
    guard mochaCount > 0 || isAfterGroup || Self.mayMatter(line) else { return }
    if let title = line.banner { isInPasses = ["PASSES", "XPASSES", "XFAILURES"].contains(title) }
    // Node.js says whether a group has a failure of its own.
    if isAfterGroup, let type = line.following("failureType: ") {
      if type != "'subtestsFailed'" { marks.add(.error, source: source) }
      isAfterGroup = false
    }
    if takeMocha(line, depth) || takeSingle(line, depth) || takeJest(line, depth) || takeNested(line, depth) {
      sources.append(source)
    } else if !isInPasses, let name = Self.name(inHeading: line) {
      headings.append((test: test(name, line, line.hasPrefix("_") ? .pytest : .cargo), source: source))
    } else if FailureMessage.isFailedCheck(line), checks.count < Self.lineLimit {
      if checkPatterns.insert(line.messagePattern).inserted { checks.append(source) }
    }
  }

  /// Rejects most log lines by their first and last bytes. Symbols such as `✖` begin with 0xE2.
  private static func mayMatter(_ line: String) -> Bool {
    switch (Unicode.Scalar(line.utf8.first ?? 0), Unicode.Scalar(line.utf8.last ?? 0)) {
    case ("F", _), ("-", _), ("_", _), ("=", _), ("\u{E2}", _), (_, "D"), (_, "!"): true
    case (_, ")") where line.hasSuffix("s)") && line.utf8.contains(UInt8(ascii: "L")): true
    case ("E", _): line.utf8.contains { $0 == UInt8(ascii: ".") || $0 == UInt8(ascii: "(") }
    case ("[", _): line.hasPrefix("[F") || line.utf8.dropFirst().first == 0xE2
    default:
      line.hasPrefix("not ok") || line.hasPrefix("rspec") || line.hasPrefix("SUB")
        || line.hasSuffix("failing")
    }
  }

  private func test(_ name: String, _ line: String, _ runner: TestRunner, depth: Int = 0) -> Test {
    Test(name: name, line: line, number: count, runner: runner, depth: depth)
  }

  // Each of the following methods returns whether it has used the line.

  private mutating func takeSingle(_ line: String, _ depth: Int) -> Bool {
    let names: [(name: String?, runner: TestRunner)] = [
      (Self.pytestName(in: line), .pytest), (Self.unittestName(in: line), .unittest),
      (Self.goName(in: line, depth), .go), (Self.rspecName(in: line), .rspec),
      (Self.mavenName(in: line), .maven),
      (Self.cargoName(in: line), .cargo), (Self.gradleName(in: line), .gradle),
    ]
    guard case (let name?, let runner)? = names.first(where: { $0.name != nil }) else { return false }
    // Go reports a test before the subtests that made it fail.
    if runner == .go, let parent = found.last, name.hasPrefix(parent.name + "/") { found.removeLast() }
    found.append(test(name, line, runner))
    return true
  }

  /// After `2 failing`, each title begins with `1)`, has a line for each group, and ends with a colon.
  private mutating func takeMocha(_ line: String, _ depth: Int) -> Bool {
    if case (.totals(.mocha, let number?, _), let source)? = marks.entries.last, source.number == count {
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
    found.append(test(String(mochaTitle.joined(separator: " ").dropLast()), line, .mocha))
    mochaCount -= 1
    mochaTitle = []
    return true
  }

  /// Jest prints `● group › test` below `FAIL file`, and Vitest prints `FAIL file > group > test`.
  private mutating func takeJest(_ line: String, _ depth: Int) -> Bool {
    if let rest = line.following("FAIL ") {
      guard let file = rest.scriptFile else { return false }
      jestFile = file
      if rest.upTo(" (") != file { found.append(test(rest, line, .vitest)) }
      return true
    }
    guard let file = jestFile, depth == 2, let name = line.following("● "), name != "Console" else {
      return false
    }
    found.append(test("\(file) › \(name)", line, .jest))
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
    isAfterGroup = start < found.count
    if !isAfterGroup {
      let isRepeated: Bool = isInNodeSummary && found.contains(where: { $0.line == line })
      if isRepeated || line.hasPrefix("▶") { return false }
      found.append(test(name, line, line.hasPrefix("not ok") ? .tap : .node, depth: depth))
      return true
    }
    found[start].groupCount += 1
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

  private static func pytestName(in line: String) -> String? {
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

  /// unittest prints `method (module.Class)`, and then the values of a subtest.
  static func unittestName(in line: String) -> String? {
    guard let rest = line.following("FAIL: ") ?? line.following("ERROR: ") else { return nil }
    let words: [Substring] = rest.split(separator: " ")
    guard words.count > 1, words[1].hasPrefix("("), words[1].hasSuffix(")") else { return nil }
    let name: String = words.prefix(2).joined(separator: " ")
    let signs: [String] = ["test", "Test", "setUp", "tearDown"]
    return signs.contains(where: { name.contains($0) }) ? name : nil
  }

  private static func goName(in line: String, _ depth: Int) -> String? {
    if line.hasSuffix(" failed]") { return line.following("FAIL\t") }
    // The output of a test may lack its last line break.
    let mayBeJoined: Bool = depth == 0 && line.hasSuffix("s)")
    return (mayBeJoined ? line.after("--- FAIL: ") : line.following("--- FAIL: "))?.upTo(" (")
  }

  private static func rspecName(in line: String) -> String? {
    guard let rest = line.following("rspec "), rest.contains(".rb") else { return nil }
    return rest.after(" # ")?.withoutMargins
  }

  private static func mavenName(in line: String) -> String? {
    guard line.hasSuffix("<<< FAILURE!") || line.hasSuffix("<<< ERROR!") else { return nil }
    let rest: String = line.following("[ERROR] ") ?? line
    return rest.hasPrefix("Tests run:")
      ? nil : rest.upTo(" -- Time elapsed").upTo(" Time elapsed").withoutMargins
  }

  private static func cargoName(in line: String) -> String? {
    if line.hasSuffix(" ... FAILED") { return line.following("test ")?.upTo(" ... ") }
    return line.hasSuffix(" --- FAILED") ? line.upTo(" --- ") : nil
  }

  private static func gradleName(in line: String) -> String? {
    guard line.hasSuffix(" FAILED"), !line.hasSuffix(" ... FAILED") else { return nil }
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

/// A test runner whose output Eddy reads. A value reads the output of one program, and may keep state between lines.
///
/// ``mark(in:)`` and ``take(_:into:)`` see every line that a command prints, so they begin with a test of one byte.
protocol TestRunner {
  init()

  /// What a line says about the run. Runners indent what they quote, so a mark counts only at its own indentation.
  mutating func mark(in line: PrintedLine) -> RunnerMark?
  /// Adds the failed test that a line names. Returns whether the line is needed to find the same tests again.
  mutating func take(_ line: PrintedLine, into list: inout FailureList) -> Bool
  /// Whether a line shows that tests have passed, or that none has. Nil if it does not tell.
  mutating func hasPassedTests(_ words: [Substring]) -> Bool?

  /// Whether a line only shows how far the run has come.
  static func isProgress(_ line: PrintedLine) -> Bool
  /// Where the report begins and ends to quote the output of tests, if it does not indent that.
  static func quoteBoundary(in line: PrintedLine) -> QuoteBoundary?
  /// Reads what a failed test has said, and where.
  static func read(_ report: TestReport, into message: inout TestMessage)

  /// Whether it lists the failed tests after its totals.
  static var countsFirst: Bool { get }
  /// Whether its totals may count a group as a test.
  static var countsGroups: Bool { get }
  /// Whether the full names of its tests are unique.
  static var hasUniqueNames: Bool { get }
  /// Whether a failed target is the package of the tests before it.
  static var namesPackages: Bool { get }
  static func exitCodes(failures: Int) -> [Int]

  /// Whether one step of a command starts it.
  static func isStarted(by step: [String]) -> Bool
  /// The flags with which it stops at a failure without saying so.
  static var stopFlags: (long: [String], short: Character?) { get }
  /// Whether it may have skipped other targets or modules after this one failed.
  static func mayStop(after target: String, command: [String]) -> Bool
  /// Why its output cannot be trusted with this command.
  static func doubt(about command: [String]) -> String?
  /// How to make it run the whole suite.
  static var advice: String { get }
}

extension TestRunner {
  func mark(in line: PrintedLine) -> RunnerMark? { nil }
  func hasPassedTests(_ words: [Substring]) -> Bool? { nil }
  static func isProgress(_ line: PrintedLine) -> Bool { false }
  static func quoteBoundary(in line: PrintedLine) -> QuoteBoundary? { nil }
  static var countsFirst: Bool { false }
  static var countsGroups: Bool { false }
  static var hasUniqueNames: Bool { false }
  static var namesPackages: Bool { false }
  static func exitCodes(failures: Int) -> [Int] { [1] }
  static var stopFlags: (long: [String], short: Character?) { ([], nil) }
  static func mayStop(after target: String, command: [String]) -> Bool { false }
  static func doubt(about command: [String]) -> String? { nil }
  static var advice: String { "Fix or skip the test that stops it." }
}

/// The known runners. If two of them recognize a line, the earlier one gets it.
enum RunnerName: String, CaseIterable {
  case mocha, phpunit, prove, pytest, unittest, go, rspec, maven, cargo, gradle, jest, vitest, tap, node

  var type: any TestRunner.Type {
    switch self {
    case .mocha: Mocha.self
    case .phpunit: PHPUnit.self
    case .prove: Prove.self
    case .pytest: Pytest.self
    case .unittest: Unittest.self
    case .go: GoTest.self
    case .rspec: RSpec.self
    case .maven: Maven.self
    case .cargo: Cargo.self
    case .gradle: Gradle.self
    case .jest: Jest.self
    case .vitest: Vitest.self
    case .tap: TAP.self
    case .node: NodeTest.self
    }
  }

  /// A new reader for each runner.
  static var readers: [any TestRunner] { allCases.map { $0.type.init() } }
}

/// A line of a program's output.
struct PrintedLine {
  /// The line with its indentation, and its number.
  let source: FailedTests.Line
  /// The line without its margins.
  let text: String
  /// The number of spaces before it.
  let depth: Int
  /// The first and the last byte of ``text``. Symbols such as `✖` begin with 0xE2.
  let first: Unicode.Scalar
  let last: Unicode.Scalar

  init(_ printed: String, number: Int = 0) {
    let plain: String = printed.plainLine
    source = (number: number, text: plain)
    text = plain.withoutMargins
    depth = plain.utf8.prefix(while: { $0 == UInt8(ascii: " ") }).count
    (first, last) = (Unicode.Scalar(text.utf8.first ?? 0), Unicode.Scalar(text.utf8.last ?? 0))
  }

  var beginsWithDigit: Bool { "0" <= first && first <= "9" }
}

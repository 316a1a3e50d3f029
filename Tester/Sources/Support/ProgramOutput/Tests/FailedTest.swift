/// A test that its runner has reported as failed.
package struct FailedTest {
  package var name: String
  /// The line that reports it.
  package let line: String
  let number: Int
  let runner: RunnerName
  /// Its Go package or Cargo target.
  package internal(set) var target: String?
  /// Python's runners count each failed subtest, under the name of its test.
  var isSubtest: Bool = false
  /// False for a file or package that did not load, if the runner's totals leave it out.
  var isCounted: Bool = true
  /// Whether it is the setup of other tests, which the runner then omits.
  var isSetup: Bool = false
  /// Whether it is known only by the heading above its output. That counts only if its run lists no tests.
  var isHeading: Bool = false
  /// Its indentation, if the group that contains it is reported after it.
  var depth: Int = 0
  /// The number of such groups in which it is the first failure.
  var groupCount: Int = 0

  init(_ name: String, in line: PrintedLine, of runner: RunnerName) {
    (self.name, self.line, number, self.runner) = (name, line.text, line.source.number, runner)
  }

  var preventsOthers: Bool { isSetup || !isCounted }

  /// Whether a word could be the name of a test, although it names its module.
  package func mayNameTest(_ word: String) -> Bool { runner == .unittest && word.hasPrefix("test_") }
}

/// The failed tests that the runners have found so far.
struct FailureList {
  var tests: [FailedTest] = []
  /// The lines from which they can be read again.
  var sources: [FailedTests.Line] = []
  private(set) var headings: [(test: FailedTest, source: FailedTests.Line)] = []

  /// Returns whether there is a name.
  mutating func add(
    _ name: String?, in line: PrintedLine, of runner: RunnerName,
    _ describe: (inout FailedTest) -> Void = { _ in }
  ) -> Bool {
    guard let name else { return false }
    var test = FailedTest(name, in: line, of: runner)
    describe(&test)
    tests.append(test)
    return true
  }

  mutating func add(heading test: FailedTest, in line: PrintedLine) {
    var heading: FailedTest = test
    heading.isHeading = true
    headings.append((heading, line.source))
  }

  /// For runners that report a group after its tests, which are indented. Returns false if the line has no such tests.
  mutating func closeGroup(_ name: String, in line: PrintedLine) -> Bool {
    let start: Int = tests.lastIndex(where: { $0.depth <= line.depth }).map { $0 + 1 } ?? 0
    guard start < tests.count else { return false }
    tests[start].groupCount += 1
    for index in start..<tests.count {
      tests[index].name = "\(name) > \(tests[index].name)"
      tests[index].depth = line.depth
    }
    return true
  }
}

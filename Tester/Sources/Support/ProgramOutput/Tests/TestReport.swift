typealias Lines = ArraySlice<String>

/// A program's output around the line that reports a failed test.
struct TestReport {
  let test: FailedTest
  let all: Lines
  /// The lines before and after that line.
  let before: Lines
  let rest: Lines
  /// The lines below it that are indented further.
  let block: Lines

  init(of test: FailedTest, in all: Lines) {
    (self.test, self.all) = (test, all)
    before = all.prefix { $0.withoutMargins != test.line }
    rest = all[before.endIndex...].dropFirst().prefix(TestMessage.reach)
    block = rest.indented(beyond: all[before.endIndex...].first?.indentation ?? 0)
  }

  /// The block below the line's repetition in a summary.
  var summary: Lines? {
    let below: Lines = all[before.endIndex...].dropFirst().below { $0 == test.line }
    return below.isEmpty ? nil : below.indented(beyond: 0)
  }
}

extension ArraySlice<String> {
  /// The lines after the first title.
  func below(_ isTitle: (String) -> Bool) -> Self {
    drop { !isTitle($0) }.dropFirst().prefix(TestMessage.reach)
  }

  func indented(beyond depth: Int) -> Self {
    prefix { $0.indentation > depth || $0.allSatisfy(\.isWhitespace) }
  }
}

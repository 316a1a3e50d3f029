import EddyHistory
import TesterSupport
import Testing

@testable import EddyRun

@Suite(.threaded) struct LoggedFailuresTests {
  private static let fields: String =
    "'assert_type': 'always', 'hit': true, 'condition': ?, 'message': 'sorted'"

  /// Single quotes stand for double ones.
  private func gapCount(_ log: String) -> Int {
    var failures = LoggedFailures()
    for line in log.replacing("'", with: "\"").split(separator: "\n") {
      Array(line.utf8).withUnsafeBytes { failures.take($0, of: 0) }
    }
    return failures.items(beside: TestRecord(), nodes: ["n0"]).count
  }

  @Test(arguments: [
    "\u{1B}[31m{'antithesis_assert': {@}}\u{1B}[0m", "ERROR { 'antithesis_assert': {@}} (node.py:3)",
    "{'ts': 1, 'antithesis_assert': {@}}", "{\n 'antithesis_assert': {\n@\n }\n}",
    "cut {'antithesis_assert': {@",
  ])
  func onlyAFailedAssertionAmidOtherTextIsAGap(form: String) {
    let text: String = form.replacing("@", with: Self.fields)
    let wrapped: String = "{'msg': '\(text.replacing("'", with: "\\'").replacing("\n", with: "\\n"))'}"
    for log in [text, wrapped] {
      expectEqual(["false", "true"].map { gapCount(log.replacing("?", with: $0)) }, [1, 0], "\(log)")
    }
  }

  @Test(arguments: [
    ("no 'antithesis_assert' so far", 0), ("+ printf {'antithesis_assert': {'condition': %s}}", 0),
    ("SUMMARY: my Sanitizer: cleaned 3 inputs", 0), ("SUMMARY: ThreadSanitizer: data race", 1),
  ])
  func aMentionIsNoFailure(line: String, count: Int) { expectEqual(gapCount(line), count) }

  @Test func anAssertionInUTF16IsMalformed() {
    let line: [UInt8] = [0xFF, 0xFE] + #"{"antithesis_assert": {}}"#.utf8.flatMap { [$0, 0] }
    let names: [String] = TestRecord(lines: line).observations.compactMap {
      if case .event(let name, _) = $0.kind { name } else { nil }
    }
    expectEqual(names, [ObservationLines.malformedLine])
  }
}

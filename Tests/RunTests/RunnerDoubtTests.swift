import EddyCheckers
import EddyHistory
import EddyRun
import EddyTiming
import Expectations
import TestThreads
import Testing

@Suite(.threaded) struct RunnerDoubtTests {
  private static let known: [String] = ["a: refund", "a: test_refund", "a: TestRefund", "a: setUpClass"]

  private func run(_ lines: [String], code: Int = 1, command: String = "") -> CommandRun {
    var excerpt = OutputExcerpt()
    for line in lines { excerpt.take(line, at: .zero) }
    var run = CommandRun(node: 0, name: "a", start: .zero)
    run.ending = .exited(code: code)
    run.output = excerpt.lines(after: run.ending, at: .zero)
    run.arguments = ["sh", "-c", command]
    return run
  }

  private func result(_ run: CommandRun, known: [String] = known) -> String {
    guard run.signatures(named: "a").allSatisfy({ $0.test == nil || $0.isKnown(among: known) }) else {
      return "new"
    }
    switch run.doubt(named: "a", known: known) {
    case .unaccounted?: return "unaccounted"
    case .stoppedEarly?: return "stopped"
    case nil: return run.signatures(named: "a").allSatisfy({ $0.isKnown(among: known) }) ? "excused" : "new"
    }
  }

  @Test(arguments: [
    "pytest", "unittest", "go", "cargo", "jest", "mocha", "node", "rspec", "tap", "maven", "gradle",
  ])
  func knownTestsExcuseOnlyWhatTheyAccountFor(runner: String) throws {
    for real in try RecordedOutput.all(in: runner) {
      for count in [0, 5, 20] {
        let lines: [String] = real.lines + Array(repeating: "more", count: count)
        let run: CommandRun = run(lines, code: real.exitCode, command: real.command)
        expectEqual(result(run), real.expected, "\(real.command)")
        expectEqual(run.doubt(named: "a", known: ["a"]), nil)
        let stored = RunnerReport(FailedTests(run.output), arguments: [real.command])
        expectEqual(
          stored, RunnerReport(FailedTests(real.lines), arguments: [real.command]), "\(real.command)")
      }
    }
  }

  /// These lines follow the source of Vitest's reporter, because Debian has no Vitest.
  @Test(arguments: [
    ("1 failed (1)", "1 failed | 1 passed | 1 skipped (3)", "", "excused"),
    ("1 failed (1)", "2 failed (2)", "", "unaccounted"), ("2 failed (2)", "1 failed (1)", "", "unaccounted"),
    ("1 failed (1)", "1 failed (1)", "     Errors  1 error", "unaccounted"),
    ("1 failed (1)", "1 failed (2)", "", "stopped"), ("1 failed (2)", "1 failed (1)", "", "stopped"),
  ])
  func vitestIsCheckedByItsTotals(files: String, tests: String, errors: String, expected: String) {
    let failure: [String] = [" FAIL  a.test.js > cart > refund", "Error: no"]
    expectEqual(result(run(failure + [" Test Files  \(files)", "      Tests  \(tests)", errors])), expected)
  }

  @Test(arguments: ["go", "cargo"]) func namesakesAreKnownByTheirTitles(runner: String) throws {
    let real = try #require(RecordedOutput.all(in: runner).first { $0.command.hasPrefix("BUG=twin") })
    let run: CommandRun = run(real.lines, code: real.exitCode)
    let titles: [String] = run.signatures(named: "a").map(\.title)
    expectEqual([result(run, known: titles), result(run, known: [titles[0]])], ["excused", "new"])
  }

  @Test(arguments: [
    ("test_a[12ab34cd]", "test_a[56ef78ab]", "test_a[12ab34cd]", "unaccounted"),
    ("A::test_a", "B::test_a", "test_a", "unaccounted"), ("A::test_a", "A::test_b", "A", "excused"),
    ("test_a", "test_b", "t.py", "excused"), ("test_a[redis]", "test_b[redis]", "redis", "excused"),
  ])
  func anEntryMayCoverAGroupButNoNamesakes(first: String, second: String, entry: String, expected: String) {
    let lines: [String] = ["FAILED t.py::\(first)", "FAILED t.py::\(second)", "2 failed in 0.01s"]
    expectEqual(result(run(lines), known: ["a: \(entry)"]), expected)
  }

  @Test(arguments: [
    ["FAILED test_refund.py::A::test_refund", "FAILED test_refund.py::B::test_refund", "2 failed in 0.01s"],
    ["1..2", "not ok 1 refund", "not ok 2 refund twice"],
  ])
  func theNameOfOneTestIdentifiesNoOther(lines: [String]) { expectEqual(result(run(lines)), "unaccounted") }

  @Test func aLongSuiteIsCheckedFromAShortExcerpt() {
    let run: CommandRun = run(["1..2500", "not ok 1 refund"] + (2...2_500).map { "ok \($0) sum" })
    expectEqual(result(run), "excused")
    #expect(run.output.count < 20)
  }

  @Test func onlyFailedTestsRaiseADoubt() {
    expectEqual(run(["FAILED t.py::test_refund"], code: 0).doubt(named: "a", known: Self.known), nil)
    expectEqual(run(["FAIL: refund"]).doubt(named: "a", known: Self.known), nil)
  }
}

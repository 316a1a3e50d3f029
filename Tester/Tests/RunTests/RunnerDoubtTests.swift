import EddyCheckers
import EddyHistory
import EddyRun
import EddyTiming
import TesterSupport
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
    guard run.signatures(named: "a").allSatisfy({ $0.isKnown(among: known) || run.ending.isBySignal }) else {
      return "new"
    }
    switch run.doubt(named: "a", known: known) {
    case .unaccounted?: return "unaccounted"
    case .stoppedEarly?: return "stopped"
    case nil: return "excused"
    }
  }

  /// - Parameter count: The number of lines that follow the runner's output.
  @Test(arguments: ["pytest", "go", "cargo", "jest", "phpunit", "prove"], [20])
  func knownTestsExcuseOnlyWhatTheyAccountFor(runner: String, count: Int) throws {
    for real in try RecordedOutput.all(in: runner) {
      let lines: [String] = real.lines + Array(repeating: "more", count: count)
      let run: CommandRun = run(lines, code: real.exitCode, command: real.command)
      expectEqual(result(run), real.expected, "\(real.command)")
      expectEqual(run.doubt(named: "a", known: ["a"]), nil)
      let stored = RunnerReport(FailedTests(run.output), arguments: [real.command])
      expectEqual(
        stored, RunnerReport(FailedTests(real.lines), arguments: [real.command]), "\(real.command)")
    }
  }

  @Test func aKnownTestDoesNotExcuseTheDeathOfItsRunner() throws {
    for real in try RecordedOutput.all(in: "deaths") {
      let run: CommandRun = run(real.lines, code: real.exitCode, command: real.command)
      let isKnown: Bool = run.signatures(named: "a").allSatisfy { $0.isKnown(among: Self.known) }
      expectEqual(isKnown ? result(run) : "new", real.expected, "\(real.command)")
    }
  }

  @Test(
    arguments: [
      ("=== RUN   TestRefund", ""), ("--- PASS: TestRefund (0.00s)", ""), ("    ✔ refund", ""),
      ("ok 1 refund", ""),
      ("CartTest > refund PASSED", ""), ("PASS: test_refund", ""), ("t/refund.t .. ok", ""),
      ("t.py::test_refund FAILED [ 50%]", ""), ("  refund", "rspec -f d"), ("    1) refund", "npx mocha"),
      ("PASS\npanic: Log in goroutine after TestRefund has completed\nFAIL\tshop\t0.1s", ""),
      ("test refund ... \nthread 'refund' has overflowed its stack", ""),
      ("=== test session starts ===\nstarting test_refund", ""),
    ], [1, 134, 139])
  func theNameOfATestInAnotherLineExcusesNothing(row: (output: String, command: String), code: Int) {
    let run: CommandRun = run(
      row.output.split(separator: "\n").map { String($0) }, code: code, command: row.command)
    let isKnown: Bool = run.signatures(named: "a").allSatisfy { $0.isKnown(among: Self.known) }
    expectEqual(isKnown ? result(run) : "unaccounted", "unaccounted")
  }

  @Test(
    arguments: [
      ("FAIL: refund is wrong", "refund is wrong"), ("test_refund: error: wrong total", "test_refund"),
      ("test_refund: error: wrong total", "test_refund: error: wrong total"),
      ("[  FAILED  ] Shop.Refund (0 ms)", "Shop.Refund"), ("1 check failed", "1 check failed"),
    ], [134, 139])
  func aKnownCheckExcusesNoSignal(row: (line: String, entry: String), code: Int) {
    expectAny(run([row.line], code: code).signatures(named: "a")) { !$0.matches(known: "a: \(row.entry)") }
  }

  @Test func aCrashAfterTheNameOfATestIsDoubtfulWithAnyRunner() {
    expectEqual(result(run(["starting test_refund"], code: 134)), "unaccounted")
  }

  @Test func aKnownTestDoesNotExcuseTheCrashOfAChild() {
    var run: CommandRun = run(["not ok 1 - refund", "1..1"])
    run.childSignal = "SIGSEGV"
    expectEqual(result(run), "unaccounted")
    expectEqual(result(run, known: Self.known + ["a: a child process was killed by SIGSEGV"]), "excused")
  }

  @Test(arguments: [
    ("test_shop: t.c:5: test_refund: Assertion `paid' failed.", 134, "test_refund", "./shop"),
    ("FATAL: the log is full", 139, "log is full", "./db"),
    ("error: no memory", 139, "error: no memory", "./db"),
    ("test_refund (t.T) ... ok", 139, "test_refund (t.T) ... ok", "python3 -m unittest -v"),
    ("test_refund (t.T) ... ok", 139, "exited with code 139", "python3 -m unittest -v"),
    ("importing batch 3", 139, "importing batch 7", "./import"), ("job 3 is late", 134, "is late", "./check"),
    ("FAIL: test_refund", 1, "test_refund", "./check"), ("test_refund is late", 1, "test_refund", "./check"),
    ("E   ConnectionRefusedError: no", 4, "ConnectionRefusedError", "pytest"),
    ("the stock is negative", 1, "stock", "pytest && ./audit"),
  ])
  func anEntryMayStillMeanTheExitItself(line: String, code: Int, entry: String, command: String) {
    let run: CommandRun = run([line], code: code, command: command)
    expectNone(run.signatures(named: "a")) { !$0.matches(known: "a: \(entry)") }
    expectEqual(run.doubt(named: "a", known: ["a: \(entry)"]), nil)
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
    let real = try require(RecordedOutput.all(in: runner).first { $0.command.hasPrefix("BUG=twin") })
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

  struct Case: Sendable {
    let expected: String
    let output: String
    let command: String
    let known: [String]
    let advice: String

    init(
      _ expected: String, _ output: String, command: String = "", entry: String? = nil, advice: String = ""
    ) {
      (self.expected, self.output, self.command, self.advice) = (expected, output, command, advice)
      known = RunnerDoubtTests.known + (entry.map { ["a: \($0)"] } ?? [])
    }
  }

  private static let totals: String = "1 failed in 0.01s"
  private static let pytest: String = "FAILED t.py::test_refund\n\(totals)"
  private static let captured: String = "___ test_refund ___\n--- Captured stdout call ---"
  private static let summary: String = "=== short test summary info ===\n\(pytest)"
  private static let go: String = "--- FAIL: TestRefund (0.00s)"
  private static let thread: String =
    "Exception in thread Thread-1 (bg):\nTraceback (most recent call last):\n  File \"t.py\"\nOSError: peer"

  static let cases: [Case] = [
    Case("stopped", pytest, command: "pytest 2>&1 &&\n./audit", advice: "&&"),
    Case("stopped", pytest, command: "make test && ./audit"),
    Case("stopped", pytest, command: "pytest a && pytest b"),
    Case("stopped", "> pytest && ./audit\n\(pytest)", command: "npm test"),
    Case("excused", "1 passed in 0.01s\n\(pytest)", command: "pytest a && pytest b"),
    Case("excused", pytest, command: "cd test && pip install pytest && go test && pytest && echo ok"),
    Case("excused", pytest, command: "test -f x && ./run"),
    Case("unaccounted", "\(pytest)\nAssertionError: latest write was lost"),
    Case("unaccounted", "1..2\nnot ok 1 refund\nok 2 b\nAssertionError: lost"),
    Case("unaccounted", "FAIL: money was lost\n=== test session starts ===\n\(pytest)"),
    Case("unaccounted", "\(pytest)\ntest_z (c.T.test_z) ... "),
    Case("unaccounted", "\(go)\nFAIL\ngoleak: found unexpected goroutines\nFAIL\tshop\t0.1s\nFAIL"),
    Case("excused", "\(go)\nFAIL\nstopping the database\nFAIL\tshop\t0.1s\nFAIL"),
    Case("new", "\(go)\npanic: x\ngoroutine 10 [running]:\ncreated by shop.TestZ\nFAIL\tshop\t0.1s\nFAIL"),
    Case("excused", "panic: caught\n\(go)\nFAIL\nFAIL\tshop\t0.1s\nFAIL"),
    Case("excused", "\(pytest)\nFAILED: see above\nError: suite failed\n❌ API tests failed"),
    Case("excused", "\(pytest)\n\(thread)"),
    Case("unaccounted", "\(pytest)\n\(thread)\nKeyError: 3", advice: "'a: KeyError: 3'"),
    Case("excused", "\(pytest)\nOSError: Broken pipe", entry: "Broken pipe"),
    Case("unaccounted", "\(pytest)\nOSError: Broken pipe\nKeyError: 3", entry: "Broken pipe"),
    Case("unaccounted", "1..1\nnot ok 1 refund\nFAIL: a refund was lost"),
    Case("excused", "FAILED t.py::test_refund\nERROR t.py::test_refund\n1 failed, 1 error in 0.01s"),
    Case("excused", "___ ERROR at teardown of test_refund ___\n\(captured)\n1 failed, 1 error in 0.01s"),
    Case("excused", "ERROR: test_refund (t.T)\nERROR: test_refund (t.T)\nFAILED (errors=2)"),
    Case("unaccounted", "\(captured)\n\(captured)\n2 failed in 0.01s"),
    Case("excused", "\(captured)\nnot ok yet\nFAIL: x\nmake: *** [seed] Error 7\n\(summary)"),
    Case("excused", "\(captured)\ninsurance coverage limit not reached\nnot ok yet\n\(totals)"),
    Case("excused", "\(captured)\n\(String(repeating: "ok 200\n", count: 2_100))\(summary)"),
    Case("excused", "3 requests, 1 failed in 0.52s\n\(pytest)"),
    Case(
      "unaccounted",
      "\(captured)\nok 1\n--- coverage: platform linux ---\nFAIL Required test coverage not reached\n\(summary)"
    ),
    Case("unaccounted", "ok - a\nnot ok - refund", advice: "Print the plan"),
    Case("excused", "test orders::sum ... FAILED\ntest result: FAILED. 0 passed; 1 failed", entry: "orders"),
    Case(
      "unaccounted",
      "test refund::sum ... FAILED\ntest refund::refund ... FAILED\ntest result: FAILED. 0 passed; 2 failed"),
    Case("excused", "FAIL: test_a (orders.T)\nFAILED (failures=1)", entry: "orders"),
    Case("excused", "FAIL: test_refund (test_refund.T)\nFAILED (failures=1)"),
    Case("unaccounted", "FAIL: test_a (test_refund.T)\nFAILED (failures=1)", advice: "'a: test_refund.'"),
    Case("excused", "FAIL: test_a (test_refund.T)\nFAILED (failures=1)", entry: "test_refund."),
    Case("excused", "FAILED t.py::test_a[1700000123]\n\(totals)", entry: "test_a[1700000999]"),
    Case(
      "unaccounted", "FAILED t.py::test_a[10000001]\nFAILED t.py::test_a[20000002]\n2 failed in 0.01s",
      entry: "test_a[10000001]"),
  ]

  @Test(arguments: cases.indices) func whatSurroundsAKnownTestDecides(index: Int) {
    let row: Case = Self.cases[index]
    for count in [0, 5, 20] {
      let lines: [String] = row.output.split(separator: "\n").map { String($0) }
      let run: CommandRun = run(lines + Array(repeating: "more", count: count), command: row.command)
      expectEqual(result(run, known: row.known), row.expected, "\(run.output)")
      switch run.doubt(named: "a", known: row.known) {
      case .unaccounted(let text)?, .stoppedEarly(let text)?:
        #expect(row.advice.isEmpty || text.contains(row.advice), "\(text)")
      case nil: break
      }
    }
  }

  @Test func aLongSuiteIsCheckedFromAShortExcerpt() {
    let run: CommandRun = run(["1..2500", "not ok 1 refund"] + (2...2_500).map { "ok \($0) sum" })
    expectEqual(result(run), "excused")
    expectLess(run.output.count, 20)
  }

  @Test(arguments: [
    ("FAIL: consistency test failed: balance off by 3", "pytest; ./audit", "unaccounted"),
    ("", "pytest tests/export && ./audit", "stopped"),
  ]) func ordinaryWordsHideNoOtherCheck(line: String, command: String, expected: String) {
    expectEqual(
      result(run(["FAILED t.py::test_refund", "1 failed in 0.01s", line], command: command)), expected)
  }

  @Test func onlyFailedTestsRaiseADoubt() {
    expectEqual(run(["FAILED t.py::test_refund"], code: 0).doubt(named: "a", known: Self.known), nil)
    expectEqual(run(["FAIL: refund"]).doubt(named: "a", known: Self.known), nil)
  }
}

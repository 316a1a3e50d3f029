import EddyCheckers
import EddyHistory
import EddyRun
import EddyTiming
import TesterSupport
import Testing

@Suite(.threaded) struct FailureSignatureTests {
  private func signatures(_ output: String, _ ending: CommandRun.Ending = .exited(code: 1))
    -> [FailureSignature]
  {
    var excerpt = OutputExcerpt()
    for line in output.split(separator: "\n") { excerpt.take(String(line), at: .zero) }
    var run = CommandRun(node: 0, name: "a", start: .zero)
    run.ending = ending
    run.output = excerpt.lines(after: ending, at: .zero)
    return run.signatures(named: "a")
  }

  @Test(arguments: ["pytest", "run:first_a.sh"]) func theCommandOfRunIsADriver(name: String) {
    expectTrue(CommandRun(node: 0, name: name, start: .zero).isDriver)
  }

  static let pairs: [(String, String, Bool)] = [
    ("work is lost: 3 17", "work is lost: 5", true), ("1 entry is late", "2 entries are late", true),
    ("lost ['job-1', 'job-2'] in 3 ms", "lost ['job-9'] in 1.5 s", true),
    ("lost 1, 2 and 3", "\u{1B}[31mlost -4\u{1B}[0m", true), ("no /tmp/tmpabc/x", "no /tmp/tmpq_z/x", true),
    ("no 123e4567-abcd-42d3-beef-426614174000", "no fedcba", true),
    ("lost" + String(repeating: " job 12", count: 99), "lost job 1", true),
    ("job 1 is late", "job 1 is lost", false), ("test_1 broke", "test_2 broke", false),
    ("FAILED t.py::test_a - assert 1", "FAILED t.py::test_a - KeyError", true),
    ("FAILED t.py::test_a[1]", "FAILED t.py::test_a[2]", false),
    ("not ok 1 adds", "not ok 1 adds twice", false),
    ("got status 500", "got status 404", false), ("status_code=500", "status_code=404", false),
    ("HTTP/1.1 500", "HTTP/1.1 404", false), ("order 500: HTTP 503", "order 404: HTTP 503", true),
    ("status: 3 jobs lost", "status: 4 jobs lost", true),
    ("no deadbeef", "no fcaabd", true), ("no getUserById", "no getCartById", false),
    ("job 1 is late\nTests failed", "job 1 is lost\nTests failed", false),
    ("job 1 is late\n1 check failed", "job 2 is late\n2 checks failed", true),
    ("done\nTests failed", "done\nChecks failed", false),
  ]

  @Test(arguments: pairs) func aTitleCoversOnlyTheSameFailure(a: String, b: String, isSame: Bool) {
    let (first, second) = (signatures(a)[0], signatures(b)[0])
    expectEqual(first == second, isSame)
    expectEqual(second.matches(known: first.title), isSame)
    expectEqual(FailureSignature(json: first.json), first)
  }

  static let messages: [(String, String)] = [
    ("TypeError: x\n    at f (a.js:1)\n}\nNode.js v20.1.0", "TypeError: x"),
    ("panic: nil\ngoroutine 1 [running]:\nmain.main()\n\t/a.go:3\nexit status 2", "panic: nil"),
    ("too late\nmake: *** [Makefile:2: test] Error 1", "too late"),
    ("OSError: caught\ntoo late", "too late"), ("KeyError: 3\ncleaning up", "KeyError: 3"),
    ("    assert paid\n    ^^^\nAssertionError", "AssertionError: assert paid"),
    ("ERROR app::db: gone", "ERROR app::db: gone"), ("", "exited with code 1"),
    ("too late\n❌ Test 1 failed", "❌ Test 1 failed: too late"),
    ("too late\nFAILED", "too late"), ("Tests failed", "Tests failed"),
    ("too late\nTests failed\ncleaning up", "Tests failed: too late"),
    ("too late\nPASS: sum\n1 passed, 1 failed", "1 passed, 1 failed: too late"),
    ("too late\n[PASS] a\nb ... ok\nc: OK\n✅ d\nTests failed", "Tests failed: too late"),
    ("paid\nthe sum is not ok\nTests failed", "Tests failed: the sum is not ok"),
    ("FAIL: too late\nchecking sums\n1 check failed", "1 check failed: FAIL: too late"),
    ("Pass 2 lost it\ntest_sum PASSED\nTests failed", "Tests failed: Pass 2 lost it"),
    ("paid\nwanted: DOWN, got: OK\nTests failed", "Tests failed: wanted: DOWN, got: OK"),
    ("GET /apples 200\nTests failed", "Tests failed"), ("paid\nrefund check failed", "refund check failed"),
  ]

  @Test(arguments: messages) func theMessageSaysWhatFailed(output: String, message: String) {
    expectEqual(signatures(output).map(\.message), [message])
  }

  static let suites: [(String, [String])] = [
    ("___ test_1 ___\nFAILED t.py::test_1[a - b] - assert 0\nERROR u.py", ["t.py::test_1[a - b]", "u.py"]),
    ("___ test_1 ___\n___ test_2 ___", ["test_1", "test_2"]),
    ("ERROR: test_2 (t.T)\nFAIL: test_3 (t.T) (i=1)\nFAILED (failures=1)", ["test_2 (t.T)", "test_3 (t.T)"]),
    (
      "--- FAIL: TestA (0.00s)\n    --- FAIL: TestA/x (0.00s)\n--- FAIL: TestB (0.10s)", ["TestA/x", "TestB"]
    ),
    ("test m::a ... FAILED\nb --- FAILED\n---- b stdout ----", ["m::a", "b"]),
    ("FAIL a.test.js (5 s)\n  ● Console\n  ● cart › adds", ["a.test.js › cart › adds"]),
    (" FAIL  a.test.ts > cart > adds", ["a.test.ts > cart > adds"]),
    ("  2) top\n  2 failing\n  1) cart\n       adds:\n     Error: x\n  2) top:", ["cart adds", "top"]),
    ("    not ok 1 - adds\nnot ok 1 - cart\nnot ok 2 top in 5ms", ["cart > adds", "top"]),
    ("  ✖ adds (7.1ms)\n✖ cart (15ms)\n✖ failing tests:\n✖ adds (7.1ms)", ["cart > adds"]),
    (
      "There were 2 failures:\n1) A\\BTest::testA#1 with data (2)\n2) A\\BTest::testA@x y with data ('z')",
      ["A\\BTest::testA#1", "A\\BTest::testA@x y"]
    ),
    (
      "PHPUnit 13.4 by Sebastian Bergmann\nCart (Shop\\Cart)\n ✔ Sum\n ✘ Refund",
      ["Cart (Shop\\Cart) > Refund"]
    ),
    ("a.t (Wstat: 0 Tests: 3 Failed: 2)\n  Failed tests:  2-3\nResult: FAIL", ["a.t > 2", "a.t > 3"]),
    ("rspec ./a_spec.rb:9 # cart adds", ["cart adds"]),
    ("Tests run: 1 <<< FAILURE!\n[ERROR] a.T.adds -- Time elapsed: 0.1 s <<< FAILURE!", ["a.T.adds"]),
    ("> Task :test FAILED\nCartTest > adds() FAILED\nBUILD FAILED", ["CartTest > adds()"]),
  ]

  @Test(arguments: suites) func eachFailedTestIsAFailure(output: String, names: [String]) {
    for count in [0, 7, 8, 9, 30] {
      let found: [FailureSignature] = signatures(output + String(repeating: "\nmore", count: count))
      expectEqual(found.compactMap(\.test), names)
      expectEqual(found.count, names.count)
    }
  }

  @Test(arguments: [
    "ERROR app.py - cache miss", "check 66 > 300 FAILED", "___ test_ok ___\n1 passed in 0.1s",
  ])
  func otherLinesNameNoFailedTest(output: String) {
    expectEqual(signatures(output + "\nmoney is lost").map(\.message), ["money is lost"])
  }

  @Test func aKnownTestHidesNothingElse() {
    func areKnown(_ found: [FailureSignature]) -> [Bool] { found.map { $0.matches(known: "a: test_known") } }
    let known = "FAILED t.py::test_known\n"
    expectEqual(areKnown(signatures(known + "FAILED t.py::test_known_too")), [true, false])
    expectEqual(areKnown(signatures("FAIL: money is lost\nFAIL: test_known")), [true, false])
    expectEqual(areKnown(signatures("FAILED test_known.py::test_other")), [false])
    expectEqual(areKnown(signatures("FAILED t.py::test_other - see test_known")), [false])
    expectEqual(areKnown(signatures(known, .overdue)), [true, false])
    expectEqual(areKnown(signatures(known, .broken("SIGSEGV", signal: 11))), [true, false])
    expectEqual(
      areKnown(signatures(String(repeating: known, count: FailedTests.lineLimit + 20))), [true, false])
    expectTrue(!signatures("", .exited(code: 4))[0].matches(known: "a: exited with code 3"))
  }

  static let entries: [(String, String, Bool)] = [
    ("FAILED t.py::test_a[20000002]", "test_a[10000001]", true),
    ("FAILED t.py::test_a[10000001]", "test_a[10000001]", true),
    ("FAILED t.py::test_a[12ab34cd]", "test_a[56ef78ab]", true),
    ("ERROR test_refund.py", "test_refund", false), ("FAILED test_refund.py::test_a", "test_refund.py", true),
    ("FAIL: test_a (test_refund.T)", "test_refund", true),
    ("FAIL: test_a (test_refund.T)", "test_refund.", true),
    ("FAIL: test_a (t.Cart.test_a)", "Cart", true), ("test refund::sum ... FAILED", "refund", true),
    ("test refund::sum ... FAILED", "refund::", true), ("test refund::sum ... FAILED", "sum", true),
    (" FAIL  refund.test.ts > sum", "refund", true), (" FAIL  refund.test.ts > sum", "refund.test.ts", true),
    ("sum(shop.refund.T)  Time elapsed: 1 s  <<< FAILURE!", "refund", true),
    ("--- FAIL: TestA (0.00s)\nFAIL\nFAIL\tshop/a\t0.1s", "test TestA failed", true),
    ("--- FAIL: TestA (0.00s)\nFAIL\nFAIL\tshop/a\t0.1s", "TestA in shop/a", true),
    ("--- FAIL: TestA (0.00s)\nFAIL\nFAIL\tshop/b\t0.1s", "TestA in shop/a", false),
    ("PHP Fatal error:  Uncaught Error: x\n  thrown in /a.php on line 1", "thrown in /a.php on line 1", true),
  ]

  @Test(arguments: entries) func anEntryCoversWhatItNames(output: String, entry: String, covers: Bool) {
    expectEqual(signatures(output).map { $0.matches(known: "a: \(entry)") }, [covers])
  }

  @Test func aKnownSummaryCoversEachCheckBeforeIt() {
    let found: [FailureSignature] = signatures("FAIL: money is lost\nFAIL: too late\n2 checks failed")
    func areKnown(_ entry: String) -> [Bool] { found.map { $0.matches(known: entry) } }
    expectEqual(areKnown("a: 1 check failed"), [true, true])
    expectEqual(areKnown("a: too late"), [true, false])
  }

  @Test(arguments: [
    "FAIL: too late\nKeyError: 3", "FAIL: too late\nERROR: lost", "[FAIL] lost\n[FAIL] too late",
    "ERROR: lost\nERROR: too late", "error: lost\nFAIL: too late", "[ERROR] lost\ntoo late",
    "❌ Test 1 failed\n❌ too late", "FAILED: total 90\nFAILED: too late", "✗ expected health: OK\n✗ too late",
  ])
  func aKnownCheckHidesNoOtherFailureBeforeASummary(output: String) {
    let found: [FailureSignature] = signatures(output + "\nTests failed")
    expectEqual(found.count, 2)
    expectEqual(found.count { $0.matches(known: "a: too late") }, 1)
  }

  @Test(
    arguments: ["FAIL:", "  [FAIL]", "✗", "❌"],
    ["", "\n2 checks failed", "\nResults: 2 failed, 0 skipped", "\ncleaning up"])
  func aKnownCheckHidesNoEarlierOne(mark: String, summary: String) {
    for count in [0, 8, 9, 30] {
      let between = String(repeating: "PASS: sum\n", count: count)
      let found = signatures("\(mark) lost 1\n\(mark) lost 2\n\(between)\(mark) too late\(summary)")
      expectEqual(found.count, 2)
      expectEqual(found.count { $0.matches(known: "a: too late") }, 1)
    }
  }

  @Test(arguments: [
    ("KeyError: 3", 0), ("TypeError: x", 30), ("FAILED to refund", 0), ("❌ Test 2 failed", 0),
  ])
  func theLastMessageHidesNoEarlierCheck(last: String, frames: Int) {
    let stack = String(repeating: "\n    at f (a.js:1)", count: frames)
    expectEqual(signatures("FAIL: lost\n\(last)\(stack)").map(\.message), [last, "FAIL: lost"])
  }

  @Test(arguments: [
    "ERROR: retrying\nFAIL: too late", "FAILED to connect\nFAIL: too late",
    "FAILOVER done\nERRORS: 0\nFAIL: too late\nTests failed",
  ])
  func anErrorThatTheCommandHasSurvivedIsNoFailure(output: String) {
    expectEqual(signatures(output).map { $0.matches(known: "a: too late") }, [true])
  }

  @Test func aSignalHidesNoEarlierCheck() {
    let found = signatures("FAIL: lost\nFAIL: too late", .broken("SIGSEGV", signal: 11))
    expectEqual(found.map(\.message), ["FAIL: lost", "FAIL: too late", "was killed by SIGSEGV"])
    expectTrue(!found[2].matches(known: "a: FAIL: too late"))
  }

  @Test(arguments: [0, 30], [CommandRun.Ending.exited(code: 1), .overdue, .broken("SIGSEGV", signal: 11)])
  func aCheckCountsHoweverTheScriptEnds(count: Int, ending: CommandRun.Ending) {
    let found = signatures("FAIL: lost\n" + String(repeating: "more\n", count: count) + "too late", ending)
    expectEqual(found.count, 2)
    expectAny(found) { $0.message == "FAIL: lost" }
  }

  @Test(arguments: ["PASS: sum", "Testing invalid input\n✅ sum", "=== Done ===", "----"], [1, 30])
  func aHarmlessLastLineIsNoFailure(last: String, count: Int) {
    let found = signatures("ERROR: retrying\nFAIL: lost" + String(repeating: "\n\(last)", count: count))
    expectEqual(found.map(\.message), ["FAIL: lost"])
  }

  @Test(arguments: [
    "FAIL: 90 != 100", "✗ 90 != 100", "FAIL: total: 90", "FAIL: results", "❌ FAIL: test 2",
    "❌ FAIL: total 90 != 100", "❌ Test #2 failed", "FAIL\tlost", "FAIL\tsum\tlost", "FAIL\tsum\t2 cents",
  ])
  func aTerseCheckIsNoSummary(check: String) {
    for output in ["\(check)\nFAIL: too late", "FAIL: too late\n\(check)"] {
      expectEqual(Set(signatures(output).map(\.message)), [check, "FAIL: too late"])
    }
  }

  @Test(arguments: [
    "❌ 1 failed, 4 passed, 5 total", "FAILED: 2/5", "FAILED TESTS: 1", "❌ Failed: 1", "❌ Failed tests: 2",
    "FAILED (failures=1)", "❌ Some tests failed", "FAILED!", "FAIL\tpkg\t0.1s",
  ])
  func aMarkedSummaryIsNoCheck(summary: String) {
    expectEqual(signatures("❌ too late\n\(summary)").map { $0.matches(known: "a: too late") }, [true])
  }

  @Test(arguments: ["KeyError: 3", "ERROR: lost"]) func aHarmlessLastLineHidesNoError(error: String) {
    expectEqual(signatures("FAIL: too late\n\(error)\nDone").map(\.message), ["FAIL: too late", error])
  }

  @Test func aCheckCountsAfterAnException() {
    expectEqual(signatures("KeyError: 3\n  ✗ lost").map(\.message), ["KeyError: 3", "✗ lost"])
  }

  @Test func checksThatAnExcerptOmitsAreNeverKnown() {
    expectOnlyTheOverflowIsNew(in: "FAIL: test_0 is late\n" + FailedTests.overflowNote)
  }

  /// The checks that say "is late" are known.
  func expectOnlyTheOverflowIsNew(in output: String) {
    let found = signatures(output + String(repeating: "\nPASS: sum", count: 20))
    expectEqual(found.filter { !$0.matches(known: "a: is late") }.map(\.message), [FailedTests.overflowNote])
  }

  @Test(arguments: [
    ("FAIL: too late", true), ("2 test(s) failed in 3s", true), ("❌ no database", false),
    ("KeyError: 3", false), ("", false),
  ])
  func aServiceHasChecksOnlyIfItEndsLikeAScript(last: String, isScript: Bool) {
    var run = CommandRun(node: 0, name: "a", start: .zero)
    (run.ending, run.output, run.lastWords) = (.exited(code: 1), ["❌ lost", last], last)
    expectEqual(run.signatures(named: "a").contains { $0.matches(known: "a: lost") }, isScript)
  }

  static let lastLines: [(String, Int, Int, Bool)] = [
    ("the queue is full", 0, 1, true), ("panic: nil", 100, 2, true), ("sold apples", 100, 1, false),
    ("sold apples", 0, 139, false), ("GET /apples 200", 0, 1, false), ("OSError: caught", 900, 1, false),
  ]

  @Test(arguments: lastLines) func aServiceMayDieSilently(line: String, delay: Int, code: Int, counts: Bool) {
    let log: [LogLine] = [LogLine(time: .zero, node: 0, text: line)]
    let end = Instant(nanoseconds: delay * 1_000_000)
    expectEqual(OutputExcerpt.lastWords(in: log, before: .exited(code: code), at: end), (counts ? line : ""))
  }
}

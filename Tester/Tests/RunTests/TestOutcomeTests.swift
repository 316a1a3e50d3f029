import EddyProgramOutput
import TesterSupport
import Testing

@Suite(.threaded) struct TestOutcomeTests {
  private func read(_ output: String, exits: [(command: String, code: Int?)] = []) -> TestOutcome {
    var reader = TestOutcomeReader()
    for line in output.split(separator: "\n") { reader.take(String(line)) }
    for (command, code) in exits {
      if let process = process(command) { reader.noteExit(of: process, code: code) }
    }
    return reader.outcome
  }

  private func process(_ command: String, isTyped: Bool = true) -> TestProcess? {
    var process = TestProcess(arguments: command.split(separator: " ").map(String.init))
    process?.origin = isTyped ? .step : .script
    return process
  }

  private static func event(_ line: String) -> String {
    #"{"Time":"2026-01-01T00:00:00Z","Action":"output","Package":"a","Output":"\#(line)\n"}"#
  }

  @Test(arguments: [
    ("Ran 0 tests in 0.000s\nOK", "Ran 1 test in 0.000s\nOK"),
    ("ss\nRan 2 tests in 0.000s\nOK (skipped=2)", "s.\nRan 1 test in 0.000s\nOK (skipped=1)"),
    ("=== 2 skipped in 0.01s ===", "1 passed, 2 skipped in 0.01s"),
    ("ok  \ta\t0.01s [no tests to run]\n?   \tb\t[no test files]", "ok  \tc\t0.01s"),
    (
      "--- SKIP: TestA (0.00s)\nPASS\nok  \ta\t0.01s",
      "--- SKIP: TestA (0.00s)\n--- PASS: TestB (0.00s)\nok  \ta\t0.01s"
    ),
    (event(#"ok  \ta\t(cached)"#), event(#"ok  \ta\t0.01s"#)),
    ("...\n3 skipped in 65.00s (0:01:05)", "3 passed in 65.00s (0:01:05)"),
    ("ok  \ta\t(cached)", "ok 1 - a"), ("ok 1 - a # SKIP\n1..1", "ok 1 - a\n1..1"),
    ("test result: ok. 0 passed; 0 failed", "test result: ok. 10 passed; 0 failed"),
    ("Tests:  3 skipped, 3 total", "Tests:  2 skipped, 1 passed, 3 total"),
    ("  0 passing (1ms)", "  1 passing (1ms)"), ("# pass 0", "ℹ pass 1"),
    ("0 examples, 0 failures", "1 example, 0 failures"),
    ("3 examples, 0 failures, 3 pending", "3 examples, 0 failures, 2 pending"),
    ("> Task :test UP-TO-DATE", "> Task :compileTestJava UP-TO-DATE\n> Task :app:test"),
    (
      "[WARNING] Tests run: 3, Failures: 0, Errors: 0, Skipped: 3",
      "[INFO] Tests run: 3, Failures: 0, Errors: 0, Skipped: 1"
    ),
    ("No tests executed!", "OK (1 test, 2 assertions)"), ("Result: NOTESTS", "Result: PASS"),
    ("Tests: 2, Assertions: 0, Skipped: 2.", "Tests: 2, Assertions: 1, Skipped: 1."),
  ])
  func `a run is empty unless a test has passed`(empty: String, passed: String) {
    let outputs = [empty, passed, "\(empty)\n\(passed)", "\(passed)\n\(empty)", "done"]
    expectEqual(outputs.map { read($0).emptyRun != nil }, [true, false, false, false, false])
  }

  @Test func `a group of skipped tests of Node is no pass`() {
    expectNotNil(read("ok 1 - group\n# pass 0").emptyRun)
  }

  @Test(arguments: [
    ("1 failed in 0.01s", "1 passed in 0.01s"), ("FAILED (failures=1)", "OK"),
    ("--- FAIL: TestA (0.00s)\nFAIL\nFAIL\ta\t0.1s\nok  \tb\t0.1s\nFAIL", "ok  \ta\t0.1s"),
    ("--- FAIL: TestA (0.00s)\nFAIL\nok  \ta\t0.1s", "ok  \ta\t0.1s"),
    (event("--- FAIL: TestA (0.00s)") + "\n" + event(#"FAIL\ta\t0.1s"#), event(#"ok  \ta\t0.1s"#)),
    ("ok 1 - a\nnot ok 2 - b\nok 3 - c\n1..3", "ok 1 - a\nok 2 - b\n1..2"),
    ("  0 passing (1ms)\n  1 failing", "  1 passing (1ms)"), ("ℹ fail 1", "ℹ fail 0"),
    (
      "Test Suites: 1 failed, 1 passed, 2 total\nTests:       1 passed, 1 total",
      "Test Suites: 2 passed, 2 total\nTests:       2 passed, 2 total"
    ),
  ])
  func `the last totals decide`(failed: String, passed: String) {
    let outputs = [
      failed, "\(passed)\n\(failed)\ndone", passed, "\(failed)\n\(passed)", "\(failed)\n3 passed in 0.10s",
    ]
    expectEqual(outputs.map { read($0).failure != nil }, [true, true, false, false, false])
  }

  @Test(arguments: [
    "pytest", "unittest", "go", "cargo", "jest", "mocha", "node", "rspec", "maven", "phpunit", "prove",
  ])
  func `the real output of a failed test shows a failure`(runner: String) throws {
    let output = try require(try RecordedOutput.all(in: runner).first { $0.expected == "excused" })
    expectNotNil(read(output.lines.joined(separator: "\n")).failure, "\(output.command)")
  }

  @Test(arguments: [
    ("test_refund (t.T) ... FAIL", "OK"), ("test_a.py::test_refund FAILED [ 50%]", "1 passed in 0.01s"),
    ("=== test session starts ===\ntest_a.py", "1 passed in 0.01s"),
  ])
  func `a runner that has started needs totals`(start: String, totals: String) {
    expectNotNil(read(start + "\nmore").doubt)
    expectNil(read(start + "\n" + totals).doubt)
  }

  @Test func `a suite may start itself to test a failure`() throws {
    var child = try require(process("./tests helper skipped"))
    child.origin = .program
    var reader = TestOutcomeReader()
    reader.noteExit(of: child, code: 7)
    reader.noteExit(of: try require(process("./tests helper")), code: 0)
    expectNil(reader.outcome.doubt)
  }

  @Test func `the process of a runner needs totals`() {
    expectContains(read("..", exits: [("pytest -q", 0)]).doubt, "printed no totals")
    expectNil(read("2 passed in 0.01s", exits: [("pytest -q", 0)]).doubt)
    expectNil(read("<xml>", exits: [("node --test --test-reporter=junit", 0), ("pytest --co -q", 0)]).doubt)
    expectNil(read("1 passed in 0.01s", exits: [("pytest", 0), ("pytest -m slow", 5)]).failure)
    expectNil(read("done", exits: [("./run-tests.sh", 0), ("gradle test", 0)]).doubt)
  }

  @Test(arguments: [
    ("pytest", "pytest", true), ("pytest -q tests", "pytest -v tests/test_a.py", true),
    ("pytest a.py b.py", "pytest b.py", true), ("pytest unit", "pytest --lf", true),
    ("pytest unit", "pytest integration", false), ("pytest -k a", "pytest -k b", false),
    ("pytest a.py --junitxml 1.xml", "pytest a.py --junitxml 2.xml", true),
    ("pytest a.py b.py", "pytest b.py::T", true),
    ("pytest -k test_b test_bad.py", "pytest -k test_a test_bad.py", false),
    ("python3 -X dev -m pytest a.py", "pytest b.py", false),
    ("pytest", "go test", false), ("python3 test_a.py", "python3 test_b.py", false),
  ])
  func `only a retry makes up for an exit code`(first: String, second: String, isRetry: Bool) {
    expectEqual(read("", exits: [(first, 1), (second, 0)]).failure == nil, isRetry)
  }

  @Test(arguments: [
    "/usr/bin/python3.11 -m pytest -x", "python3 /usr/bin/pytest", "python -m unittest", "go test ./...",
    "node --test", "node /app/node_modules/.bin/jest", "cargo test", "sh ./mvnw verify",
  ])
  func `a runner is recognized in any script`(command: String) {
    expectNotNil(process(command, isTyped: false))
  }

  @Test(arguments: [
    "./run-tests.sh", "python3 test_api.py", "node ping.test.js", "make test", "node /usr/bin/npm test",
  ])
  func `a name counts on the command line, or beside failed totals`(command: String) throws {
    for (isTyped, output, fails) in [
      (true, "", true), (false, "", false), (false, "FAILED (failures=1)\nOK", true),
    ] {
      var reader = TestOutcomeReader()
      for line in output.split(separator: "\n") { reader.take(String(line)) }
      reader.noteExit(of: try require(process(command, isTyped: isTyped)), code: 1)
      expectEqual(reader.outcome.failure != nil, fails)
    }
  }

  @Test(arguments: [
    ("pytest", true), ("pytest --lf", true), ("pytest test_a.py", true), ("pytest -k test_one", true),
    ("pytest test_b.py", false), ("pytest -k test_two", false), ("pytest --ignore=test_a.py", false),
    ("pytest -m fast", false),
    ("pytest test_a.py --deselect test_a.py::test_one", false), ("pytest -vv --tb=short", true),
  ])
  func `a retry must run the failed test`(retry: String, isComplete: Bool) {
    let output = """
      === short test summary info ===
      FAILED test_a.py::test_one - assert 0
      1 failed in 0.01s
      1 passed in 0.01s
      """
    expectEqual(read(output, exits: [("pytest", 1), (retry, 0)]).doubt == nil, isComplete)
  }

  @Test(arguments: [
    "pip install pytest", "python3 -m pip install pytest", "grep pytest test.log", "pytest --version",
    "rm test.db",
    "/usr/bin/test -f x", "go build", "go test -c", "cargo test --no-run", "python3 tests/server.py",
    "curl db/test",
  ])
  func `other programs are no tests`(command: String) {
    expectEqual(process(command)?.isTest ?? false, false)
  }
}

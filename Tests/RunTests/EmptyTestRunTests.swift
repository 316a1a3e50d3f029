import EddyProgramOutput
import Expectations
import TestThreads
import Testing

@Suite(.threaded) struct EmptyTestRunTests {
  @Test(arguments: [
    ("Ran 0 tests in 0.000s\nOK", "Ran 1 test in 0.000s\nOK"),
    ("ss\nRan 2 tests in 0.000s\nOK (skipped=2)", "s.\nRan 1 test in 0.000s\nOK (skipped=1)"),
    ("=== 2 skipped in 0.01s ===", "1 passed, 2 skipped in 0.01s"),
    ("ok  \ta\t0.01s [no tests to run]\n?   \tb\t[no test files]", "ok  \tc\t0.01s"),
    ("...\n3 skipped in 65.00s (0:01:05)", "3 passed in 65.00s (0:01:05)"),
    ("ok  \ta\t(cached)", "ok 1 - a"),
    ("test result: ok. 0 passed; 0 failed", "test result: ok. 10 passed; 0 failed"),
    ("Tests:  3 skipped, 3 total", "Tests:  2 skipped, 1 passed, 3 total"),
    ("  0 passing (1ms)", "  1 passing (1ms)"), ("# pass 0", "ℹ pass 1"),
    ("0 examples, 0 failures", "1 example, 0 failures"),
    ("No tests executed!", "OK (1 test, 2 assertions)"), ("Result: NOTESTS", "Result: PASS"),
    ("Tests: 2, Assertions: 0, Skipped: 2.", "Tests: 2, Assertions: 1, Skipped: 1."),
  ])
  func aRunIsEmptyUnlessATestHasPassed(empty: String, passed: String) {
    let outputs: [String] = [empty, passed, "\(empty)\n\(passed)", "\(passed)\n\(empty)", "done"]
    expectEqual(
      outputs.map { EmptyTestRun(output: $0.split(separator: "\n").map(String.init)) != nil },
      [true, false, false, false, false])
  }
}

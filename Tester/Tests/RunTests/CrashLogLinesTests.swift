import EddyHistory
import TesterSupport
import Testing

/// What runtimes write when they end a program.
@Suite(.threaded) struct CrashLogLinesTests {
  private func reason(_ log: String, isKilled: Bool = false) -> [String] {
    var reason = CrashLogLines(isKilled: isKilled)
    for line in log.split(separator: "\n", omittingEmptySubsequences: false) { reason.take(String(line)) }
    return reason.lines
  }

  @Test(arguments: [
    ("a,  ~~^^,b", "a,b"), ("a,b,c", "…,b,c"), ("a,panic: x,\tf,\tg", "…,panic: x,\tf,…"),
  ])
  func theCoreOfAQuoteHasNoCaretsAndMarksItsCuts(quote: String, core: String) {
    let lines: [String] = quote.split(separator: ",").map { String($0) }
    expectEqual(CrashLogLines.core(of: lines, limit: 2).joined(separator: ","), core)
  }

  @Test(arguments: [
    // Go
    (
      "fatal error: concurrent map writes\n\ngoroutine 7 [running]:\nmain.main.func1()\n\t/x/map-race.go:61 +0x1f",
      0...0
    ),
    (
      "panic: assignment to entry in nil map\n\ngoroutine 1 [running]:\nmain.main()\n\t/x.go:3 +0x2a\nexit status 2",
      0...0
    ),
    // Python
    (
      "Traceback (most recent call last):\n  File \"a.py\", line 3, in f\nKeyError: 'x'\n\nDuring handling of the above "
        + "exception, another exception occurred:\n\nTraceback (most recent call last):\n  File \"a.py\", line 5\nmy.Broken: no",
      8...8
    ),
    ("  File \"a.py\", line 1\n    def f(\n         ^\nSyntaxError: '(' was never closed", 3...3),
    // Node.js
    (
      "/x/a.js:2\nfunction f() { return m.body.type }\n                             ^\n\nTypeError: Cannot read properties of "
        + "undefined (reading 'type')\n    at f (/x/a.js:2:30)\n\nNode.js v20.20.2", 4...4
    ),
    // Java
    (
      "Exception in thread \"main\" java.lang.IllegalStateException: no reply\n\tat A.main(A.java:1)\nCaused by: "
        + "java.lang.NullPointerException: Cannot invoke\n\tat A.main(A.java:1)\n\t... 8 more", 2...2
    ),
    // Rust
    (
      "\nthread 'main' (20693) panicked at a.rs:1:90:\nindex out of bounds: the len is 0 but the index is 4\nstack backtrace:",
      1...2
    ),
    ("Error: ParseIntError { kind: InvalidDigit }", 0...0),
    // Ruby
    ("a.rb:3:in `reply': undefined method `[]' for nil (NoMethodError)\n\tfrom a.rb:9:in `<main>'", 0...0),
    // C and C++
    ("node: a.c:2: main: Assertion `c > 5' failed.", 0...0),
    ("terminate called after throwing an instance of 'std::runtime_error'\n  what():  no such key", 0...1),
    // Swift
    (
      "Swift/ContiguousArrayBuffer.swift:692: Fatal error: Index out of range\n\n*** Signal 4: Backtracing from 0x7f… done "
        + "***\n\nThread 0 \"node\" crashed:\n\n  0      0x00007f710ed6df7f closure #1", 0...0
    ),
  ])
  func theLineThatSaysWhyIsFound(log: String, lines: ClosedRange<Int>) {
    let all = log.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
    expectEqual(reason("started\n" + log), Array(all[lines]))
  }

  @Test func aLogWithoutAReasonHasNone() {
    expectEmpty(reason("started\nvalue 7 (new)\n  ValueError: in a stack\nread 3 keys"))
    expectEqual(reason("p\nno panic: here\nAssertion faile"), [])
    expectEqual(reason("ü AsAssertion failed"), ["ü AsAssertion failed"])
  }

  /// ThreadSanitizer lets the program continue.
  @Test func aDataRaceIsNoReasonForACrash() {
    expectEmpty(reason("WARNING: ThreadSanitizer: data race (pid=2)\ncannot open the database"))
  }

  /// The program has caught it, and was ended by something else.
  @Test func anExceptionDoesNotExplainASignal() {
    let log = "Traceback (most recent call last):\n  File \"a.py\", line 3, in f\nKeyError: 'x'"
    expectEmpty(reason(log, isKilled: true))
    expectEqual(
      reason(log + "\nFatal Python error: Segmentation fault", isKilled: true),
      [
        "Fatal Python error: Segmentation fault"
      ])
  }
}

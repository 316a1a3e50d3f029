import EddyCheckers
import EddyHistory
import EddyRun
import EddyTiming
import TesterSupport
import Testing

@Suite(.threaded) struct CrashSiteTests {
  private func signature(_ output: String, code: Int = 1, signal: CrashSite? = nil, of name: String = "a")
    -> FailureSignature
  {
    var run = CommandRun(node: 0, name: name, start: .zero)
    (run.ending, run.output) = (.exited(code: code), output.split(separator: "\n").map { String($0) })
    let log: [LogLine] = run.output.map { LogLine(time: .zero, node: 0, text: $0) }
    run.site = CrashSite.of(signal, message: run.message, at: .zero, reversedLog: log.reversed())
    return run.signatures(named: name)[0]
  }

  private static func python(_ exception: String, line: Int = 3, in function: String = "f", caller: Int = 9)
    -> String
  {
    """
    Traceback (most recent call last):
      File "/a.py", line \(caller), in main
      File "/a.py", line \(line), in \(function)
      File "/usr/lib/python3/json.py", line 1, in loads
    \(exception)
    """
  }

  @Test func recordedExceptionsHaveTheirLines() throws {
    let expected: [String: String] = [
      "node lock.js": "Error in <anonymous> at lock.js:1", "ruby a.rb": "RuntimeError in f at a.rb:1",
      "java A": "java.io.IOException in f at A.java:2, called from main",
      "python3 a.py": "OSError in <module> at a.py:2",
      "go run a.go": "panic in main.main.func1 at a.go:2", "./a": "panic at a.rs:1",
      "RUST_BACKTRACE=1 ./a": "panic at a.rs:1", "node async.js": "",
    ]
    for crash in try RecordedOutput.all(in: "crashes") {
      guard let text = expected[crash.command] else { continue }
      let log: [LogLine] = crash.lines.map { LogLine(time: .zero, node: 0, text: $0) }
      let message: String = OutputExcerpt.lastWords(in: log, before: .exited(code: crash.exitCode), at: .zero)
      expectEqual(CrashSite(ofException: message, in: crash.lines)?.text ?? "", text)
    }
  }

  /// Two crashes, whether they are one finding, and whether the title of the first covers the second.
  static let pairs: [(String, String, Bool, Bool)] = [
    (python("KeyError: job 5"), python("KeyError: job 71", caller: 8), true, true),
    (python("KeyError: apple"), python("KeyError: pear"), true, false),
    (python("Error: lease of ann"), python("Error: lease of bob"), true, false),
    (python("KeyError: apple"), python("KeyError: apple").replacing("in main", with: "in two"), false, false),
    (python("KeyError: apple"), python("KeyError: apple", line: 4), false, false),
    (python("KeyError: apple"), python("OSError: apple"), false, false),
    (
      python("OSError: x", in: "check_equal"), python("OSError: x", in: "check_equal", caller: 8), false,
      false
    ),
  ]

  @Test(arguments: pairs)
  func aTitleCoversTheSameExceptionInAnyProgram(a: String, b: String, isSame: Bool, isCovered: Bool) {
    let (first, second) = (signature(a), signature(b, code: 2, of: "b"))
    expectEqual(first.finding == second.finding, isSame)
    expectEqual(second.matches(known: first.title), isCovered)
    expectEqual(FailureSignature(json: first.json), first)
  }

  @Test(arguments: [
    ("a", true), ("a: send a report", true), ("a: load", true), ("a: db.c:3", true),
    ("a: SIGSEGV in load", true),
    ("b: SIGSEGV in load", true), ("b: SIGSEGV in load at db.c:3, called from test_a", true), ("b", false),
    ("b: send a report", false), ("b: load", false), ("a: save", false), ("a: SIGABRT in load", false),
    ("a: SIGSEGV in load at db.c:4", false), ("a: test_a", false),
  ])
  func anEntryCoversASignal(entry: String, covers: Bool) {
    let frames: [CrashSite.Frame] = [
      .init(function: "load", place: "db.c:3"), .init(function: "test_a", place: ""),
    ]
    let found = signature("send a report", signal: CrashSite(kind: "SIGSEGV", frames: frames, output: []))
    expectEqual(found.message, "SIGSEGV in load at db.c:3, called from test_a")
    expectEqual(found.matches(known: entry), covers)
  }

  @Test(arguments: [
    ("service db", "no job 7", true), ("service db", "ready", false), ("command t in db", "no job 7", false),
  ])
  func anEntryMayQuoteTheLastLineOfAService(name: String, quote: String, covers: Bool) throws {
    let site = CrashSite(
      kind: "SIGSEGV", frames: [.init(function: "load", place: "")], output: ["ready", "no job 5"])
    let stored = try require(FailureSignature(json: signature("send a report", signal: site, of: name).json))
    expectEqual(stored.matches(known: "\(name): \(quote)"), covers)
  }
}

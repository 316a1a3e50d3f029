import TestThreads
import Testing

@testable import EddyDiagnosis
@testable import EddyReport

/// Stack traces as the runtimes of several languages write them.
@Suite(.threaded) struct LoggedExceptionTests {
  @Test(arguments: [
    (
      """
      Exception in thread Thread-3 (spread):
      Traceback (most recent call last):
        File "/usr/lib/python3.11/threading.py", line 1038, in _bootstrap_inner
          self.run()
        File "/home/a/node.py", line 14, in spread
          for value in seen:
      RuntimeError: Set changed size during iteration
      """, "RuntimeError: Set changed size during iteration", ["node.py:14 (`for value in seen:`)"], true
    ),
    (
      """
      #<Thread:0x0001 node.rb:9 run> terminated with exception (report_on_exception is true):
      node.rb:12:in `spread': undefined method `each' for nil:NilClass (NoMethodError)
      \tfrom node.rb:9:in `block in <main>'
      """, "node.rb:12:in `spread': undefined method `each' for nil:NilClass (NoMethodError)",
      ["node.rb:12", "node.rb:9"], true
    ),
    (
      """
      Exception in thread "Thread-0" java.util.ConcurrentModificationException
      \tat java.base/java.util.HashMap$HashIterator.nextNode(HashMap.java:1597)
      \tat Node.spread(Node.java:31)
      """, #"Exception in thread "Thread-0" java.util.ConcurrentModificationException"#, ["Node.java:31"],
      true
    ),
    (
      """
      thread '<unnamed>' panicked at src/main.rs:40:9:
      called `Option::unwrap()` on a `None` value
      """, "thread '<unnamed>' panicked at src/main.rs:40:9: called `Option::unwrap()` on a `None` value",
      ["main.rs:40"], true
    ),
    (
      """
      TypeError: seen.has is not a function
          at Timeout.<anonymous> (/home/a/node.js:7:12)
          at listOnTimeout (node:internal/timers:573:17)
      """, "TypeError: seen.has is not a function", ["node.js:7"], false
    ),
  ])
  func theExceptionIsFoundWithThePlacesInTheProgram(
    log: String, text: String, places: [String], isUncaught: Bool
  ) throws {
    let found = try #require(
      LoggedException(in: ["started"] + log.split(separator: "\n").map(String.init) + ["received 7"]))
    #expect(found.text == text)
    #expect(found.places == places)
    #expect(found.isUncaught == isUncaught)
  }

  @Test(arguments: [
    [], ["Error: no leader yet"], ["state:", "  peers: a.b:1"], [" indented"],
    ["Traceback (most recent call last):", #"  File "node.py", line 3, in run"#],
    ["Traceback (most recent call last):", #"  File "node.py", line 3, in run"#, "KeyboardInterrupt"],
  ])
  func otherLinesAreNoException(log: [String]) { #expect(LoggedException(in: log) == nil) }
}

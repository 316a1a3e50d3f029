import EddyProgramOutput
import TesterSupport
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
      """, "RuntimeError: Set changed size during iteration", ["spread at node.py:14 (`for value in seen:`)"],
      true
    ),
    (
      """
      #<Thread:0x0001 node.rb:9 run> terminated with exception (report_on_exception is true):
      node.rb:12:in `spread': undefined method `each' for nil:NilClass (NoMethodError)
      \tfrom node.rb:9:in `block in <main>'
      """, "node.rb:12:in `spread': undefined method `each' for nil:NilClass (NoMethodError)",
      ["spread at node.rb:12", "block in <main> at node.rb:9"], true
    ),
    (
      """
      Exception in thread "Thread-0" java.util.ConcurrentModificationException
      \tat java.base/java.util.HashMap$HashIterator.nextNode(HashMap.java:1597)
      \tat Node.spread(Node.java:31)
      """, #"Exception in thread "Thread-0" java.util.ConcurrentModificationException"#,
      ["spread at Node.java:31"],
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
      """, "TypeError: seen.has is not a function", ["<anonymous> at node.js:7"], false
    ),
    (
      """
      Exception in thread jobs:
      Traceback (most recent call last):
        File "/deps/db/wire.py", line 1, in read
      BrokenPipeError: a message
      \tof two lines
      During handling of the above exception, another exception occurred:
      Traceback (most recent call last):
        File "/deps/db/wire.py", line 2, in read
      OSError
      The above exception was the direct cause of the following exception:
      Traceback (most recent call last):
        File "/site-packages/jobs/loop.py", line 3, in run
        File "/site-packages/jobs/store.py", line 4, in update
        File "/site-packages/db/commands/set.py", line 5, in set
        File "/site-packages/db/client.py", line 6, in execute
        File "/site-packages/db/io/wire.py", line 7, in read
      db.Down
      """, "db.Down", ["read at wire.py:7", "update at store.py:4", "run at loop.py:3"], true
    ),
    (
      """
      Exception in thread jobs:
        + Exception Group Traceback (most recent call last):
        |   File "/a/node.py", line 9, in main
        | ExceptionGroup: unhandled errors in a TaskGroup (1 sub-exception)
        +-+---------------- 1 ----------------
          | Traceback (most recent call last):
          |   File "/a/node.py", line 3, in work
          | KeyError: 1
          +------------------------------------
      """, "KeyError: 1", ["work at node.py:3"], true
    ),
    (
      """
      Exception in thread "a" a.Down
      \tat a.Node.run(Node.java:3)
      \tSuppressed: java.io.IOException
      \t\tat a.Node.close(Node.java:5)
      Caused by: java.io.IOException
      \tat a.Node.read(Node.java:7)
      """, #"Exception in thread "a" a.Down"#, ["run at Node.java:3"], true
    ),
    (
      """
      Error: down
          at async run (/a/node.js:3:1) {
        [cause]: Error: reset
            at read (/a/node.js:7:1)
      }
      """, "Error: down", ["run at node.js:3"], false
    ),
  ])
  func theExceptionIsFoundWithThePlacesInTheProgram(
    log: String, text: String, places: [String], isUncaught: Bool
  ) throws {
    let found = try require(
      LoggedException.all(in: ["started"] + log.split(separator: "\n").map(String.init) + ["received 7"]).last
    )
    expectEqual(found.text, text)
    expectEqual(found.frames.map(\.text), places)
    expectEqual(found.isUncaught, isUncaught)
  }

  @Test(arguments: [
    [], ["Error: no leader yet"], ["state:", "  peers: a.b:1"], [" indented"],
    ["Traceback (most recent call last):", #"  File "node.py", line 3, in run"#],
    ["Traceback (most recent call last):", #"  File "node.py", line 3, in run"#, "KeyboardInterrupt"],
  ])
  func otherLinesAreNoException(log: [String]) { expectEmpty(LoggedException.all(in: log)) }
}

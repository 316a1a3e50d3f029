import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension PythonSiteTests {
  @Suite(.long) struct Long {
    private let suite = PythonSiteTests()
    private static let withGILs = ["/usr/bin/python3"] + (isInstalled(freeThreaded) ? [withGIL] : [])

    @Test(
      arguments: withGILs,
      ["items = (*list(items), 1)", "items = items.__add__((1,))", "items = shelf.get(*()) + (1,)"])
    func theReturnOfACallThroughCIsASite(python: String, statement: String) throws {
      try expectContains(suite.sweep(python, statement).text, "an item was lost")
    }

    /// CPython keeps the GIL when a Python function returns to another.
    @Test(arguments: withGILs, ["items += (1,)", "items = shelf.get() + (1,)", "items += (shelf.each(),)"])
    func aStatementThatTheGILProtectsPasses(python: String, statement: String) throws {
      let run = try suite.sweep(python, statement)
      expectEqual(run.code, 0, "\(run.text)")
    }

    @Test(.needs(freeThreaded)) func theFirstThreadHasSitesWithoutTheGIL() throws {
      let source = PythonSiteTests.program("items += (1,)").replacing("range(12)", with: "range(1)")
      let text = try FlakyTestTests().search(
        "\(freeThreaded) -IS add.py", in: FlakyTestTests().folder(["add.py": source]), "--swarm --no-reruns")
      expectContains(text, "an item was lost")
    }

    @Test(.needs(freeThreaded)) func aLockProtectsAStatementWithoutTheGIL() throws {
      let run = try suite.sweep(
        freeThreaded, "with globals().setdefault(0, threading.Lock()): items += (1,)")
      expectEqual(run.code, 0, "\(run.text)")
    }

    @Test(.needs(freeThreaded), arguments: [withGIL, freeThreaded]) func aRaceIsNamedUnderAProfiler(
      python: String
    ) throws {
      let profiled = "import sys; sys.setprofile(lambda *_: 0); " + FlakyTestTests.lazy
      let folder = try FlakyTestTests().folder(["test_lazy.py": profiled])
      let text = try FlakyTestTests().search(
        "\(python) -IS test_lazy.py", in: folder, "--delay-threads --as-given")
      #expect(text.contains(/Cause: .* is delayed at `(use|__init__) \(test_lazy.py:[389]\)`/), "\(text)")
    }

    @Test(arguments: withGILs) func theHooksOutliveTheModules(python: String) throws {
      let source = """
        import sys, threading
        class Last:
            def __del__(self, length=len): length(""), [0 for _ in "ab"]
        sys.last = Last()
        thread = threading.Thread(); thread.start(); thread.join()
        """
      let folder = try FlakyTestTests().folder(["last.py": source])
      let run = try folder.eddy("simulate --run '\(python) last.py' --delay-threads --seed 1")
      expectLacks(run.text, "Exception")
      expectContains(run.text, "reproducible: yes")
    }
  }
}

import Foundation
import TesterSupport
import Testing

/// The places at which Python's threads are delayed, with the GIL and without it.
@Suite(.threaded, .needsPtrace, .needsNamespaces) struct PythonSiteTests {
  /// Where .ci/install-tools puts it. With the GIL turned on, it stands for any version that has `sys.monitoring`.
  static let freeThreaded = TestPath.root.appending(path: ".build/free-threaded/bin/python3").path
  static let withGIL = "\(freeThreaded) -X gil=1"

  /// Two threads each run one statement, many times over and with fresh data, so that a few seeds are enough.
  static func program(_ statement: String) -> String {
    """
    import threading
    class Shelf:
        def get(self): return items
        def each(self): yield
    shelf = Shelf()
    def run(add):
        global items
        items = ()
        threads = [threading.Thread(target=add) for _ in "ab"]
        for thread in threads: thread.start()
        for thread in threads: thread.join()
        assert len(items) == 2, "an item was lost"
    for number in range(12):
        exec("\\n" * number + "def add():\\n global items\\n \(statement)")
        run(add)
    """
  }

  func sweep(_ python: String, _ statement: String, seeds: Int = 10) throws -> (code: Int32, text: String) {
    let folder = try FlakyTestTests().folder(["add.py": Self.program(statement)])
    return try folder.eddy(
      "simulate --run '\(python) -IS add.py' --delay-threads --seeds 1..\(seeds) --until-failure --no-reruns")
  }

  @Test func theCallOfAClassIsASite() throws {
    guard try FlakyTestTests().hasPythonSites() else { return try skip("it needs Python 3.11") }
    try expectContains(sweep("python3", "items = (*list(items), 1)").text, "an item was lost")
  }

  @Test(.needs(freeThreaded)) func withoutTheGILAWriteIsASite() throws {
    try expectContains(sweep(Self.freeThreaded, "items += (1,)").text, "an item was lost")
  }
}

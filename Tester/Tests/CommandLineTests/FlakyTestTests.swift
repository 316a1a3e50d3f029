import Foundation
import TesterSupport
import Testing

/// Flaky tests in Python, and the delays that only time can reveal.
@Suite(.threaded, .needsPtrace, .needsNamespaces) struct FlakyTestTests {
  /// Two threads create a shared object on first use, in line 9. With an argument, a lock guards that.
  static let lazy = """
    import _thread, sys, threading
    class Pool:
        def __init__(self): self.size = 1
    pool, seen, lock = None, [], _thread.allocate_lock()
    def use():
        global pool
        with lock if sys.argv[1:] else _thread.allocate_lock():
            if pool is None:
                pool = Pool()
            seen.append(pool)
    def test_pool():
        threads = [threading.Thread(target=use, name=name) for name in ("first", "second")]
        for thread in threads: thread.start()
        for thread in threads: thread.join()
        assert seen[0] is seen[1], "two pools"
    if __name__ == "__main__": test_pool()
    """
  static let lazyLine = "is delayed at `use (test_lazy.py:9)`"
  /// It sleeps instead of waiting. With an argument, it joins the thread.
  static let sleeper = """
    #include <assert.h>
    #include <pthread.h>
    #include <unistd.h>
    _Atomic int is_up;
    void *serve(void *result) { return is_up = 1, result; }
    int main(int count, char **arguments) {
      pthread_t server;
      pthread_create(&server, 0, serve, 0);
      if (count > 1) pthread_join(server, 0); else usleep(10000);
      assert(is_up);
    }
    """

  func folder(_ files: [String: String], build: String = "true") throws -> ProjectFolder {
    let folder = try ProjectFolder(services: "")
    for (path, text) in files { try folder.write(path, text + "\n") }
    let built = try folder.shell("rm compose.yaml && \(build)")
    try requireEqual(built.code, 0, "\(built.text)")
    return folder
  }

  func search(_ command: String, in folder: ProjectFolder, _ flags: String = "--delay-threads") throws
    -> String
  {
    try folder.eddy("simulate --run '\(command)' \(flags) --seeds 1..100 --until-failure -j 1").text
  }

  func hasPythonSites() throws -> Bool {
    try folder([:]).shell("python3 -c 'import sys; sys.exit(sys.version_info < (3, 11))'").code == 0
  }

  @Test func pythonThreadsAreDelayedBetweenTheirCalls() throws {
    guard try hasPythonSites() else { return try skip("it needs Python 3.11") }
    let text = try search(
      "python3 -IS test_lazy.py", in: folder(["test_lazy.py": Self.lazy]), "--delay-threads --no-reruns")
    expectContains(text, "two pools")
  }

  @Test(.needs("cc")) func aSleepThatIsTooShortIsExplainedWithItsLength() throws {
    let folder = try folder(["up.c": Self.sleeper], build: "cc -g -pthread -o up up.c")
    let text = try search("./up", in: folder, "--nemesis stall --as-given")
    expectContains(text, "thread 2 starts late in `serve` after its creation at `main (up.c:8)`")
    #expect(text.contains(/The shortest delay that fails is about 1[01] ms/), "\(text)")
  }

  @Test(.needs("cc")) func aSweepThatPassesSuggestsLongerDelaysWhichFindALongSleep() throws {
    let source = Self.sleeper.replacing("10000", with: "600000")
    let folder = try folder(["up.c": source], build: "cc -g -pthread -o up up.c")
    try expectContains(folder.eddy("simulate --run ./up --swarm --seeds 11..16").text, "add --max-delay 1000")
    let text = try search("./up", in: folder, "--swarm --max-delay 1000")
    expectContains(text, "thread 2 starts late in `serve`")
    #expect(text.contains(/The shortest delay that fails is about 6\d\d ms/), "\(text)")
  }

  @Test func aCommandThatAlwaysFailsEndsTheSweep() throws {
    let run = try folder([:]).eddy("simulate --run 'echo (oops)' --swarm --seeds 1..100 -j 1 --no-reruns")
    expectContains(run.text, "so this is not flaky")
    expectContains(run.text, "10 of 100 seeds, 10 failing")
    expectEqual(run.code, 1)
  }

  @Test(arguments: [("exit 1", "--delay-threads", 10), ("exit $((SRANDOM % 3 + 1))", "", 14)])
  func otherSweepsGoOn(command: String, flags: String, listed: Int) throws {
    let text = try folder([:]).eddy("simulate --run '\(command)' \(flags) --seeds 1..14 --no-reruns").text
    expectContains(text, "\n14 seeds, 14 failing")
    expectEqual(text.split(separator: "\n").count { $0.hasPrefix("seed ") }, listed, "\(text)")
    expectLacks(text, "not flaky")
  }

  @Test(arguments: [("-IS", ""), ("-ISu", ""), ("-IS", "--random-schedule")])
  func aBusyWaitPaysForItsLogLines(options: String, flags: String) throws {
    let source = """
      import sys, threading
      done, count = threading.Event(), 0
      threading.Timer(0.1, done.set).start()
      while not done.is_set() and count < 30_000:
          count += 1
          print("waiting", file=sys.stderr)
      assert count < 30_000, count
      """
    let run = try folder(["wait.py": source]).eddy(
      "simulate --run 'python3 \(options) wait.py' --as-given \(flags) --no-reruns")
    expectEqual(run.code, 0, "\(run.text.suffix(1_000))")
    expectContains(run.text, "reproducible: yes")
  }

  @Test func aLoopThatStartsThreadsPaysForThem() throws {
    let source = """
      import _thread, time
      start, done = time.monotonic(), _thread.allocate_lock()
      for count in range(6_000):
          done.acquire()
          _thread.start_new_thread(done.release, ())
          if time.monotonic() > start + 0.01: break
      else: raise SystemExit("no time has passed")
      """
    let run = try folder(["churn.py": source]).eddy(
      "simulate --run 'python3 -IS churn.py' --as-given --no-reruns")
    expectEqual(run.code, 0, "\(run.text)")
  }

  @Test(arguments: [("echo one", true), ("true & true & wait", false)])
  func aSweepInWhichNothingVariedSaysSo(command: String, isSaid: Bool) throws {
    let run = try folder([:]).eddy("simulate --run '\(command)' --swarm --seeds 1..3")
    expectEqual(run.text.contains("Nothing varied but random numbers"), isSaid, "\(run.text)")
    expectEqual(run.code, 0)
  }

  @Test(arguments: [
    ("--nemesis stall --nemesis-interval 1", "does not apply to the fault stall"),
    ("--nemesis stall --faults 0", "--faults 0 allows none"),
    ("--max-delay 4", "--delay-threads"), ("--delay-threads --delay-length 4", "--delay-sites"),
    ("--delay-threads --max-delay 0", "at least 0.001"),
  ])
  func aLimitWithoutEffectIsReported(flags: String, message: String) throws {
    try expectContains(folder([:]).eddy("simulate --run true --as-given \(flags)").text, message)
  }
}

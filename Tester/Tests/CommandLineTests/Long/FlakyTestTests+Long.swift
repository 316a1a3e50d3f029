import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension FlakyTestTests {
  @Suite(.long) struct Long {
    private let suite = FlakyTestTests()

    /// A trace function stands for a coverage tool.
    private static let customization = """
      import sys, threading
      def tracer(*arguments): return tracer
      threading.settrace(tracer), sys.settrace(tracer)
      import atexit
      atexit.register(lambda: sys.gettrace() is tracer or print("the tracer is gone"))
      """
    private static let timers = """
      import asyncio, sys
      async def job(done):
          await asyncio.sleep(0.005)
          await asyncio.sleep(0.005)
          done.append(1)
      async def test(done):
          task = asyncio.create_task(job(done))
          await (task if sys.argv[1:] else asyncio.sleep(0.015))
          assert done, "not done"
      asyncio.run(test([]))
      """

    @Test(arguments: [
      "python3 -I test_lazy.py", "env/bin/python test_lazy.py", "PYTHONPATH=custom python3 test_lazy.py",
      "python3 parent.py", "python3 forking.py", "python3 shadowing.py", "python3 -IS late.py",
    ])
    func aRaceInPythonIsNamed(command: String) throws {
      guard try suite.hasPythonSites() else { return try skip("it needs Python 3.11") }
      let files = [
        "test_lazy.py": lazy, "custom/sitecustomize.py": Self.customization,
        "parent.py":
          "import subprocess, sys\nsubprocess.run([sys.executable, 'test_lazy.py'], env={}, check=True)",
        "shadowing.py": "from re import compile\nimport test_lazy\ntest_lazy.test_pool()",
        "late.py": """
        import faulthandler, sys
        faulthandler.dump_traceback_later(60), sys.path.append(".")
        import test_lazy
        test_lazy.test_pool()
        """,
        "forking.py": """
        import os, sys, threading, test_lazy
        helper = threading.Thread(); helper.start(); helper.join()
        sys.exit(os.wait()[1] != 0) if os.fork() else test_lazy.test_pool()
        """,
      ]
      let text = try suite.search(
        command, in: suite.folder(files, build: "python3 -m venv --without-pip env"))
      expectContains(text, "Cause: The failure occurs when the thread `first` \(lazyLine)")
      expectContains(text, "A delay of 1 µs is enough.")
      expectLacks(text, "the tracer is gone")
    }

    @Test func aRaceInAServiceIsNamed() throws {
      guard try suite.hasPythonSites() else { return try skip("it needs Python 3.11") }
      let folder = try ProjectFolder(
        services: "job: {command: python3 /app/test_lazy.py, volumes: ['.:/app']}")
      try folder.write("test_lazy.py", lazy)
      try expectContains(
        folder.eddy("simulate --delay-threads --seeds 1..100 --until-failure -j 1").text, lazyLine)
    }

    @Test func aLoopWithoutCallsIsASite() throws {
      guard try suite.hasPythonSites() else { return try skip("it needs Python 3.11") }
      let source = """
        import threading
        table, total = {1: 1, 2: 2}, 0
        def add(): table[3] = 3
        threading.Timer(0.00001, add).start()
        for key in table: total += key
        """
      let text = try suite.search("python3 loop.py", in: suite.folder(["loop.py": source]))
      expectContains(text, "the main thread is delayed at `<module> (loop.py:5)`")
    }

    @Test func theCitedFlagsReplayTheFailure() throws {
      let folder = try suite.folder(["timers.py": Self.timers])
      let text = try suite.search("python3 timers.py", in: folder, "--swarm")
      expectContains(text, "the main thread wakes up late from `epoll_")
      expectContains(text, "at `job (timers.py:3)`")
      let command = try require(text.firstMatch(of: /replay: \S+ (.*)/)).1
      let cited = try require(text.firstMatch(of: /(--delay-sites \w+) (--max-delay|--delay-length) (\d+)/))
      let length = try require(Int(cited.3))
      try expectEqual(folder.eddy("\(command) --no-reruns \(cited.0)").code, 1)
      try expectEqual(folder.eddy("\(command) --no-reruns \(cited.1) \(cited.2) \(length - 1)").code, 0)
    }

    /// The traceback is the only output, so a delay before a log line would follow the failure.
    @Test func aDelayAfterTheFailureIsNeverItsCause() throws {
      let source = """
        import socket, threading, time
        ours, theirs = socket.socketpair()
        pending, matched = set(), []
        reader = threading.Thread(target=lambda: matched.append(theirs.recv(1) in pending))
        reader.start(); time.sleep(0.01)
        ours.send(b"7")
        pending.add(b"7")
        reader.join()
        assert matched == [True]
        """
      let folder = try suite.folder(["reply.py": source])
      let causes = try (1...16).compactMap {
        try folder.eddy("simulate --run 'python3 reply.py' --swarm --seed \($0)").text.firstMatch(
          of: /[Cc]ause: .*/)?.0
      }
      expectAny(causes) { $0.contains("the main thread is delayed at `<module> (reply.py:6)`") }
      expectEach(causes) { !$0.contains("`log`") }
    }

    @Test(.needs("cc"), arguments: ["python3 test_lazy.py fixed", "python3 timers.py fixed", "./up fixed"])
    func aProgramThatWaitsProperlyPassesReproducibly(command: String) throws {
      let files = ["test_lazy.py": lazy, "timers.py": Self.timers, "up.c": sleeper]
      let run = try suite.folder(files, build: "cc -g -pthread -o up up.c").eddy(
        "simulate --run '\(command)' --swarm --seeds 1..24 --verify")
      expectEqual(run.code, 0, "\(run.text)")
      expectLacks(run.text, "not reproducible")
    }

    @Test func aRaceIsFollowedFromItsCauseToItsFix() throws {
      guard try suite.hasPythonSites() else { return try skip("it needs Python 3.11") }
      let source = lazy.replacing("def use():", with: "def use(): create()\ndef create():")
      let folder = try suite.folder(["test_lazy.py": source])
      let found = try suite.search("python3 -IS test_lazy.py", in: folder)
      expectContains(found, "`create (test_lazy.py:10)`, called from `use (test_lazy.py:5)`")
      let command = try require(found.firstMatch(of: /\nreplay: (.*)/), "\(found)").1
      try expectContains(folder.eddy("replay").text, "Stored command: \(command)\n")
      try expectContains(folder.shell("\(command) --no-reruns").text, "suspect a race condition")
      let fixed = try folder.shell("sed -i 's/if sys.argv.1:./if True/' test_lazy.py; eddy replay").text
      expectContains(fixed, "The stored failure did not occur")
      expectLacks(fixed, "warning: the replay")
      try expectContains(folder.shell("\(command) --delay-sites 0x1").text, "An edit can change the sites")
    }

    @Test func theHooksLeaveNoReferenceCycles() throws {
      let source = """
        import gc, threading
        thread = threading.Thread(); thread.start(); thread.join()
        def work(): return 1
        gc.collect(), gc.disable(), work()
        assert gc.collect() == 0
        """
      let run = try suite.folder(["cycles.py": source]).eddy(
        "simulate --run 'python3 cycles.py' --seeds 1..3")
      expectEqual(run.code, 0, "\(run.text)")
    }

    @Test(.needs("cc")) func aLengthIsNotCutInTheFirstSeeds() throws {
      let folder = try suite.folder(["up.c": sleeper], build: "cc -g -pthread -o up up.c")
      let text = try folder.eddy("simulate --run ./up --seed 1 --delay-sites 0x1 --delay-length 20 --verbose")
        .text
      expectContains(text, "--delay-length 20")
      expectLacks(text, "--max-delay")
      try expectLacks(folder.eddy("simulate --run ./up --seeds 1..2 --max-delay 4").text, "has no effect")
    }

    @Test(arguments: [("ruby -e Thread.new{}.join", "Ruby"), ("node -e 1", "JavaScript")])
    func aSweepNamesARuntimeWithoutSites(command: String, name: String) throws {
      guard isInstalled(String(command.prefix(4))) else { return try skip("it needs \(name)") }
      let run = try suite.folder([:]).eddy("simulate --run '\(command)' --swarm --seeds 1..3")
      expectContains(run.text, "threads were not delayed in \(name) between their system calls")
    }

    @Test(arguments: ["", "1"])
    func packagesOutsideTheProjectAreCompiledOnce(forbidsBytecode: String) throws {
      let source = """
        import importlib.util, os
        print("cached", os.path.exists(importlib.util.find_spec("big").cached))
        import big
        """
      let folder = try suite.folder(
        ["project/check.py": source],
        build:
          "python3 -m venv --without-pip env && cd env/lib/*/site-packages && mkdir big && touch big/__init__.py"
      )
      let run = try folder.shell(
        """
        cd project && PYTHONDONTWRITEBYTECODE=\(forbidsBytecode) eddy simulate --run '../env/bin/python check.py'
        """)
      expectContains(run.text, "cached True")
    }

    @Test func aProfilerKeepsItsHookAndIsReported() throws {
      guard try suite.folder([:]).shell("python3 -V").text.hasPrefix("Python 3.11") else {
        return try skip("it needs Python 3.11")
      }
      let source =
        "import sys, test_lazy\nsys.setprofile(lambda *_: 0)\ntest_lazy.test_pool()\nassert sys.getprofile()"
      let folder = try suite.folder(["test_lazy.py": lazy, "profiled.py": source])
      let run = try folder.eddy("simulate --run 'python3 profiled.py fixed' --seeds 1..4")
      expectContains(run.text, "threads were not delayed in Python under a profiler")
      expectEqual(run.code, 0)
    }

    @Test(.needs("cc")) func theFirstSeedsHaveOnlyShortDelays() throws {
      let folder = try suite.folder(["up.c": sleeper], build: "cc -g -pthread -o up up.c")
      try expectEqual(folder.eddy("simulate --run ./up --swarm --seeds 1..10").code, 0)
      try expectEqual(folder.eddy("simulate --run ./up --swarm --seeds 11..60 --max-delay 9").code, 0)
      try expectEqual(folder.eddy("simulate --run ./up --swarm --seeds 11..60 --no-reruns").code, 1)
    }

    /// The library has no debug information, and thousands of functions that all run.
    @Test(.needs("gcc"), arguments: ["-fsanitize=address -static-libasan", "-DWARM library.o"])
    func linkedCodeDoesNotTakeTheSites(flags: String) throws {
      let functions = (0..<3000).map { "void f\($0)(void) { count++; }" }
      let calls = (0..<3000).map { "f\($0)();" }
      let files = [
        "library.c": (["int count;"] + functions + ["void warm(void) {"] + calls + ["}"]).joined(
          separator: "\n"),
        "seats.c": """
        #include <assert.h>
        #include <pthread.h>
        void warm(void);
        _Atomic int seats = 1;
        void *sell(void *result) {
        #ifdef WARM
          warm();
        #endif
          if (seats > 0) seats--;
          return result;
        }
        int main(void) {
          pthread_t threads[2];
          for (int i = 0; i < 2; i++) pthread_create(&threads[i], 0, sell, 0);
          for (int i = 0; i < 2; i++) pthread_join(threads[i], 0);
          assert(seats == 0);
        }
        """,
      ]
      let folder = try suite.folder(
        files, build: "gcc -c library.c && gcc -g -pthread -o seats seats.c \(flags)")
      let text = try folder.eddy("simulate --run ./seats --delay-threads --seeds 1..60 --no-reruns").text
      let count = try require(text.firstMatch(of: /in (\d+) of 60 seeds/), "\(text)").1
      expectContains(4...60, try require(Int(count)))
    }
  }
}

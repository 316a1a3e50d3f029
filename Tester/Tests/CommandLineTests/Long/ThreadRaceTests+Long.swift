import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension ThreadRaceTests {
  @Suite(.long) struct Long {
    private let suite = ThreadRaceTests()

    @Test(arguments: [
      (#"operation invoke read '["x", null]'; operation ok read '["x", 7]'"#, 2), ("true", 0),
    ])
    func onlyAnAnomalyBeforeASpinLockMakesTheSweepUnknown(failure: String, code: Int32) throws {
      try suite.checkSweep(startingOverIn: "safe-counting", after: failure, code: code)
    }

    /// The line of an atomic operation is in the standard library, which inlines it.
    @Test(arguments: [
      (
        "c++ -g -pthread -ffunction-sections -Wl,--gc-sections", "races.cpp", "`draw() (near races.cpp:5)`",
        """
        #include <atomic>
        #include <cassert>
        #include <pthread.h>
        std::atomic<int> next;
        void draw() { next.store(next.load() + 1); }
        int main() {
          pthread_t threads[2];
          for (auto &thread : threads) pthread_create(&thread, 0, [](void *result) { return draw(), result; }, 0);
          for (auto &thread : threads) pthread_join(thread, 0);
          assert(next == 2);
        }
        void discarded() {
        \(String(repeating: "  next++;\n", count: 600))}
        """
      ),
      (
        "rustc -g -O", "races.rs", "`races::draw (near races.rs:4)`",
        """
        use std::sync::atomic::{AtomicI32, Ordering::SeqCst};
        static NEXT: AtomicI32 = AtomicI32::new(0);
        #[inline(never)]
        fn draw() { for _ in 0..4 { NEXT.store(NEXT.load(SeqCst) + 1, SeqCst) } }
        fn main() {
            for thread in [std::thread::spawn(draw), std::thread::spawn(draw)] { thread.join().unwrap() }
            assert_eq!(NEXT.load(SeqCst), 8);
        }
        """
      ),
    ])
    func aRaceInAnotherLanguageIsNamed(compiler: String, file: String, place: String, source: String) throws {
      let folder = try ProjectFolder(services: "")
      let name = compiler.prefix { $0 != " " }
      guard try folder.shell("\(name) --version").code == 0 else {
        return try skip("\(name) is not installed")
      }
      try folder.write(file, source)
      try expectEqual(folder.shell("\(compiler) -o races \(file)").code, 0)
      try expectContains(
        folder.eddy("\(ThreadRaceTests.single) --delay-threads \(ThreadRaceTests.search)").text, place)
    }

    @Test(arguments: ["exit", "futex", "pipe"], ["--thread-priorities", "--random-schedule"])
    func anotherThreadOvertakesAnExitOrAWakeup(scene: String, order: String) throws {
      try suite.anotherThreadOvertakesAnExitOrAWakeup(scene: scene, order: order)
    }

    @Test(arguments: [
      ("-fPIE -pie", "", "`draw+0x"), ("-O2 -gdwarf-5", "exec", line),
      ("-O2", "main", "`main+0x"), ("-static", "", "`draw+0x"), ("", "switch", "`draw_in_second_case+0x"),
      ("-Ddraw=_draw", "", "`_draw+0x"),
    ])
    func aRaceIsFoundAndNamed(flags: String, scene: String, place: String) throws {
      try suite.aRaceIsFoundAndNamed(flags: flags, scene: scene, place: place)
    }

    @Test func theSeedOfASwarmReplaysAndNeedsTheCitedSites() throws {
      let folder = try suite.build()
      let text = try folder.eddy("\(single) --swarm \(search)").text
      let command = try require(text.firstMatch(of: /replay: \S+ (.*)/)).1
      let digest = try require(text.firstMatch(of: /digest: \d+/)).0
      let sites = try require(text.firstMatch(of: /--delay-sites 0x\w+/)).0
      try expectContains(folder.eddy("replay").text, String(digest))
      try expectContains(folder.eddy("\(command) --no-reruns").text, String(digest))
      try expectEqual(folder.eddy("\(command) --no-reruns \(sites)").code, 1)
      try expectContains(folder.eddy("replay").text, "Assertion")
      try expectEqual(folder.eddy("\(command) --delay-sites none").code, 0)
      let undelayed = try folder.eddy("\(single) --delay-threads --delay-sites 0x1")
      expectContains(undelayed.text, "--delay-sites has no effect")
      expectEqual(undelayed.code, 2)
      _ = try folder.eddy("\(command) --junit one.xml --sarif one.sarif")
      for report in ["one.xml", "one.sarif"] {
        try expectContains(folder.text(of: report), "Cause: The failure occurs when thread 2 is delayed")
      }
      try expectContains(folder.eddy("\(command) --delay-sites draw").text, "must be none, or sites")
    }

    @Test func theCrashOfAMaelstromNodeIsExplained() throws {
      let folder = try suite.build("\(plain) -g")
      let echo = TestPath.root.appending(path: "Tester/Tests/CommandLineTests/Nodes/echo.py").path
      try folder.write("node", "#!/bin/sh\n'\(folder.url.path)/races' && exec '\(echo)'\n")
      let run = try folder.eddy(
        "simulate -w echo --bin ./node --node-count 1 --time-limit 1 --delay-threads \(search)")
      expectContains(run.text, "is delayed at \(line)")
    }

    @Test(arguments: ["--without-service '*' --run ./races"])
    func aServiceAndACommandOnTheHostAreDelayed(flags: String) throws {
      try suite.aServiceAndACommandOnTheHostAreDelayed(flags: flags)
    }

    @Test(arguments: ["safe-deadline", "safe-spin", "safe-polling", "safe-signals", "safe-children"])
    func aCorrectProgramPassesReproducibly(scene: String) throws {
      try suite.aCorrectProgramPassesReproducibly(scene: scene, seeds: "1..8")
    }

    @Test func aSpinLockThatCountsMakesTheRunStartOverWithoutDelays() throws {
      let folder = try suite.build()
      for seed in 1...30 {
        let run = try folder.eddy("\(single) --delay-threads --seed \(seed) -- safe-counting")
        try #require(run.text.contains("reproducible: yes"), "\(run.text)")
        guard run.code != 0 else { continue }
        expectContains(run.text, "--delay-threads was skipped: a thread ran in draw_with_counting_lock")
        expectContains(run.text, "--delay-sites none")
        return expectEqual(run.code, 2)
      }
      Issue.record("No seed delayed the holder of the lock.")
    }

    @Test(arguments: [("always drawn false", 2)])
    func aFailureBeforeSuchASpinLockMakesTheSweepUnknown(failure: String, code: Int32) throws {
      try suite.checkSweep(startingOverIn: "safe-counting", after: failure, code: code)
    }

    @Test func aSeedThatChoosesNoSiteOfASmallProgramIsValidWithAWarning() throws {
      let (folder, flags) = (try suite.build(), "\(single) --delay-threads")
      var seeds: [String] = []
      for seed in 1...40 where seeds.count < 2 {
        let run = try folder.eddy("\(flags) --seed \(seed) -- safe-spin")
        expectEqual(run.code, 0, "\(run.text)")
        if run.text.contains("no thread came to a site that the seed chose") { seeds.append("\(seed)") }
      }
      let sweep = try folder.eddy("\(flags) --seeds \(seeds.joined(separator: ",")) -- safe-spin")
      expectContains(sweep.text, "Unknown: in every seed, --delay-threads had no effect")
    }

    @Test(.needs("go")) func goroutinesOfAStrippedProgramRace() throws {
      let folder = try suite.build(go)
      let flags = "\(single) --env GOMAXPROCS= --delay-threads"
      let deadlock = try folder.eddy("\(flags) \(search) -- deadlock").text
      expectContains(deadlock, "all goroutines are asleep")
      #expect(deadlock.contains(/`main.transfer \(races.go:1[23]\)`/), "\(deadlock)")
      try expectContains(
        folder.eddy("\(flags) \(search) -- init").text, "delayed at `main.(*pool).init (races.go:")
      try expectEqual(folder.eddy("\(flags) --seeds 1..10 --verify -- safe").code, 0)
      try expectContains(
        folder.eddy("\(single) --env GOMAXPROCS=1 --delay-threads -- safe").text, "has GOMAXPROCS=1")
    }
  }
}

import Expectations
import Foundation
import Skipping
import TestPaths
import TestThreads
import Testing

@testable import CommandLineTests

extension ThreadRaceTests {
  @Suite(.long) struct Long {
    @Test(arguments: [
      (#"operation invoke read '["x", null]'; operation ok read '["x", 7]'"#, 2), ("true", 0),
    ])
    func onlyAnAnomalyBeforeASpinLockMakesTheSweepUnknown(failure: String, code: Int32) throws {
      try ThreadRaceTests().aFailureBeforeSuchASpinLockMakesTheSweepUnknown(failure: failure, code: code)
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
  }
}

import EddySimulatedRuns
import EddyVirtualKernel
import EddyVirtualProcesses
import Foundation
import TesterSupport
import Testing

extension ProgramTests {
  /// Loops without system calls, with the scenes of the probe's spins.c.
  @Suite(.needsNamespaces) struct SpinWaitTests {
    func run(_ scene: String, computation: Duration? = nil) throws -> (
      nanoseconds: Int, reproducible: String
    ) {
      let run = ProgramRun(ConformanceTests.path, ["spins", scene], computation: computation)
      run.runToEnd()
      let time: Int? = run.lines.last.flatMap { Int($0) }
      return (try require(time), try require(run.host.reproducibility).description)
    }

    @Test(arguments: ["spin-lock", "signal", "memory", "calibrate", "low-rdtsc", "nested"])
    func aLoopEndsSoonAndReproducibly(_ scene: String) throws {
      let first = try run(scene)
      expectEqual(first.reproducible, "yes")
      expectLess(first.nanoseconds, 50_000_000)
      #expect(try run(scene) == first)
    }

    @Test func aPreemptionNamesTheNodeTheTimeAndTheFunction() throws {
      let result = try run("counter", computation: .milliseconds(500))
      expectContains(result.reproducible, "first in n0, 0 ms after the run began, in count_while_waiting (")
      expectLess(result.nanoseconds, 50_000_000)
    }

    @Test(.needs("c++")) func aRandomDeviceFollowsTheSeed() throws {
      let path = NSTemporaryDirectory() + "random-device-\(UUID())"
      defer { for file in [path, path + ".cc"] { try? FileManager.default.removeItem(atPath: file) } }
      let source =
        "#include <cstdio>\n#include <random>\nint main() { printf(\"%u\\n\", std::random_device()()); }\n"
      try source.write(toFile: path + ".cc", atomically: false, encoding: .utf8)
      try Process.run(URL(filePath: "/usr/bin/env"), arguments: ["c++", "-o", path, path + ".cc"])
        .waitUntilExit()
      let numbers = [1, 1, 2].map { (seed: UInt64) in
        let run = ProgramRun(path, seed: seed)
        run.runToEnd()
        expectEqual(run.host.reproducibility?.isCertain, true)
        return run.lines
      }
      expectEqual(numbers[0], numbers[1])
      expectNotEqual(numbers[0], numbers[2])
    }
  }
}

import EddySimulation
import EddyVirtualKernel
import EddyVirtualProcesses
import Foundation
import Skipping
import Testing

extension ProgramTests {
  /// Loops without system calls, with the scenes of the probe's spins.c.
  @Suite(.needsNamespaces) struct SpinWaitTests {
    private func run(_ scene: String) throws -> (nanoseconds: Int, reproducible: String) {
      let run = ProgramRun(ConformanceTests.path, ["spins", scene])
      run.runToEnd()
      let time: Int? = run.lines.last.flatMap { Int($0) }
      return (try #require(time), try #require(run.host.reproducibility).description)
    }

    @Test(arguments: [
      "turns", "mutex", "spin-lock", "signal", "memory", "calibrate", "rdtsc", "low-rdtsc", "nested",
    ])
    func aLoopEndsSoonAndReproducibly(_ scene: String) throws {
      let first = try run(scene)
      #expect(first.reproducible == "yes")
      #expect(first.nanoseconds < 50_000_000)
      #expect(try run(scene) == first)
    }

    @Test func aPreemptionNamesTheNodeTheTimeAndTheFunction() throws {
      let result = try run("counter")
      #expect(result.reproducible.contains("first in n0, 0 ms after the run began, in count_while_waiting ("))
      #expect(result.nanoseconds < 50_000_000)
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
        #expect(run.host.reproducibility?.isCertain == true)
        return run.lines
      }
      #expect(numbers[0] == numbers[1] && numbers[0] != numbers[2])
    }
  }
}

import EddySimulatedRuns
import EddyVirtualKernel
import EddyVirtualProcesses
import Foundation
import TesterSupport
import Testing

@testable import VirtualProcessesTests

extension ProgramTests.SpinWaitTests {
  @Suite(.long) struct Long {
    private let suite = ProgramTests.SpinWaitTests()

    /// The loop is sized outside the simulation, where CPU time is real.
    @Test(.needs("/usr/bin/python3")) func secondsOfComputationAreReproducible() throws {
      let start = ContinuousClock.now
      try Process.run(URL(filePath: "/usr/bin/python3"), arguments: ["-Sc", "sum(range(10**7))"])
        .waitUntilExit()
      let factor = Int(Duration.seconds(6) / (ContinuousClock.now - start))
      let run = ProgramRun("/usr/bin/python3", ["-Sc", "sum(range(\(factor) * 10**7))"])
      run.runToEnd()
      expectEqual(run.host.reproducibility?.isCertain, true)
    }

    @Test(arguments: ["turns", "mutex", "rdtsc"])
    func aLoopEndsSoonAndReproducibly(_ scene: String) throws {
      try suite.aLoopEndsSoonAndReproducibly(scene)
    }

    @Test(arguments: ["count-locks", "count-locks-in-memory"])
    func freeLocksTakeAboutTheirNativeTime(_ scene: String) throws {
      let result = try suite.run(scene)
      expectEqual(result.reproducible, "yes")
      expectLess(result.nanoseconds, 1_000_000_000)
    }

    /// The wait would take over a billion locks at their native speed.
    @Test func aLongWaitUnderALockEndsWithoutAWarning() {
      let run = ProgramRun(ProgramTests.ConformanceTests.path, ["spins", "long-wait"])
      run.runToEnd()
      expectEqual(run.host.reproducibility?.isCertain, true)
      expectEqual(run.host.reproducibility?.notes.isEmpty, true)
      expectEqual(run.lines.compactMap { Int($0) }.map { $0 / 1_000_000_000 }, [30])
    }
  }
}

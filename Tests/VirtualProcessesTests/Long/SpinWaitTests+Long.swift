import EddySimulation
import EddyVirtualKernel
import EddyVirtualProcesses
import Expectations
import Foundation
import Skipping
import Testing

@testable import VirtualProcessesTests

extension ProgramTests.SpinWaitTests {
  @Suite(.long) struct Long {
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
  }
}

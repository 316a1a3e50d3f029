import EddySimulatedRuns
import EddyTiming
import EddyVirtualProcesses
import Foundation
import TesterSupport
import Testing

@testable import VirtualProcessesTests

extension ProgramTests.StatusCacheTests {
  @Suite(.long) struct Long {
    /// The loop takes longer than a thread may compute without a call.
    @Test func aThreadThatComputesBetweenCallsIsNotPreempted() throws {
      let run = ProgramRun(
        "/usr/bin/python3", ["-Sc", "import os\nfor _ in range(60): sum(range(3000000)), os.fstat(0)"],
        computation: .milliseconds(500))
      run.runToEnd()
      try expectSuffix(require(run.host.reproducibility).description, "yes")
    }
  }
}

import EddyEventLoop
import EddyProcess
import EddyRun
import EddySimulatedRuns
import EddyVirtualKernel
import EddyVirtualProcesses
import Foundation
import TesterSupport
import Testing

@testable import VirtualProcessesTests

extension ProgramTests.ConformanceTests {
  @Suite(.long) struct Long {
    private let suite = ProgramTests.ConformanceTests()

    @Test(arguments: (1...campaignLength).dropFirst(3)) func aRandomProgramPrintsWhatItPrintsInRealTime(
      _ seed: Int
    ) throws {
      try suite.aRandomProgramPrintsWhatItPrintsInRealTime(seed)
    }

    @Test(arguments: (probes + socketProbes).dropFirst(3), [RunQueue.Order.random, .priorities])
    func aProgramPrintsTheSameFromTheSameSeed(_ probe: String, _ order: RunQueue.Order) {
      suite.aProgramPrintsTheSameFromTheSameSeed(probe, order)
    }

    @Test(arguments: ["streams"])
    func aSocketDoesWhatTheRealKernelsDoes(_ probe: String) throws {
      try suite.aSocketDoesWhatTheRealKernelsDoes(probe)
    }
  }
}

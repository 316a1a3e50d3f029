import EddyHistory
import EddyRun
import EddySimulatedRuns
import EddyTiming
import EddyVirtualKernel
import EddyVirtualProcesses
import Foundation
import TesterSupport
import Testing

@testable import VirtualProcessesTests

extension ProgramTests.NotificationTests {
  @Suite(.long) struct Long {
    private let suite = ProgramTests.NotificationTests()

    @Test(arguments: scenes.dropFirst(), [RunQueue.Order.fair, .random, .priorities])
    func threadsRunAndGetSignalsInTheSameOrder(_ scene: String, _ order: RunQueue.Order) throws {
      try suite.threadsRunAndGetSignalsInTheSameOrder(scene, order)
    }

    @Test(
      arguments: (ProgramTests.ConformanceTests.probes + ProgramTests.ConformanceTests.socketProbes + [
        "batches", "local",
      ]).dropFirst(
        3))
    func eachCallReturnsTheSame(_ probe: String) {
      suite.eachCallReturnsTheSame(probe)
    }
  }
}

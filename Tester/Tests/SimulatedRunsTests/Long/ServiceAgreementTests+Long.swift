import EddyHistory
import EddyRun
import EddyServices
import EddyTiming
import EddyVirtualKernel
import EddyWire
import Skipping
import Testing

@testable import EddySimulation
@testable import SimulationTests

extension ServiceAgreementTests {
  @Suite(.long) struct Long {
    @Test func theyAgreeInManySeeds() throws {
      for seed in UInt64(7)...150 { try ServiceAgreementTests.check(seed: seed) }
    }
  }
}

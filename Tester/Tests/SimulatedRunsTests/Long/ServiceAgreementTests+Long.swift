import EddyHistory
import EddyRun
import EddyServices
import EddyTiming
import EddyVirtualKernel
import EddyWire
import TesterSupport
import Testing

@testable import EddySimulatedRuns
@testable import SimulatedRunsTests

extension ServiceAgreementTests {
  @Suite(.long) struct Long {
    @Test func theyAgreeInManySeeds() throws {
      for seed in UInt64(7)...150 { try ServiceAgreementTests.check(seed: seed) }
    }
  }
}

import EddyNode
import EddySimulatedRuns
import EddyTiming
import EddyWorkloads
import TesterSupport
import Testing

@testable import WorkloadFaultsTests
@testable import WorkloadsTests

extension StallTests {
  @Suite(.long) struct Long {
    private let suite = StallTests()

    @Test(arguments: [Duration.seconds(45)])
    func aRootThatWasFrozenSendsAFewMessagesAPeer(duration: Duration) {
      suite.aRootThatWasFrozenSendsAFewMessagesAPeer(duration: duration)
    }

    /// Every peer has probed the leaf many times, and offers it a backlog. An answer to each probe would come to thousands of
    /// messages.
    @Test func aLeafThatWasFrozenSendsAFewMessagesAPeer() {
      let messages = suite.thaw(5, after: .seconds(45))
      expectAtMost(messages.byVictim, 4 * 24 + 6)
      expectAtMost(messages.total, 15 * 24)
    }
  }
}

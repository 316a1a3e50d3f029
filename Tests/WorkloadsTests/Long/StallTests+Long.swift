import EddyNode
import EddySimulation
import EddyTiming
import EddyWorkloads
import Expectations
import Skipping
import TestThreads
import Testing

@testable import WorkloadsTests

extension StallTests {
  @Suite(.long) struct Long {
    private let suite = StallTests()

    @Test(arguments: [Duration.seconds(45)])
    func aRootThatWasFrozenSendsAFewMessagesAPeer(duration: Duration) {
      suite.aRootThatWasFrozenSendsAFewMessagesAPeer(duration: duration)
    }
  }
}

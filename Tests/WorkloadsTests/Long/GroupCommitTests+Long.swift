import EddyNode
import EddyTiming
import TestSupport
import Testing

@testable import EddyWorkloads

extension GroupCommitTests {
  @Suite(.long) struct Long {
    private let suite = GroupCommitTests()

    @Test(arguments: UInt64(1)..<20)
    func aBatchIsNeverCalledCompleteTooEarly(seed: UInt64) {
      suite.aBatchIsNeverCalledCompleteTooEarly(seed: seed)
    }
  }
}

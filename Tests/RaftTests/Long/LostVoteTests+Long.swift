import TestSupport
import Testing

extension LostVoteTests {
  @Suite(.long) struct Long {
    private let suite = LostVoteTests()

    @Test(arguments: 16..<60 as Range<UInt64>)
    func forgetfulNodesAreSilentRatherThanWrong(seed: UInt64) {
      suite.forgetfulNodesAreSilentRatherThanWrong(seed: seed)
    }
  }
}

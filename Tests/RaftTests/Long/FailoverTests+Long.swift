import EddyRaft
import EddyTiming
import TestSupport
import Testing

extension FailoverTests {
  @Suite(.long) struct Long {
    private let suite = FailoverTests()

    @Test(arguments: [5, 7], [false, true]) func theMajorityGoesOnWithinASecond(
      count: Int, isKilled: Bool
    )
      throws
    {
      try suite.theMajorityGoesOnWithinASecond(count: count, isKilled: isKilled)
    }
  }
}

import Expectations
import Foundation
import Skipping
import TestThreads
import Testing

@testable import RaftTests

extension RaftCampaignTests {
  @Suite(.long) struct Long {
    private let suite = RaftCampaignTests()

    @Test(arguments: 1..<3) func everyCampaignIsSafeAndEndsWell(part: Int) {
      suite.everyCampaignIsSafeAndEndsWell(part: part)
    }
  }
}

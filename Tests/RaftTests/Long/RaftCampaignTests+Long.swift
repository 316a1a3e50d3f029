import Foundation
import TestSupport
import Testing

extension RaftCampaignTests {
  @Suite(.long) struct Long {
    private let suite = RaftCampaignTests()

    @Test(arguments: [1, 2, 3] + Array(5..<15)) func everyCampaignIsSafeAndEndsWell(seed: Int) {
      suite.everyCampaignIsSafeAndEndsWell(seed: seed)
    }
  }
}

import EddyCheckers
import EddyHistory
import EddyNode
import TesterSupport
import Testing

@testable import CheckersTests

extension KafkaExplanationTests {
  @Suite(.long) struct Long {
    private let suite = KafkaExplanationTests()

    @Test(arguments: Mistake.allCases.dropFirst())
    func everyAccountIsShownByWhatItCites(mistake: Mistake) {
      suite.everyAccountIsShownByWhatItCites(mistake: mistake)
    }
  }
}

import EddyCheckers
import EddyNetwork
import EddyNode
import EddyRun
import TesterSupport
import Testing

@testable import ParityTests

extension VerdictTests {
  @Suite(.long) struct Long {
    private let suite = VerdictTests()

    @Test(arguments: RecordedRun.all.filter { !quickRuns.map(\.name).contains($0.name) })
    func theVerdictIsMaelstromsButForWhatIsListed(run: RecordedRun) throws {
      try suite.theVerdictIsMaelstromsButForWhatIsListed(run: run)
    }
  }
}

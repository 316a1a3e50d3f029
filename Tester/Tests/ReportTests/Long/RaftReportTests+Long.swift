import EddyHistory
import EddyNetwork
import EddyTiming
import EddyVerdicts
import EddyWire
import TesterSupport
import Testing

@testable import EddyRaftLab
@testable import EddyReport
@testable import ReportTests

extension RaftReportTests {
  @Suite(.long) struct Long {
    private let suite = RaftReportTests()

    @Test func thePageOfManyChangesStaysSmall() {
      var recording = suite.recording
      recording.raft.changes = (1...100_000).map { change($0, $0 % 3, state(.leader, $0, log: [($0, $0)])) }
      recording.raft.end = 100_000.ms
      let page = suite.page(recording)
      expectLess(page.utf8.count, 1_700_000)
      expectContains(page, #""total":100000"#)
    }
  }
}

import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyReport
import EddyRun
import EddyTiming
import EddyWire
import TesterSupport
import Testing

@testable import ReportTests

extension SelfDrivenReportTests {
  @Suite(.long) struct Long {
    private let suite = SelfDrivenReportTests()

    @Test func aPageOfManyCommandsHasThoseNearTheFailure() throws {
      var recording = Recording(nodes: SelfDrivenReportTests.nodes, [])
      recording.testRecord.commands = (0..<4000).map {
        suite.command("driver", $0, $0 + 3, code: $0 == 3900 ? 1 : 0)
      }
      let page = try require(suite.files(recording)["index.html"]).utf8
      expectLess(page.count, 1_700_000)
      expectNotNil(page.firstRange(of: "\"command-3899\"".utf8))
      expectNil(page.firstRange(of: "\"command-10\"".utf8))
    }
  }
}

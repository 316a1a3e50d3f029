import Expectations
import Foundation
import Skipping
import TestPaths
import TestThreads
import Testing

@testable import CommandLineTests

extension HistoryInputTests {
  @Suite(.long) struct Long {
    private let suite: HistoryInputTests

    init() throws { suite = try HistoryInputTests() }

    @Test(
      arguments: [
        "cat h | eddy check /dev/stdin", "eddy check <(cat h)",
        "gzip < h | eddy check -", "iconv -t utf-16 h | eddy check -", "cp h d/h.jsonl; eddy check d",
        "gzip -kf h; eddy check h h.gz", "head -3 h > d/h.log.812; tail -n +4 h > d/h.log; eddy check d",
        "sed 's/^/2026-01-01T10:00:00Z stdout P /; a 2026-01-01T10:00:00Z stdout F' h > cri; head -5 cri > d/0.log.1; "
          + "tail -n +6 cri > d/0.log; eddy check d",
        "cp h d/app.LOG; eddy check d", "sed 's/^/web-1  | /' h | eddy check -",
        "head -1 h | gzip > d/h.log.2.gz; sed -n 2,3p h > d/h.log.1; tail -n +4 h > d/h.log; eddy check d",
      ])
    func `every way gives the same verdict`(command: String) throws {
      try suite.`every way gives the same verdict`(command: command)
    }
  }
}

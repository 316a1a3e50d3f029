import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension HistoryInputTests {
  @Suite(.long) struct Long {
    private let suite: HistoryInputTests

    init() throws { suite = try HistoryInputTests() }

    @Test(
      arguments: [
        "eddy check h", "cat h | eddy check /dev/stdin", "eddy check <(cat h)",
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

    @Test(arguments: [
      (#"printf '\x28\xb5\x2f\xfd' > d/h.zst"#, 2),
      ("head -2 h | gzip > d/h.jsonl.gz", 2),
      ("head -2 h > d/h.jsonl.2", 2), ("echo '{:type :invoke}' > d/h.edn", 2),
      ("mkdir d/.old; cp h d/.old/h.jsonl", 2),
      ("mkdir d/sub; echo {} > d/sub/results.json; cp h d/sub/h.jsonl", 2),
      ("mkdir d/sub; cp h d/sub/b.jsonl; eddy check d/sub/b.jsonl --check register --output d/sub", 2),
      (#"tr '"' "'" < h > d/b.stdout"#, 2),
      ("mkdir d/a d/b; ln -s .. d/a/up; ln -s ../.. d/b/up; touch d/a/notes", 0),
      ("mkdir -p e; cp h e/h.jsonl; ln -s ../e d/link", 2),
    ])
    func `a file that is not read is reported, also in the stored run`(setup: String, code: Int32) throws {
      try suite.`a file that is not read is reported, also in the stored run`(setup: setup, code: code)
    }
  }
}

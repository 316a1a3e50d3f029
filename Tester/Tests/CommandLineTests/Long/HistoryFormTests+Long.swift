import EddyRun
import EddyWire
import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension HistoryFormTests {
  private static let ways: [String] = [
    "check bare", "cp bare d/ops.jsonl; check d", "cat bare | check -", "check wrapped", "check shifted",
    "check indexed", "check array", "check edn",
  ]

  private static let rareWays: [String] = [
    "cp bare d/history.jsonl; check d", "cp indexed d/ops.jsonl; check d", "cp array d/ops.json; check d",
    "cp edn d/ops.edn; check d", "cp edn d/ops.edn; echo up > d/db.log; check d",
    #"sed 's/, /,\n /g' array > d/ops.json; echo up > d/db.log; check d"#, "gzip < bare | check -",
    #"sed 's/$/\r/' bare | iconv -t utf-16 | check -"#,
    #"(printf '\xef\xbb\xbf\n\n'; cat indexed) | check -"#,
    "(echo '[INFO] up'; cat bare) | check -", "(echo up; cat indexed) | check -", "check untimed",
    "check tied",
    "check shifted-edn", "check array --time-unit ns", "check edn; check d/store/*/2*",
  ]

  @Suite(.long) struct Long {
    private let suite: HistoryFormTests

    init() throws { suite = try HistoryFormTests() }

    @Test(arguments: CheckerRegistry.names.filter { $0 != "none" })
    func `a checker has one verdict`(checker: String) throws {
      try suite.expectOneVerdict(of: checker, ways: ways)
    }

    @Test(arguments: [(2, 0), (1, 1)]) func `encoding and place do not matter`(read: Int, code: Int32) throws
    {
      try suite.expect(code, of: lines(writes + "0 read => 'value': \(read)"), "register", ways: rareWays)
    }

    @Test(arguments: [
      ("0 read => 'result': 2", 2), ("0 read => 'Value': 2", 0), ("0 read 'client': 'c1' => 'value': 1", 1),
      ("0 read 'key': 1 => 'key': 2, 'value': 2", 2),
      ("'process': 0, 'type': 'invoke', 'f': 'read'; 'process': 0, 'type': 'ok', 'value': 1", 1),
      ("'process': 'nemesis', 'type': 'info', 'f': 'shake'; 0 read => 'value': 1", 1),
      ("0 read => 'value': 2; 'process': 3, 'type': 'ok', 'f': 'read', 'value': 1", 2),
    ])
    func `an unusual line has one meaning`(script: String, code: Int32) throws {
      try suite.expect(code, of: lines(writes + script), "register", ways: ways)
    }

    @Test(arguments: [
      "'process': 3, 'type': 'done', 'f': 'read'", "'process': 3, 'f': 'read'", "'process': 3, 'ty",
    ])
    func `a damaged line of a log is not ignored`(line: String) throws {
      try suite.expect(
        2, of: lines(writes + "0 read => 'value': 2; " + line), "register", ways: Array(ways.prefix(5)))
    }
  }
}

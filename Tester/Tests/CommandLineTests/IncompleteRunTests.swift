import Foundation
import TesterSupport
import Testing

/// `eddy check` on a stored run whose history has lost its end, as after an interrupted copy.
@Suite(.threaded) final class IncompleteRunTests {
  private let directory = TestPath.temporary()

  init() throws { try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true) }

  deinit { try? FileManager.default.removeItem(at: directory) }

  private func shell(_ script: String) throws -> (code: Int32, text: String) {
    try output(of: "/bin/sh", ["-c", "PATH='\(Files.executable(""))':$PATH; \(script)"], in: directory)
  }

  /// Copies a valid run to `copy`, and passes its history through a filter.
  private func copyRun(of workload: String, filter: String) throws {
    let made = try shell(
      """
      eddy simulate -w \(workload) --node-count 3 --concurrency 2n --rate 50 --time-limit 3 --seed 1 &&
      cp -rL store/latest copy && \(filter) store/latest/history.jsonl > copy/history.jsonl
      """)
    try requireEqual(made.code, 0, "\(made.text)")
  }

  @Test(arguments: ["lin-kv"], ["head -n -1"])
  func aShortenedHistoryIsUnknown(workload: String, filter: String) throws {
    try copyRun(of: workload, filter: filter)
    let result = try shell("eddy check copy")
    expectEqual(result.code, 2, "\(result.text)")
    #expect(result.text.contains(/Unknown: .*The run's history is truncated/), "\(result.text)")
  }

  @Test func theOriginalReportIsKeptAndTheNewReportStaysUnknown() throws {
    try copyRun(of: "lin-kv", filter: "head -n 100")
    let page = try require(try shell("eddy check copy").text.firstMatch(of: /Page: (\S+)\/index.html/)).1
    let comparison = try shell(
      "cmp store/latest/results.json copy/results.json && cmp store/latest/index.html copy/index.html")
    expectEqual(comparison.code, 0, "\(comparison.text)")
    try expectEqual(shell("eddy check \(page)").code, 2)
  }

  @Test func replacingTheResultsDoesNotHideTheTruncation() throws {
    try copyRun(of: "lin-kv", filter: "head -n 100")
    try expectEqual(shell("eddy check copy --output copy; eddy check copy").code, 2)
  }

  @Test func aCheckWithMoreFilesKeepsTheOriginalResults() throws {
    try copyRun(of: "lin-kv", filter: "cat")
    let result = try shell(
      """
      for type in invoke ok; do
        echo '{"eddy_operation": {"process": "a", "type": "'$type'", "f": "write", "value": [99, 1], "time": 9}}'
      done > more.log
      eddy check copy more.log --check lin-kv && cmp store/latest/results.json copy/results.json && eddy check copy
      """)
    expectEqual(result.code, 0, "\(result.text)")
  }

  @Test func moreFilesDoNotHideTheTruncation() throws {
    try copyRun(of: "lin-kv", filter: "head -n 100")
    let result = try shell("touch more.log; eddy check copy more.log --check lin-kv")
    expectEqual(result.code, 2, "\(result.text)")
    expectContains(result.text, "it has 100 of")
  }

  @Test func theShortenedFileCanBeCheckedAlone() throws {
    try copyRun(of: "lin-kv", filter: "head -n 100")
    try expectEqual(shell("eddy check copy/history.jsonl -w lin-kv").code, 0)
  }
}

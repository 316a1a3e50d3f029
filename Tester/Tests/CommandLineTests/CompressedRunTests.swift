import Foundation
import TesterSupport
import Testing

/// Stored runs whose files `gzip` has compressed.
@Suite(.threaded) final class CompressedRunTests {
  private let store = TestPath.temporary()

  init() throws {
    let made = try shell(
      """
      eddy simulate -w broadcast --node-count 3 --rate 20 --time-limit 2 --seed 1 --store . &&
      cp -rL latest plain && rm plain/logs.jsonl &&
      echo 'a line of the log' > plain/node-logs/n0.log && cp -r plain packed && gzip -r packed
      """)
    try requireEqual(made.code, 0, "\(made.text)")
  }

  deinit { try? FileManager.default.removeItem(at: store) }

  private func shell(_ script: String) throws -> (code: Int32, text: String) {
    try FileManager.default.createDirectory(at: store, withIntermediateDirectories: true)
    let path = "PATH='\(Files.executable(""))':$PATH; "
    return try output(of: "/bin/sh", ["-c", path + script], in: store)
  }

  @Test func aCompressedRunIsDrawnComparedAndCheckedAsThePlainOne() throws {
    let result = try shell(
      """
      set -e
      for run in plain packed; do
        eddy diagram $run --format perfetto -o $run.json
        eddy check $run --output $run.checked --store .
      done
      cmp plain.json packed.json
      cmp plain.checked/results.json packed.checked/results.json
      grep -q 'a line of the log' packed.checked/index.html
      eddy compare plain plain --store . | sed 's/^Run B: plain/Run B: packed/' > same
      eddy compare plain packed --store . | cmp - same
      """)
    expectEqual(result.code, 0, "\(result.text)")
    try expectContains(shell("eddy open packed").text, "Run 'eddy check packed'")
  }

  @Test func theListOfRunsSaysTheSameOfACompressedRun() throws {
    let result = try shell(
      """
      mv index.html before && gzip latest/*.json* && eddy check plain --output again --store . && cmp before index.html
      """)
    expectEqual(result.code, 0, "\(result.text)")
  }

  @Test func aCompressedHistoryAloneIsARun() throws {
    let result = try shell(
      "mkdir alone && cp packed/history.jsonl.gz alone && eddy diagram alone && eddy compare alone plain --store ."
    )
    expectEqual(result.code, 0, "\(result.text)")
  }

  @Test func compressedFilesThatAreCutOffAreNamed() throws {
    let messages = try shell("truncate -s -4 packed/messages.jsonl.gz; eddy diagram packed")
    expectEqual(messages.code, 0, "\(messages.text)")
    expectContains(messages.text, "messages.jsonl is truncated")
    let options = try shell("truncate -s -4 packed/options.json.gz; eddy diagram packed")
    expectContains(options.text, "packed/options.json.gz is truncated or corrupt")
  }
}

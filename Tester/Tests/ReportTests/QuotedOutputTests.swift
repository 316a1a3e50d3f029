import EddyHistory
import EddyWire
import TesterSupport
import Testing

@testable import EddyDiagnosis
@testable import EddyReport

@Suite(.threaded) struct QuotedOutputTests {
  private let failure = "n0 crashed (operation 1). Its last output:".quoting(["<b> operation 2", "", "  `x`"])

  @Test func consecutiveQuotedLinesAreOneEscapedBlockWithoutLinks() {
    var markup = Markup()
    markup.paragraphs(failure + "\nSee <log>.", label: "Cause: ", hasLinks: true)
    let expected = """
      <p><b>Cause: </b>n0 crashed (<a href="#op-1">operation 1</a>). Its last output:</p>\
      <pre class="quote">&lt;b&gt; operation 2\n\n  `x`</pre><p>See &lt;log&gt;.</p>
      """
    expectEqual(markup.string, expected)
  }

  @Test func aListItemHasNoParagraphs() {
    var markup = Markup()
    markup.lines("a | b\nc\n| d", hasLinks: true)
    expectEqual(markup.string, "a | b\nc<pre class=\"quote\">d</pre>")
  }

  @Test func aQuotedLineMayStartWithACombiningMark() {
    expectEqual(TextBlock.all(in: "| \u{301}x"), [TextBlock(text: "\u{301}x", isQuote: true)])
  }

  @Test func oneLineHasNoQuotedOutput() {
    expectEqual(failure.firstUnquotedLine, "n0 crashed (operation 1).")
    expectEqual("| a\nb\nc".firstUnquotedLine, "b")
    expectEqual("a. b:".firstUnquotedLine, "a. b:")
    expectEqual("a\n| b\nc".withoutQuotedLines, "a\nc")
  }

  @Test func aSummaryKeepsTheReasonThatTheOutputGives() {
    let crash = "n0 crashed. Its error:\n| Traceback\n|   ValueError: boom\nIts log:\n| last\nFix it."
    expectEqual(crash.headline, "n0 crashed. Output: ValueError: boom")
    expectEqual(crash.withInlineReason, "n0 crashed. Fix it. Output: ValueError: boom")
    expectEqual("a\nb".headline, "a")
  }

  @Test func aDataRaceIsTheReasonOnlyIfItCausesTheExitCode() {
    let race = "SUMMARY: ThreadSanitizer: data race app.c:7 in work"
    func headline(lastLine: String) -> String {
      let lines = ["WARNING: ThreadSanitizer: data race (pid=2)", race, "==================", lastLine]
      return (["app exited."] + lines.map { String.quotePrefix + $0 }).joined(separator: "\n").headline
    }
    expectEqual(headline(lastLine: "ThreadSanitizer: reported 1 warnings"), "app exited. Output: \(race)")
    expectEqual(headline(lastLine: "no database"), "app exited. Output: no database")
  }

  @Test func theReportShowsTheOutputOfAFailureAsABlock() throws {
    let recording = Recording(nodes: ["n0", "n1"], [message("n0", "n1", "gossip", 10, 20)])
    let files = Report(recording, results: nil, failure: failure, options: [:], command: "eddy").files
    let page = try require(files.first).text
    expectContains(page, "Its last output:</p><pre class=\"quote\">&lt;b&gt; operation 2\n")
    expectContains(files[1].text, "aborted: n0 crashed (operation 1).<")
  }

  @Test func theListOfRunsOmitsQuotedOutput() {
    var entry = StoreIndexEntry(path: ["echo", "20261123T011500"])
    entry.verdict = "aborted: " + failure
    expectContains(StoreIndexReport([entry], total: 1).html, ">aborted: n0 crashed (operation 1).</td>")
  }
}

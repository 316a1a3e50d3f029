import EddyHistory
import TesterSupport
import Testing

/// Explanations as console lines.
@Suite(.threaded) struct FactLinesTests {
  @Test func eachSentenceGetsALine() {
    expectEqual(
      "n0 read 1 at 0.500 s. n1 did not. Why? Nobody knows.".factLines,
      [
        "n0 read 1 at 0.500 s.", "n1 did not.", "Why?", "Nobody knows.",
      ])
  }

  @Test(arguments: [
    #""Stop. Now""#, #""a \". b""#, #""a\\""#, "`x. y`", "(see 1. and 2.)", #"{"a": [". "]}"#,
  ])
  func textOfTheUserIsNotSplit(value: String) {
    expectEqual("It read \(value). Then it stopped.".factLines, ["It read \(value).", "Then it stopped."])
  }

  @Test(arguments: ["  Got it. Replying now.", "Location: v1. x.py:3"])
  func anExcerptIsNotSplit(line: String) {
    expectEqual("It failed.\n\(line)".factLines, ["It failed.", line])
  }

  @Test func quotedLinesStayAsTheyAre() {
    let text = "It failed.".quoting(["One. Two.", "\u{301}a. b\r\nc"]).continued(with: ["Next.", "Last."])
    expectEqual(
      text.block(after: "note: "),
      [
        "note: It failed.", "  | One. Two.", "  | \u{301}a. b", "  | c", "  Next.", "  Last.",
      ])
  }
}

import EddyHistory
import EddyRun
import EddyTiming
import TesterSupport
import Testing

@Suite(.threaded) struct LastWordsTests {
  @Test func theLastWordsAreTheFatalException() throws {
    for crash in try RecordedOutput.all(in: "crashes") {
      let log: [LogLine] = (["listening"] + crash.lines).map { LogLine(time: .zero, node: 0, text: $0) }
      let words: String = OutputExcerpt.lastWords(in: log, before: .exited(code: crash.exitCode), at: .zero)
      expectContains(words, crash.expected, "\(crash.command)")
    }
  }
}

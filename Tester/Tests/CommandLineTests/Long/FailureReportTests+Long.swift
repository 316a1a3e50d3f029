import EddyEventLoop
import EddyRun
import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests
@testable import EddyProcessCluster

extension FailureReportTests {
  @Suite(.long) struct Long {
    /// The stacks of thousands of threads follow the one line that matters.
    @Test func theLineThatSaysWhyANodeCrashedIsShownHoweverMuchFollows() throws {
      let log = TestPath.temporary("log-")
      defer { try? FileManager.default.removeItem(at: log) }
      let stacks = (0..<20_000).map { "goroutine \($0) [IO wait]:\n\t/usr/lib/go/src/runtime/proc.go:381" }
      let lines = ["started", "fatal error: concurrent map writes", ""] + stacks
      try lines.joined(separator: "\n").write(to: log, atomically: true, encoding: .utf8)
      let failure = RunFailure(.crashed(status: "exit status 2"), node: "n0")
      let inMemory = lines.joined(separator: "\n").split(separator: "\n").map(String.init)
      for report in [
        FailureReport(failure, unfinishedLine: [], logPath: log.path),
        FailureReport(failure, unfinishedLine: [], log: inMemory, logPath: log.path),
      ] {
        let text = report.description.split(separator: "\n")
        expectEqual(text[0], "node n0 crashed: exit status 2")
        expectEqual(text[1], "The error in its log:")
        expectEqual(text[2], "| fatal error: concurrent map writes")
        expectEqual(text[3], "Its log, starting at the error (\(log.path)):")
        expectEqual(text[4], "| fatal error: concurrent map writes")
        expectAtMost(text.count, 24)
      }
    }
  }
}

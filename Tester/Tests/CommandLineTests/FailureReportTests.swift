import EddyEventLoop
import EddyRun
import Foundation
import TesterSupport
import Testing

@testable import EddyProcessCluster

/// What is told of a node that ended a run.
@Suite(.threaded) struct FailureReportTests {
  private func report(_ log: URL) -> FailureReport {
    FailureReport(RunFailure(.noAnswer(to: "init"), node: "n0"), unfinishedLine: [], logPath: log.path)
  }

  // A log may be larger than memory, and takes minutes to read from its beginning.
  @Test func onlyTheEndOfALogIsRead() throws {
    let log = TestPath.temporary("log-")
    defer { try? FileManager.default.removeItem(at: log) }
    try Data().write(to: log)
    let file = try FileHandle(forWritingTo: log)
    try file.truncate(atOffset: 1 << 40)  // Has no blocks on the disk.
    try file.seekToEnd()
    try file.write(contentsOf: Data((0..<30).map { "line \($0)\n" }.joined().utf8))
    let deadline = ContinuousClock.now + .seconds(120)
    expectEqual(report(log).logTail, (10..<30).map { "line \($0)" })
    expectLess(.now, deadline)
  }

  @Test func aLongLineIsCutWhereItIsShown() {
    let line = String(repeating: "é", count: 5_000)
    let report = FailureReport(
      RunFailure(.ended, node: "n0"), unfinishedLine: [], log: ["short", line], logPath: "n0.log")
    expectSuffix(report.description, "\n| short\n| \(line.prefix(199))… (10,000 bytes)")
    expectEqual(report.logTail[1], line)
  }

  @Test func aShortLogIsShownWhole() throws {
    let log = TestPath.temporary("log-")
    defer { try? FileManager.default.removeItem(at: log) }
    try "first\nlast".write(to: log, atomically: true, encoding: .utf8)
    expectEqual(report(log).logTail, ["first", "last"])
  }

  @Test func theErrorInTheLogIsTheFirstQuote() {
    let report = FailureReport(
      RunFailure(.crashed(status: "exit status 1"), node: "n0"), unfinishedLine: Array("{half".utf8),
      log: ["panic: boom"], logPath: "n0.log")
    let quotes = report.description.split(separator: "\n").filter { $0.hasPrefix("| ") }
    expectEqual(quotes.first, "| panic: boom")
    expectEqual(quotes.last, "| {half")
  }
}

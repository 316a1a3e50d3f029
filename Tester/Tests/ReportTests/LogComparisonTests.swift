import EddyHistory
import EddyNetwork
import EddyTiming
import TesterSupport
import Testing

@testable import EddyDiagnosis

/// `db` is down from 5 s to 10 s, and a test command fails at 100 s.
@Suite(.threaded) struct LogComparisonTests {
  private func log(_ text: String, at seconds: Int..., node: Int = 0) -> [LogLine] {
    seconds.flatMap { second in
      text.replacing("#", with: "\(second)").split(separator: "\n").map {
        LogLine(time: (1000 * second).ms, node: node, text: String($0))
      }
    }
  }

  private func recording(_ lines: [LogLine], lastSend: Int = 99_900) -> Recording {
    var recording = Recording(
      nodes: ["app", "db"], [], [message("app", "db", "GET /", lastSend, lastSend + 1)],
      nemesis: [.nemesis("kill", 5000, #"["db"]"#), .nemesis("start", 10_000, #"["db"]"#)])
    var command = CommandRun(node: 0, name: "check", start: 11_000.ms)
    (command.end, command.ending, command.output) = (100_000.ms, .exited(code: 1), ["lost 123456"])
    recording.testRecord.commands = [command]
    (recording.marks, recording.logs) = (lines, lines.byNode(of: 2))
    return recording
  }

  private func compare(_ lines: [LogLine], with passing: [[LogLine]] = [[]], lastSend: Int = 99_900)
    -> [String]
  {
    LogComparison(recording(lines, lastSend: lastSend), passing: passing, since: 5000.ms, failure: 100_000.ms)
      .sentences
  }

  @Test func anErrorThatOutlastsTheFaultsIsQuoted() {
    let found = compare(log("timeout #", at: 6, 20, 50, 90), with: [log("timeout #", at: 2), []])
    expectEqual(
      found,
      [
        "app kept logging this, unlike in a rerun without the failure (3 times from 20.000 s to 90.000 s):\n| timeout 20"
      ])
  }

  @Test func aRecurringExceptionIsQuotedWithItsFrames() {
    let found = compare(log("request ended\nError: closed\n  at send (/a/app.js:3:1)", at: 20, 50, 90))
    expectEqual(found.map { $0.hasSuffix("in send at app.js:3:\n| Error: closed") }, [true])
  }

  @Test func noiseIsNotQuoted() {
    expectEqual(compare(log("reconnecting", at: 6, 11, 12, 13)), [])
    expectEqual(compare(log("checkpoint", at: 45, 70, 95)), [])
    expectEqual(compare(log("GET /health", at: 1, 30, 60, 90), with: [log("GET /health", at: 1)]), [])
    expectEqual(compare(log("[sh] lost 123456", at: 20, 50, 100)), [])
    expectEqual(compare(log("job #", at: 1), with: [log("job #", at: 1, 6, 7, 8)]), [])
  }

  @Test func aRoutineThatStopsIsQuotedWithTheLastLine() {
    let found = compare(log("job #", at: 1) + log("connected", at: 11), with: [log("job #", at: 1, 6, 8, 12)])
    expectEqual(
      found,
      [
        "app stopped logging this at 1.000 s, but a rerun without the failure has 3 more:\n| job 1",
        "app logged this at 11.000 s, and then nothing until the failure:\n| connected",
      ])
  }

  @Test func aLastLineCountsIfTheNodeAlsoStopsSending() {
    expectEqual(compare(log("giving up", at: 8), lastSend: 7000).count, 1)
    expectEqual(compare(log("giving up", at: 8)), [])
  }

  @Test func theFirstErrorAfterTheFaultIsQuoted() {
    let lines = log("old error", at: 2) + log("error: usual", at: 6) + log("read error #", at: 7, 8)
    expectEqual(
      compare(lines, with: [log("error: usual", at: 6)]),
      ["app logged this after the fault, at 7.000 s:\n| read error 7"])
  }

  @Test func anExceptionBeforeARestartComesLast() {
    let trace = "Exception in thread \"a\" a.Down\n\tat a.Node.run(Node.java:3)"
    expectContains(recording(log(trace, at: 2, 12, node: 1)).exception?.sentence, "at 12.000 s")
    expectContains(recording(log(trace, at: 2, node: 1)).exception?.sentence, "restarted later")
  }
}

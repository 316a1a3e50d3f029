import EddyHistory
import EddyReport
import EddyTiming
import EddyWire
import TesterSupport
import Testing

@Suite(.threaded) struct ReportLogTests {
  /// A server prints the time since its start, which was two seconds before the first operation.
  @Test func aLineHasTheTimeOfTheRun() throws {
    let lines = ["00:00:00.5 listening", "00:00:03.0 elected"]
    var recording = Recording(nodes: ["n0"], [], logs: [lines])
    recording.marks = zip([-1500, 1000], lines).map { LogLine(time: $0.ms, node: 0, text: $1) }
    let page = try require(Report(recording, results: nil, options: [:], command: "eddy").files.first).text
    expectContains(page, "[-1.500 s] 00:00:00.5 listening\n[1.000 s] 00:00:03.0 elected\n")
  }
}

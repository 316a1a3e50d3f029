import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyRun
import EddyTiming
import EddyWire
import TesterSupport
import Testing

@testable import EddyDiagnosis

/// The trail of an ID that a test command prints at 9 s.
@Suite(.threaded) final class TrailTests {
  private var trips: [Trip] = []
  private var numbers: [String: Int] = [:]
  private var port = 1000

  private func segment(_ kind: String, isReply: Bool, _ fields: String = "", isLost: Bool = false) {
    let (from, to) = isReply ? ("db", "app") : ("app", "db")
    let (time, addresses) = (10 * trips.count, ["app": "a:\(port)", "db": "d:1"])
    var trip =
      isLost ? lost(from, to, "tcp", time, at: time, .loss) : message(from, to, "tcp", time, time + 1)
    trip.body =
      #"{"type":"tcp","tcp":"\#(kind)","from":"\#(addresses[from]!)","to":"\#(addresses[to]!)"\#(fields)}"#
    trips.append(trip)
  }

  private func connect() {
    (port, numbers) = (port + 1, [:])
    segment("connect", isReply: false)
    segment("accept", isReply: true)
  }

  private func send(_ text: String, isReply: Bool = false, isLost: Bool = false) {
    let number = numbers["\(isReply)", default: 0] + 1
    if !isLost { numbers["\(isReply)"] = number }
    segment(
      "data", isReply: isReply, #","number":\#(number),"text":\#(RawJSON(string: text))"#, isLost: isLost)
  }

  private func array(_ text: String) -> String {
    let words = text.split(separator: " ")
    return "*\(words.count)\r\n" + words.map { "$\($0.count)\r\n\($0)\r\n" }.joined()
  }

  private func call(_ command: String, _ reply: String) {
    send(array(command))
    send(reply + "\r\n", isReply: true)
  }

  private func example(_ output: String = "job 73310452 is lost", log: [String] = []) -> Anomaly.Example {
    var recording = Recording(nodes: ["app", "db"], trips)
    var command = CommandRun(node: 0, name: "check", start: .zero)
    (command.end, command.ending, command.output) = (
      9000.ms, .exited(code: 1), output.split(separator: "\n").map(String.init)
    )
    recording.testRecord.commands = [command]
    recording.marks = log.map { LogLine(time: 8000.ms, node: 0, text: $0) }
    return Results(
      selfDriven: recording.history, record: recording.testRecord, nodes: recording.nodes, network: nil,
      checker: NoChecker()
    )
    .explained(by: recording).anomalies[0].examples[0]
  }

  @Test func itHasRequestsDiscardedRepliesAndLogs() {
    connect()
    call("rpush jobs 73310452", ":1")
    call("rpush jobs 733104529", ":2")
    send(array("blpop jobs 0"))
    send(array("jobs 73310452"), isReply: true, isLost: true)
    let found = example(log: ["missed 73310452", "took 173310452"])
    expectEqual(
      found.circumstances,
      [
        "The last steps of 73310452:",
        "At 0.021 s, db got `RPUSH jobs 73310452` from app, and answered `1` (message 2).",
        "At 0.070 s, db sent it, in the reply to `BLPOP jobs`, to app, but a fault discarded it (message 7).",
        "At 8.000 s, app logged `missed 73310452`.",
      ])
    expectEqual(found.messages, [2, 3, 7, 6])
  }

  @Test func aSplitAndRetransmittedRequestIsOneStep() {
    connect()
    send("put 7331")
    send("0452\n", isLost: true)
    send("0452\n")
    expectEqual(
      example().circumstances.dropFirst(), ["At 0.040 s, app sent `put 73310452` to db (message 4)."])
  }

  @Test func aCallThatRepeatsTheIDIsOneStep() {
    connect()
    send("POST /73310452 HTTP/1.1\r\n\r\n")
    send("73310452")
    send("HTTP/1.1 201 Created\r\n\r\n73310452", isReply: true)
    expectEqual(example().circumstances.count, 2)
  }

  @Test(arguments: [true, false]) func aConnectionWithoutItsSetupIsPointedOut(selectsAgain: Bool) {
    connect()
    call("SELECT 1", "+OK")
    connect()
    if selectsAgain { call("SELECT 1", "+OK") }
    call("sadd jobs 73310452", ":1")
    expectEqual(example().text.contains("`SELECT 1` on its first connection"), !selectsAgain)
  }

  @Test func aRequestWithoutAReplyMayNotHaveReachedTheProgram() {
    connect()
    call("set job-7-b new", "+OK")
    call("set job-1234567 new", "+OK")
    send(array("set job-7 new"))
    expectEqual(
      example("job-1234567 ok\njob-7 is lost").circumstances.dropFirst(),
      ["At 0.060 s, app sent `SET job-7` to db, and got no reply (message 6)."])
  }

  @Test func pushedDataIsNoReply() {
    connect()
    call("subscribe news", array("message news 73310452"))
    expectContains(example().text, "db sent `")
  }

  @Test func pollingDoesNotDisplaceTheWrite() {
    connect()
    call("set job-7 new", "+OK")
    for _ in 0..<20 { call("get job-7", "$-1") }
    let lines = example("job-7 is missing").circumstances
    expectEqual(lines.first, "The last steps of job-7 (18 omitted):")
    expectContains(lines.joined(), "`SET job-7`")
  }

  @Test(arguments: [
    ("lost: 1,02edfe2fa9 and order_7.", ["02edfe2fa9", "order_7"]),
    ("order:4711 is lost", ["4711"]),
    ("expected [4711, 4712], got [4711]", ["4712"]),
    (
      #"{"id":4711,"of":"0b5a2f10-aaaa-bbbb-cccc-ddddeeeeffff"}"#,
      ["0b5a2f10-aaaa-bbbb-cccc-ddddeeeeffff", "4711"]
    ),
    ("2026-01-01T00:00:01.123456 python3 utf-8 db:6379 line 1234 0x7f001234 17 5000 ms a.py:1234", []),
  ])
  func theIDsOfALine(line: String, ids: [String]) { expectEqual(line.printedIDs(hosts: ["db"]), ids) }
}

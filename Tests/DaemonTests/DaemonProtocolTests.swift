import EddyEventLoop
import EddyNode
import TestSupport
import Testing

/// What a daemon makes of good and of bad input.
@Suite(.threaded) struct DaemonProtocolTests {
  /// Runs on `lines` behind an `init`; returns what comes behind its reply.
  private func run(
    _ arguments: [String] = ["echo"], on lines: String...
  ) throws -> (output: [String], log: [String]) {
    let outcome = try DaemonProcess.run(arguments, on: [Line.initialize] + lines)
    expectEqual(outcome.exit, .code(0))
    expectEqual(outcome.output.first, Line.initializeReply)
    return (Array(outcome.output.dropFirst()), outcome.log)
  }

  /// Whether a line is a reply to `request` with this error.
  private func errorStart(_ code: Int, to request: Int) -> String {
    #"{"src":"n1","dest":"c1","body":{"type":"error","in_reply_to":\#(request),"code":\#(code),"text":""#
  }

  @Test func requestsAreAnsweredInOrder() throws {
    let (output, log) = try run(on: Line.echo(2), Line.echo(3, "[1,{}]"), Line.echo(4, "null"))
    expectEqual(output, [Line.echoReply(2), Line.echoReply(3, "[1,{}]"), Line.echoReply(4, "null")])
    expectEqual(log, [])
  }

  @Test func aRequestIsAnsweredWhileTheInputStaysOpen() throws {
    let daemon = try DaemonProcess()
    try expectEqual(daemon.ask(Line.initialize), Line.initializeReply)
    try expectEqual(daemon.ask(Line.echo(2)), Line.echoReply(2))
    try expectEqual(daemon.finish().exit, .code(0))
  }

  @Test(arguments: ["no json", "{\"src\":\"c1\",", "", "{\"src\":\"c1\"}}", "\u{1}", "{\"a\":01}"])
  func aLineThatIsNoJSONIsLoggedAndDropped(line: String) throws {
    let (output, log) = try run(on: line, Line.echo(2))
    expectEqual(output, [Line.echoReply(2)])
    expectEqual(log.count, 1)
    expectPrefix(log[0], "warning ")
    expectContains(log[0], "dropped a line offset=")
    expectContains(log[0], "reason=")
  }

  @Test(arguments: ["{}", "[1]", "7", #"{"src":"c1","dest":"n1"}"#, #"{"src":"c1","dest":"n1","body":{}}"#])
  func aLineThatIsNoMessageIsLoggedAndDropped(line: String) throws {
    let (output, log) = try run(on: line, Line.echo(2))
    expectEqual(output, [Line.echoReply(2)])
    expectEqual(log.count, 1)
    expectContains(log[0], "dropped a line offset=")
  }

  @Test func aMalformedBodyGetsError12() throws {
    let (output, _) = try run(on: Line.request(#""type":"echo","msg_id":2"#), Line.echo(3))
    expectPrefix(output[0], errorStart(12, to: 2))
    expectEqual(output[1], Line.echoReply(3))
  }

  @Test func anUnknownTypeGetsError10() throws {
    let (output, _) = try run(on: Line.request(#""type":"fly","msg_id":2"#), Line.echo(3))
    expectPrefix(output[0], errorStart(10, to: 2))
    expectEqual(output[1], Line.echoReply(3))
  }

  @Test func aRequestBeforeInitGetsError11() throws {
    let outcome = try DaemonProcess.run(on: [Line.echo(1), Line.initialize])
    expectEqual(outcome.output.count, 2)
    expectPrefix(outcome.output[0], errorStart(11, to: 1))
    expectEqual(outcome.output[1], Line.initializeReply)
  }

  @Test func anInitThatNamesNoNodesGetsError12() throws {
    let outcome = try DaemonProcess.run(on: [#"{"src":"c1","dest":"n1","body":{"type":"init","msg_id":1}}"#])
    expectEqual(outcome.output.count, 1)
    expectContains(outcome.output[0], #""code":12,"#)
  }

  @Test func aSecondInitIsAnsweredAlikeOrGetsError12() throws {
    let other = Line.request(#""type":"init","msg_id":2,"node_id":"n2","node_ids":["n2"]"#)
    let (output, _) = try run(on: Line.initialize, other, Line.echo(3))
    expectEqual(output[0], Line.initializeReply)
    expectPrefix(output[1], errorStart(12, to: 2))
    expectEqual(output[2], Line.echoReply(3))
  }

  @Test func aReplyToNoPendingCallIsIgnored() throws {
    let (output, log) = try run(on: Line.request(#""type":"read_ok","in_reply_to":99"#), Line.echo(2))
    expectEqual(output, [Line.echoReply(2)])
    expectEqual(log, [])
  }

  @Test func anOverlongLineIsLoggedAndDropped() throws {
    let payload = "\"" + String(repeating: "x", count: 200_000) + "\""
    let long = Line.echo(2, payload)
    let (output, log) = try run(["echo", "--max-line", "100000"], on: long, Line.echo(3))
    expectEqual(output, [Line.echoReply(3)])
    expectEqual(log.count, 1)
    expectContains(log[0], "\(long.utf8.count) bytes")
  }

  @Test func aLongLineIsAnsweredWhole() throws {
    let payload = "\"" + String(repeating: "x", count: 3_000_000) + "\""
    let (output, log) = try run(on: Line.echo(2, payload))
    expectEqual(output, [Line.echoReply(2, payload)])
    expectEqual(log, [])
  }

  @Test func aLastLineWithoutANewlineIsAnswered() throws {
    let daemon = try DaemonProcess()
    daemon.write(Line.initialize)
    daemon.input.write(Line.echo(2))
    try expectEqual(daemon.finish().output, [Line.initializeReply, Line.echoReply(2)])
  }

  @Test func aWrongLogLevelIsAnsweredWithTheRightOnes() throws {
    let outcome = try DaemonProcess.run(["echo", "--log-level", "loud"], on: [])
    expectNotEqual(outcome.exit, .code(0))
    for level in LogLevel.allCases { expectContains(outcome.log[0], "'\(level)'") }
  }

  /// Starts the first of two nodes, gives it a value, and returns its first `count` messages
  /// to the other, which never answers.
  private func gossip(_ arguments: [String], count: Int) throws -> [String] {
    let daemon = try DaemonProcess(["broadcast", "--window", "10"] + arguments)
    daemon.write(Line.request(#""type":"init","msg_id":1,"node_id":"n1","node_ids":["n1","n2"]"#))
    daemon.write(Line.request(#""type":"broadcast","msg_id":2,"message":7"#))
    func messages() -> [String] { daemon.output.filter { $0.contains(#""dest":"n2""#) } }
    try daemon.run { messages().count >= count }
    return messages()
  }

  @Test func aNodesTimersFireWithoutInput() throws {
    // The later ones are retransmissions.
    try expectAtLeast(gossip([], count: 3).count, 3)
  }

  @Test func aSeedDoesNotRepeatUniqueIDs() throws {
    /// The first id that a node gives out.
    func id(_ arguments: String...) throws -> String {
      let request = Line.request(#""type":"generate","msg_id":2"#)
      let outcome = try DaemonProcess.run(["unique-ids"] + arguments, on: [Line.initialize, request])
      return try require(outcome.output.last)
    }
    try expectNotEqual(id("--seed", "7"), id("--seed", "7"))
    try expectNotEqual(id(), id())
  }
}

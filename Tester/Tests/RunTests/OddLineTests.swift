import EddyNetwork
import EddyNode
import EddyRun
import EddyTiming
import TesterSupport
import Testing

/// What programs print that is no message, and what becomes of their run. The test plays two echo nodes.
@Suite(.threaded) struct OddLineTests {
  private let run: TestRun

  init() throws {
    let options = TestOptions(
      workload: "echo", nodes: ["n0", "n1"], concurrency: 2, timeLimit: .seconds(60), rate: 1_000_000)
    run = TestRun(options, workload: EchoWorkload(options))
    run.hasPrograms = true
    run.begin(at: .zero)
  }

  private static func at(_ milliseconds: Int) -> Instant { .zero + .milliseconds(milliseconds) }

  /// What the nodes have been told since they were last asked.
  private func requests() throws -> [(line: String, message: Message)] {
    try run.takeCommands().compactMap { action in
      guard case .deliver(let line, _) = action else { return nil }
      return (String(decoding: line, as: UTF8.self), try Message(parsing: line))
    }
  }

  private func say(_ line: String, from node: Int = 0, at milliseconds: Int) {
    say(Array(line.utf8), node, milliseconds)
  }

  private func say(_ line: [UInt8], _ node: Int, _ milliseconds: Int) {
    line.withUnsafeBytes { run.receive($0, from: node, at: Self.at(milliseconds)) }
    run.advance(to: Self.at(milliseconds))
  }

  /// The right answer to a request, in a frame around its line.
  private func answer(_ request: Message, _ frame: (String) -> String = { $0 }, at milliseconds: Int) throws {
    let echo = request.contains("echo") ? #","echo":\#(try request.raw("echo"))"# : ""
    let line =
      #"{"src":"\#(request.destination)","dest":"\#(request.source)","body":"#
      + #"{"type":"\#(request.type)_ok","in_reply_to":\#(try require(request.id))\#(echo)}}"#
    say(frame(line), from: request.destination == "n0" ? 0 : 1, at: milliseconds)
  }

  /// Initializes the nodes. Returns the first echoes, that for n0 first.
  private func start() throws -> [Message] {
    for (_, request) in try requests() { try answer(request, at: 1) }
    run.advance(to: .zero + .microseconds(1_900))
    return try requests().map(\.message).sorted { $0.destination < $1.destination }
  }

  // MARK: Lines that are read all the same

  @Test(arguments: [
    ("", " // sent"), ("", #" {"src":"n0","dest":"n9","body":{}}"#), ("  ", " \t\r"), ("", "}"),
  ])
  func whatFollowsAMessageIsNotRead(before: String, behind: String) throws {
    let echo = try start()[0]
    try answer(echo, { before + $0 + behind }, at: 2)
    expectEqual(run.progress.ok, 1)
    expectEqual(run.remarks.count, behind.contains("\r") ? 0 : 1)
    #expect(run.remarks.first?.contains("more after the end of the value, at byte") ?? true)
  }

  @Test func malformedUTF8AndControlCharactersAreRead() throws {
    let echo = try start()[0]
    for bytes: [UInt8] in [[0xFF, 0xFE], [0x01], [0x09]] {
      say(
        Array(#"{"src":"n0","dest":"n1","body":{"type":"x","v":""#.utf8) + bytes + Array(#""}}"#.utf8), 0, 2)
    }
    try answer(echo, at: 3)
    expectEqual(run.progress.ok, 1)
    let lines = try requests().map(\.line).filter { $0.contains(#""type":"x""#) }
    expectEqual(
      lines.map { $0.drop { $0 != "v" } },
      [
        "v\":\"\u{FFFD}\u{FFFD}\"}}", #"v":"\u0001"}}"#, #"v":"\u0009"}}"#,
      ])
    expectEqual(run.remarks.count, 2)
  }

  /// Between nodes the fields of the protocol may be anything.
  @Test(arguments: [
    (#"{"msg_id":"a","type":"x"}"#, "x"), (#"{"in_reply_to":1.0,"type":"x"}"#, "x"), (#"{"type":5}"#, "5"),
    ("{}", ""),
    ("null", ""),
  ])
  func nodesMayTalkAsTheyLike(body: String, type: String) throws {
    _ = try start()
    say(#"{"src":"n0","dest":"n1","body":\#(body)}"#, at: 2)
    let actions = run.takeCommands()
    guard case .deliver(let line, 1)? = actions.last else { return expectTrue(Bool(false), "\(actions)") }
    expectSuffix(String(decoding: line, as: UTF8.self), #""body":\#(body == "null" ? "{}" : body)}"#)
    expectEqual(run.network.journal.messages.last?.message.type, type)
    expectEqual(run.phase, .running)
  }

  @Test(arguments: [
    #""type":"echo_ok","in_reply_to":1.0"#, #""type":"echo_ok","in_reply_to":"1""#, #""in_reply_to":1"#,
    #""type":"echo_ok","in_reply_to":1,"msg_id":"a""#, #""type":"echo_ok","in_reply_to":1,"msg_id":null"#,
  ])
  func clientsTakeNoSuchReply(fields: String) throws {
    let echo = try start()[0]
    say(
      #"{"src":"n0","dest":"\#(echo.source)","body":{"echo":\#(try echo.raw("echo")),\#(fields)}}"#, at: 2)
    expectEqual(run.phase, .running)
    expectEqual(run.progress.ok, 0)
    run.advance(to: Self.at(6_000))
    expectGreater(run.progress.indeterminate, 0)
  }

  // MARK: Lines after which a node is not read any more

  private static let refused = [
    "debug: got a request", "", "{", #"{"src":"n0","dest":"n9","body":{"type":"x"}}"#,
    #"{"src":"n9","dest":"n1","body":{"type":"x"}}"#,
    #"{"src":"n0","dest":"n1","time":1,"body":{"type":"x"}}"#,
    #"{"src":"n0","dest":"n1","body":[1]}"#, #"{"dest":"n1","body":{"type":"x"}}"#,
  ]

  @Test(arguments: refused) func aNodeIsNotReadAnyMoreAndTheRunGoesOn(line: String) throws {
    let echoes = try start()
    try answer(echoes[1], at: 2)
    say(line, at: 3)
    try answer(echoes[0], at: 4)
    expectEqual(run.phase, .running)
    expectEqual(run.progress.ok, 1, "nobody reads n0")
    for (_, request) in try requests() where request.destination == "n1" { try answer(request, at: 5) }
    expectGreater(run.progress.ok, 1, "n1 is read")
    expectEqual(run.remarks.count, 1)
    expectPrefix(run.remarks[0], "node n0 ")
    expectSuffix(
      run.remarks[0], "Eddy stopped reading the output of n0 at 0.002 s, as Maelstrom does.")
  }

  /// Whoever prints something beside each answer does not wait for the end of the run.
  @Test(arguments: refused) func aRunWithoutAnyAnswerEndsWhenNoNodeIsRead(line: String) throws {
    _ = try start()
    say(line, at: 2)
    expectEqual(run.phase, .running)
    say("debug", from: 1, at: 3)
    guard case .failed(let failure) = run.phase else { return expectTrue(Bool(false), "\(run.phase)") }
    expectEqual(failure.node, "n0")
  }

  @Test(arguments: refused) func aNodeThatHasNotAnsweredItsInitEndsTheRunAtOnce(line: String) {
    say(line, at: 1)
    guard case .failed(let failure) = run.phase else { return expectTrue(Bool(false), "\(run.phase)") }
    expectEqual(failure.node, "n0")
  }

  @Test func anInitAnsweredWithATextForItsNumberEndsTheRunAtOnce() throws {
    say(#"{"src":"n0","dest":"c0","body":{"type":"init_ok","in_reply_to":"1"}}"#, at: 1)
    guard case .failed(let failure) = run.phase else { return expectTrue(Bool(false), "\(run.phase)") }
    expectContains("\(failure)", "expected an integer")
  }

  // MARK: Numbers

  @Test func messagesHaveTheirNumberAsID() throws {
    let start = try requests()
    expectEqual(start.map { $0.line.prefix(16) }, [#"{"id":0,"src":"c"#, #"{"id":1,"src":"c"#])
    for (_, request) in start { try answer(request, at: 1) }
    _ = try requests()
    for line in [
      #"{"src":"n0","dest":"n1","body":{"type":"x"}}"#,
      #"{"src": "n0", "dest": "n1", "body": {"type": "x"}, "id": 7}"#,
      #"{"id":7,"src":"n0","dest":"n1","body":{"type":"x"}}"#,
      #"  { "src":"n0","dest":"n1","body":{"type":"x"}}"#,
    ] {
      say(line, at: 2)
      let told = try require(requests().last { $0.message.type == "x" })
      let id = try require(run.network.journal.messages.last { $0.message.type == "x" }?.id)
      #expect(
        told.line.hasPrefix(#"{"id":\#(id),"src":"n0""#) || told.line.hasPrefix(#"{"id":\#(id),"src": "n0""#),
        "\(told.line)")
      expectEqual(told.line.split(separator: #""id""#).count, 2, "\(told.line)")
    }
  }
}

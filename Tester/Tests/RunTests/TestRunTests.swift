import EddyNode
import EddyRun
import EddyTiming
import TesterSupport
import Testing

/// A run of one echo node, whose part the test plays.
@Suite(.threaded) struct TestRunTests {
  private let run: TestRun

  init() {
    let options = TestOptions(
      workload: "echo", nodes: ["n0"], concurrency: 1, timeLimit: .seconds(60), rate: 1_000_000)
    run = TestRun(options, workload: EchoWorkload(options))
    run.begin(at: .zero)
  }

  /// What the node has been told since it was last asked.
  private func requests() throws -> [Message] {
    try run.takeCommands().compactMap { action in
      guard case .deliver(let line, _) = action else { return nil }
      return try Message(parsing: line)
    }
  }

  private func answer(_ request: Message, _ fields: String = "", at now: Instant) throws {
    let id = try require(request.id)
    let body = #"{"type":"\#(request.type)_ok","in_reply_to":\#(id)\#(fields)}"#
    let line = #"{"src":"n0","dest":"\#(request.source)","body":\#(body)}"#
    Array(line.utf8).withUnsafeBytes { run.receive($0, from: 0, at: now) }
    run.advance(to: now)
  }

  private static func at(_ milliseconds: Int) -> Instant { .zero + .milliseconds(milliseconds) }

  @Test func nothingIsDueWhileAllClientsWaitForAnswers() throws {
    try answer(require(requests().first), at: Self.at(1))
    try expectEqual(requests().map(\.type), ["echo"])
    // The operation due within two microseconds has no client; the next event is a time-out.
    expectEqual(run.nextDeadline, Self.at(1) + TestOptions.requestTimeout)
  }

  @Test func aClientThatHasItsAnswerIsGivenAnOverdueOperationAtOnce() throws {
    try answer(require(requests().first), at: Self.at(1))
    for millisecond in 2..<100 {
      let echo = try requests()
      expectEqual(echo.count, 1)
      try answer(echo[0], #","echo":\#(echo[0].raw("echo"))"#, at: Self.at(millisecond))
    }
    expectEqual(run.progress.ok, 98)
  }

  @Test func anOperationThatIsNotDueYetWaitsThoughAClientIsFree() throws {
    try answer(require(requests().first), at: Self.at(1))
    let echo = try require(requests().first)
    try answer(echo, #","echo":\#(echo.raw("echo"))"#, at: Self.at(1))
    expectEmpty(try requests())
    let due = try require(run.nextDeadline)
    expectGreater(due, Self.at(1))
    run.advance(to: due)
    try expectEqual(requests().map(\.type), ["echo"])
  }

  // MARK: Remarks

  @Test func aReplyWithAWrongNumberIsNamed() throws {
    try answer(require(requests().first), at: Self.at(1))
    let echo = try require(requests().first)
    let line = #"{"src":"n0","dest":"\#(echo.source)","body":{"type":"echo_ok","in_reply_to":7,"echo":"x"}}"#
    Array(line.utf8).withUnsafeBytes { run.receive($0, from: 0, at: Self.at(2)) }
    expectEqual(run.progress.completed, 0)
    expectEqual(run.remarks.count, 1)
    expectContains(run.remarks.first, #"a message "echo_ok" with in_reply_to 7"#)
  }

  /// A node that answers twice breaks no rule.
  @Test func aSecondAnswerIsNoMistake() throws {
    try answer(require(requests().first), at: Self.at(1))
    let echo = try require(requests().first)
    for _ in 0..<2 { try answer(echo, #","echo":\#(echo.raw("echo"))"#, at: Self.at(2)) }
    expectEqual(run.mistakes, [])
    expectEqual(run.remarks.count, 1)
  }

  @Test func anInitThatIsAnsweredWithAWrongNumberIsExplained() throws {
    let start = try require(requests().first)
    let line = #"{"src":"n0","dest":"\#(start.source)","body":{"type":"init_ok"}}"#
    Array(line.utf8).withUnsafeBytes { run.receive($0, from: 0, at: Self.at(1)) }
    run.advance(to: Self.at(1) + TestOptions.initTimeout)
    guard case .failed(let failure) = run.phase else { return expectTrue(Bool(false), "\(run.phase)") }
    expectContains(failure.description, #"a message "init_ok" with no in_reply_to"#)
  }

  @Test func aReplyWithoutItsNewlineIsShownIfAnOperationWasNotAnswered() throws {
    try answer(require(requests().first), at: Self.at(1))
    run.noteUnfinishedLine(Array(#"{"body":{"in_reply_to":1}}"#.utf8), of: 0)
    expectEqual(run.remarks, [])
    run.advance(to: Self.at(1) + TestOptions.requestTimeout)
    expectContains(run.remarks.first, "does not end with a newline")
  }

  @Test func clientsThatWaitAllTheTimeAreMentioned() throws {
    try answer(require(requests().first), at: Self.at(1))
    run.advance(to: Self.at(40_000))
    expectContains(run.remarks.last, "all clients were waiting for replies")
  }
}

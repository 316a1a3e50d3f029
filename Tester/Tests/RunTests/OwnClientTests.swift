import EddyCheckers
import EddyHistory
import EddyNode
import EddyRun
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

/// What a workload of one's own can tell its clients, and what a run says of its nodes.
@Suite(.threaded) struct OwnClientTests {
  struct Jobs: Workload {
    static let name = "jobs"
    var client: any Client = Jobs.simple
    var final: (any FinalOperations)?

    static var simple: SingleRequestClient {
      SingleRequestClient {
        (Request($0.function), .init($0.function + "_ok"))
      } result: { _, _ in
        nil
      }
    }

    init(_ options: TestOptions) {}
    func makeClient(process: Int, node: String) -> any Client { client }
    func nextInvocation(for thread: ClientThread, _ random: inout SeededGenerator) -> Invocation? {
      Invocation(random.chance(0.5) ? "take" : "put")
    }
    var probedFunctions: [[String]] { [["take", "put"]] }
    func invocation(of function: String, _ random: inout SeededGenerator) -> Invocation {
      Invocation(function)
    }
    func makeFinalOperations(for thread: ClientThread) -> (any FinalOperations)? { final }
    var checker: any Checker { Lenient() }
  }

  private struct Lenient: Checker {
    func check(_ history: History) -> CheckResult { CheckResult(.valid) }
  }

  /// Acknowledges `put`, and does with the nth other request what a test says.
  private final class Queue: Handler {
    private let take: (Message, Node, Int) throws(RPCError) -> Void
    private var count = 0

    init(_ take: @escaping (Message, Node, Int) throws(RPCError) -> Void) { self.take = take }

    func receive(_ request: Message, on node: Node) throws(RPCError) {
      guard request.type != "put" else { return node.reply(to: request, type: "put_ok") }
      count += 1
      try take(request, node, count)
    }
  }

  /// Asks again after each error.
  private struct Persistent: Client {
    let pause: Duration
    func invoke(_ invocation: Invocation) -> ClientStep { .send(Request(invocation.function)) }
    func receive(_ reply: Message) -> ClientStep { .complete(.ok(nil)) }
    func receive(error: RPCError) -> ClientStep? { .send(Request("take"), after: pause) }
    func isIdempotent(_ invocation: Invocation) -> Bool { false }
  }

  struct Repeated: FinalOperations {
    let pause: Duration
    var count = Int.max
    mutating func next(at now: Instant, _ random: inout SeededGenerator) -> (
      invocation: Invocation, due: Instant
    )? {
      count -= 1
      return count < 0 ? nil : (Invocation("put", isFinal: true), now + pause)
    }
    func observe(_ completion: Operation) {}
  }

  func run(
    _ change: (inout Jobs, inout TestOptions) -> Void = { _, _ in },
    take: @escaping (Message, Node, Int) throws(RPCError) -> Void = { request, node, _ in
      node.reply(to: request, type: "take_ok")
    }
  ) -> SimulationOutcome {
    var options = TestOptions(
      workload: "jobs", nodes: ["n0"], concurrency: 1, timeLimit: .seconds(20), rate: 2)
    var jobs = Jobs(options)
    change(&jobs, &options)
    return SimulationPlan(options).run(jobs) { _ in Queue(take) }
  }

  private func takes(_ outcome: SimulationOutcome) -> [Operation] {
    outcome.run.history.clientEntries.filter { $0.function == "take" && $0.kind != .invoke }
  }

  @Test func anErrorThatFollowsFromTheDataIsAnAnswer() {
    let live = { (_: inout Jobs, options: inout TestOptions) in options.livenessBound = .seconds(5) }
    let empty = run(live) { _, _, _ throws(RPCError) in throw .keyDoesNotExist("no job waits") }
    expectEqual(empty.results.validity, .valid)
    let broken = run(live) { _, _, _ throws(RPCError) in throw .temporarilyUnavailable() }
    expectEqual(broken.symptom, .anomalies(["never-ok", "unresponsive"]))
  }

  @Test func aClientSaysWhatAnErrorMeans() {
    let outcome = run { jobs, _ in
      jobs.client = Jobs.simple.onError { $1.code == 1000 ? .ok(.null) : nil }
    } take: {
      _, _, count throws(RPCError) in
      throw RPCError(code: count == 3 ? 1001 : 1000, text: "")
    }
    expectEqual(takes(outcome).prefix(4).map(\.kind), [.ok, .ok, .info, .ok])
  }

  @Test func aClientWaitsBetweenTwoRequestsForLongerThanItsTimeout() throws {
    var times: [Instant] = []
    let outcome = run { jobs, _ in
      jobs.client = Persistent(pause: .seconds(6))
    } take: { request, node, count in
      times.append(node.now)
      // The first is refused, the second forgotten.
      if count == 1 { node.reply(to: request, error: .abort()) }
      if count > 2 { node.reply(to: request, type: "take_ok") }
    }
    expectEqual(zip(times, times.dropFirst()).prefix(2).map { $1 - $0 }, [.seconds(6), .seconds(11)])
    try expectEqual(require(takes(outcome).first).kind, .ok)
  }

  @Test func aSecondReplyIsMentioned() {
    let outcome = run { _, _ in
    } take: { request, node, count in
      node.reply(to: request, type: "take_ok")
      if count <= 2 { node.after(.seconds(count - 1)) { $0.reply(to: request, type: "take_ok") } }
    }
    expectEqual(outcome.results.validity, .valid)
    expectEqual(outcome.run.remarks.count, 1)
    let line: String = outcome.run.remarks.first ?? ""
    #expect(line.contains(/n0 replied more than once to a request from c1.* 2 such replies arrived/))
  }

  @Test func aForgottenRequestIsMentionedAndALateReplyIsNot() {
    let forgotten = run(take: { request, node, count in
      if count != 2 { node.reply(to: request, type: "take_ok") }
    })
    expectPrefix(
      forgotten.run.remarks.first,
      "1 request arrived but got no reply, although no fault had been injected. The first was the `take` request on n0"
    )
    let late = run(take: { request, node, count in
      node.after(.seconds(count == 2 ? 6 : 0)) { $0.reply(to: request, type: "take_ok") }
    })
    expectEqual(late.run.progress.indeterminate, 1)
    expectEqual(late.run.remarks, [])
  }

  @Test func anOperationWithoutEndIsGivenUp() {
    let outcome = run { jobs, _ in
      jobs.client = Persistent(pause: .seconds(1))
    } take: { request, node, count in
      if count < 3 {
        node.reply(to: request, type: "take_ok")
      } else {
        node.reply(to: request, error: .abort())
      }
    }
    expectContains(outcome.results.text, "waiting for outstanding operations")
    expectEqual(outcome.results.validity, .unknown)
  }

  @Test(arguments: [(Duration.seconds(3_600), 5), (.milliseconds(10), 5_000)])
  func finalOperationsThatAreFewOrQuickComeToTheirEnd(pause: Duration, count: Int) {
    expectEqual(run { jobs, _ in jobs.final = Repeated(pause: pause, count: count) }.results.validity, .valid)
  }
}

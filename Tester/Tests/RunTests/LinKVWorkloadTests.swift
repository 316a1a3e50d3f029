import EddyHistory
import EddyNetwork
import EddyNode
import EddyRun
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

/// What the clients of lin-kv ask, and which of them, after Jepsen's `linearizable-register`.
@Suite(.threaded) struct LinKVWorkloadTests {
  /// Answers every request, or all but each n-th.
  private final class Answering: Handler {
    private let period: Int
    private var count = 0

    init(silentEach period: Int) { self.period = period }

    func receive(_ message: Message, on node: Node) throws(RPCError) {
      count += 1
      if count % period == 0 { return }
      node.reply(to: message, type: message.type + "_ok") {
        if message.type == "read" { $0.field("value", 1) }
      }
    }
  }

  func history(
    nodes: Int, concurrency: Int, keyCount: Int? = nil, silentEach period: Int = .max, seconds: Int = 60,
    rate: Double = 100, hasUniqueValues: Bool = false
  ) -> History {
    var options = TestOptions(
      workload: "lin-kv", nodes: TestOptions.nodeNames(nodes), concurrency: concurrency,
      timeLimit: .seconds(seconds), rate: rate, seed: 3)
    options.keyCount = keyCount
    options.hasUniqueValues = hasUniqueValues
    let run = TestRun(options, workload: LinKVWorkload(options))
    SimulatedRun(run) { _ in Answering(silentEach: period) }.runToEnd()
    return run.history
  }

  func invocations(_ history: History) -> [Operation] {
    history.clientEntries.filter { $0.kind == .invoke }
  }

  func key(_ operation: Operation) -> Int {
    guard case .integer(let key)? = operation.value?.decoded()[0] else { return -1 }
    return Int(key)
  }

  /// A compare-and-set begins with a value that somebody has seen, so that some succeed.
  @Test func eachValueIsWrittenOnceIfThatIsAskedFor() {
    let history = history(nodes: 2, concurrency: 4, seconds: 10, hasUniqueValues: true)
    var (written, known) = ([Int](), [Int: Set<Int>]())
    for operation in history.clientEntries {
      guard case .array(let pair)? = operation.value?.decoded(), case .integer(let key) = pair[0] else {
        continue
      }
      switch (operation.function, operation.kind, pair[1]) {
      case ("write", .invoke, .integer(let value)): written.append(value)
      case ("cas", .invoke, .array(let values)):
        guard case .integer(let from) = values[0], case .integer(let to) = values[1] else { continue }
        written.append(to)
        expectContains(known[key] ?? [], from)
      case ("cas", .ok, .array(let values)):
        if case .integer(let value) = values[1] { known[key, default: []].insert(value) }
      case (_, .ok, .integer(let value)): known[key, default: []].insert(value)
      default: break
      }
    }
    expectGreater(written.count, 300)
    expectEqual(Set(written).count, written.count)
  }

  // MARK: Requests and replies

  private func converse(_ function: String, _ value: String, reply: String) throws -> (String, Outcome?) {
    let options = TestOptions(workload: "lin-kv", nodes: ["n0"])
    var client = LinKVWorkload(options).makeClient(process: 0, node: "n0")
    guard case .send(let request) = client.invoke(Invocation(function, value.json)) else { return ("", nil) }
    var writer = JSONWriter()
    writer.object {
      $0.field("type", request.type)
      request.fields(&$0)
    }
    let message = try Message(parsing: #"{"src":"n0","dest":"c0","body":\#(reply)}"#)
    guard case .complete(let outcome) = client.receive(message) else { return ("", nil) }
    return (String(decoding: writer.bytes, as: UTF8.self), outcome)
  }

  @Test(arguments: [
    ("read", "[7,null]", #"{"type":"read","key":7}"#, #"{"type":"read_ok","value":3}"#, "[7,3]"),
    ("read", "[7,null]", #"{"type":"read","key":7}"#, #"{"type":"read_ok","value":null}"#, "[7,null]"),
    ("write", "[7,3]", #"{"type":"write","key":7,"value":3}"#, #"{"type":"write_ok"}"#, "[7,3]"),
    ("cas", "[7,[3,4]]", #"{"type":"cas","key":7,"from":3,"to":4}"#, #"{"type":"cas_ok"}"#, "[7,[3,4]]"),
  ])
  func requestsAndRepliesHaveMaelstromsFields(
    function: String, value: String, request: String, reply: String, result: String
  ) throws {
    let (body, outcome) = try converse(function, value, reply: reply)
    expectEqual(body, request)
    guard case .ok(let completed)? = outcome else {
      Issue.record("\(String(describing: outcome))")
      return
    }
    expectEqual(completed, result.json)
  }

  @Test(arguments: [
    ("read", #"{"type":"read_ok"}"#), ("read", #"{"type":"read_ok","value":1,"version":2}"#),
    ("write", #"{"type":"cas_ok"}"#), ("cas", #"{"type":"cas_ok","value":1}"#),
  ])
  func aReplyOfAnotherShapeIsNoAnswer(function: String, reply: String) throws {
    guard case .info(let error)? = try converse(function, "[7,[3,4]]", reply: reply).1 else {
      Issue.record("\(reply) was accepted")
      return
    }
    expectEqual(error.name, "malformed-reply")
  }

  // MARK: Time-out

  @Test(arguments: [(0.0, 1000), (50, 1000), (100, 1000), (250, 2500)])
  func theTimeOutIsTenLatenciesAndASecondAtLeast(latency: Double, milliseconds: Int) {
    let options = TestOptions(workload: "lin-kv", nodes: ["n0"], latency: Latency(mean: latency))
    expectEqual(LinKVWorkload(options).requestTimeout, .milliseconds(milliseconds))
  }

  @Test func anOperationWithoutAnAnswerTakesASecond() {
    let history = history(nodes: 1, concurrency: 2, silentEach: 1, seconds: 3)
    let ends = history.clientEntries.filter { $0.kind != .invoke }
    expectTrue(!ends.isEmpty)
    for end in ends {
      let start = history.invocation(of: end)?.time ?? .zero
      expectEqual(end.time - start, .seconds(1))
      expectEqual(end.kind, end.function == "read" ? .fail : .info)
      expectEqual(end.error?.name, "net-timeout")
    }
  }

  // MARK: Generator

  @Test(arguments: [30]) func theFirstThreadsReadAndTheSecondGroupHasNoReader(seconds: Int) {
    let invocations = invocations(history(nodes: 3, concurrency: 12, seconds: seconds))
    for operation in invocations {
      guard case .client(let process) = operation.process else { continue }
      expectEqual(operation.function == "read", process < 3)
      expectEqual(key(operation), process / 6)
    }
    expectLess(abs(Double(invocations.count { key($0) == 0 }) / Double(invocations.count) - 0.5), 0.03)
  }

  @Test(arguments: [30]) func valuesAreFromZeroToFourEachAsOften(seconds: Int) {
    let values = invocations(history(nodes: 3, concurrency: 12, seconds: seconds)).flatMap {
      operation -> [JSONValue] in
      guard operation.function != "read", let value = operation.value?.decoded()[1] else { return [] }
      if case .array(let pair) = value { return pair }
      return [value]
    }
    for value in 0..<5 {
      let count = values.count { $0 == JSONValue(value) }
      expectLess(abs(Double(count) / Double(values.count) - 0.2), 0.02)
    }
  }

  /// Unanswered operations leave crashed processes behind.
  @Test(arguments: [(3, 12, 20, 30)])
  func aKeyHasALimitedNumberOfProcesses(nodes: Int, concurrency: Int, limit: Int, seconds: Int) {
    let history = history(nodes: nodes, concurrency: concurrency, silentEach: 20, seconds: seconds)
    var processes: [Int: Set<Operation.Process>] = [:]
    for operation in invocations(history) { processes[key(operation), default: []].insert(operation.process) }
    expectGreater(processes.count, 2)
    // Any order: each key is judged alone.
    for (_, all) in processes { expectAtMost(all.count, limit) }
    expectGreater(processes.values.map(\.count).max() ?? 0, limit / 2)
  }

  @Test(arguments: [1]) func anyNumberOfClientsIsEnough(concurrency: Int) {
    let invocations = invocations(history(nodes: 3, concurrency: concurrency, seconds: 20))
    expectEqual(Set(invocations.map(\.function)), ["read", "write", "cas"])
    expectEqual(Set(invocations.map(\.process)).count, concurrency)
    expectEqual(Set(invocations.map(key)).count, max(1, concurrency / 6))
  }
}

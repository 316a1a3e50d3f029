import Eddy
import EddyNetwork
import EddyRecords
import EddySimulation
import TestSupport
import Testing

/// Lets n0 do as a test says, and the others answer `name`, refuse `refuse` and ignore `silent`.
private final class Caller: Handler {
  private let act: (Message, Node) throws(RPCError) -> Void

  init(_ act: @escaping (Message, Node) throws(RPCError) -> Void) { self.act = act }

  func receive(_ request: Message, on node: Node) throws(RPCError) {
    guard node.id != "n0" else { return try act(request, node) }
    switch request.type {
    case "name":
      let of = try? request.raw("of")
      node.reply(to: request, type: "name_ok") {
        $0.field("name", node.id)
        if let of { $0.field("of", of) }
      }
    case "refuse": throw .preconditionFailed("not now")
    default: break
    }
  }
}

private func makeCluster(_ act: @escaping (Message, Node) throws(RPCError) -> Void) -> Simulation {
  Simulation(nodes: 4, seed: 1, latency: Latency(mean: 10)) { Caller(act) }
}

/// A cluster whose n0 answers each request with the text that a task of it returns.
private func makeCluster(awaiting act: @escaping (Node) async throws -> String) -> Simulation {
  makeCluster { request, node in
    node.task { node in
      let text = (try? await act(node)) ?? "thrown"
      node.reply(to: request, type: "go_ok") { $0.field("text", text) }
    }
  }
}

/// Calls read the same with a closure and with `await`.
@Suite(.threaded) struct CallTests {
  @Test func aCallThatWaitsHasTheLabelsOfOneWithAClosure() throws {
    let cluster = makeCluster(awaiting: { node in
      let replies =
        [
          try await node.call("n1", type: "name"),
          try await node.call("n2", type: "name") { $0.field("of", 1) },
          try await node.call("n3", type: "name", ["of": 2]),
        ] + (try await node.call(["n1"], type: "name", enough: 1))
      // Within a task the closure is still taken for what runs afterwards.
      node.call("n1", type: "name") { _, _ in }
      return try replies.map { try $0.string("name") + "\(try $0.optionalInteger("of") ?? 0)" }.joined(
        separator: " ")
    })
    try expectEqual(cluster.request("n0", "go")["text"], "n10 n21 n32 n10")
  }

  /// With a closure as a default argument this crashes the compiler.
  @Test func aTimeoutIsCaughtByItsCode() throws {
    func catching(_ node: Node) async throws -> String {
      do { _ = try await node.call("n1", type: "silent") } catch  where error.isTimeout {}
      do { _ = try await node.call("n1", type: "silent") } catch  where error.code == RPCError.Code.timeout {}
      do { _ = try await node.call(node.peers, type: "silent", enough: 1) } catch  where error.isTimeout {}
      return node.now.description
    }
    let cluster = makeCluster(awaiting: catching)
    try expectEqual(cluster.request("n0", "go")["text"], .string("\(Instant.zero + .seconds(3))"))
  }

  @Test(arguments: [("name", 2, "2"), ("name", 0, "0"), ("refuse", 1, "22"), ("silent", 3, "0")])
  func aClosureRunsOnceForSeveralNodes(type: String, enough: Int, outcome: String) {
    var outcomes: [String] = []
    let cluster = makeCluster { _, node in
      node.call(node.peers, type: type, enough: enough) { result, _ in
        switch result {
        case .success(let replies): outcomes.append("\(replies.count)")
        case .failure(let error): outcomes.append("\(error.code)")
        }
      }
    }
    cluster.post("n0", "go")
    cluster.advance(by: .seconds(3))
    expectEqual(outcomes, [outcome])
  }

  @Test func aRequestIsForwardedAndItsAnswerPassedBack() throws {
    let cluster = makeCluster { request, node in node.forward(request, to: "n2") }
    let reply = try cluster.request("n0", "name", ["of": ["type": 1, "msg_id": [2.5, nil]]])
    expectEqual(reply["type"], "name_ok")
    expectEqual(reply["name"], "n2")
    expectEqual(reply["of"], ["type": 1, "msg_id": [2.5, nil]])
    #expect(throws: RPCError.preconditionFailed("not now")) { try cluster.request("n0", "refuse") }
    let start = cluster.now
    expectEqual(#expect(throws: RPCError.self) { try cluster.request("n0", "silent") }?.isTimeout, true)
    expectEqual(cluster.now - start, .seconds(1))
  }

  @Test func aMessageThatAsksForNoReplyIsForwardedAsOne() {
    let node = Node(Caller { request, node in node.forward(request, to: "n1") }, seed: 1)
    node.receive(
      #"{"src":"c0","dest":"n0","body":{"type":"init","node_id":"n0","node_ids":["n0","n1"]}}"#, at: .zero)
    node.receive(#"{"src":"c0","dest":"n0","body":{"type":"note","a":[1]}}"#, at: .zero)
    var output = ""
    node.drainOutput { output = String(decoding: $0, as: UTF8.self) }
    expectEqual(output, #"{"src":"n0","dest":"n1","body":{"type":"note","a":[1]}}"# + "\n")
    expectEqual(node.nextDeadline, nil)
  }

  @Test func fieldsOfTheLogHaveAnyType() {
    let cluster = makeCluster { _, node in
      let (leader, vote): (String?, Int?) = ("n2", nil)
      node.log(.info, "elected", ["term": 3, "leader": leader, "vote": vote, "all": true, "by": [1, 2]])
    }
    cluster.post("n0", "go")
    expectSuffix(cluster.log.last?.text, #"elected term=3 leader=n2 vote=nil all=true by="[1, 2]""#)
  }

  @Test func theSleepOfATaskTakesVirtualTime() throws {
    let cluster = makeCluster(awaiting: { node in
      let start = node.now
      try await Task.sleep(for: .seconds(3_600))
      try await Task.sleep(nanoseconds: 1_000_000_000)
      let cancelled = await withTaskGroup { group in
        group.addTask {
          do { try await Task.sleep(for: .seconds(600)) } catch { return error is CancellationError }
          return false
        }
        group.cancelAll()
        return await group.next()
      }
      return "\(node.now - start == .seconds(3_601)) \(cancelled == true)"
    })
    try expectEqual(cluster.request("n0", "go", timeout: .seconds(4_000))["text"], "true true")
  }

  @Test func theSleepOfAnyOtherTaskTakesRealTime() async throws {
    let start = ContinuousClock.now
    try await Task.sleep(for: .milliseconds(20))
    expectAtLeast(ContinuousClock.now - start, .milliseconds(20))
  }
}

/// What a unit test says about a node that does not answer as it should.
@Suite(.threaded) struct FailingRequestTests {
  private func complaint(_ cluster: Simulation, _ type: String = "go", to node: String = "n0") -> String {
    #expect(throws: RPCError.self) { try cluster.request(node, type) }.map { "\($0)" } ?? ""
  }

  @Test func aTimeoutNamesTheNodeTheRequestAndTheLine() {
    let cluster = makeCluster { _, _ in }
    let line = #line + 1
    let error = #expect(throws: RPCError.timeout()) { try cluster.request("n0", "take") }
    expectEqual(
      error?.description,
      "0 timeout: the operation timed out. n0 did not answer the `take` sent at 0.000 s within 5 s, although it arrived. "
        + "It sent nothing in the meantime.\nThe request was made at \(#fileID):\(line).")
  }

  @Test func aTimeoutSaysWhatBecameOfTheNodeAndItsCalls() {
    let cluster = makeCluster { request, node in
      node.call("n1", type: request.type, timeout: .seconds(60)) { _, _ in }
    }
    expectContains(
      complaint(cluster, "silent"), "The node's `silent` request to n1 at 0.000 s arrived but got no reply.")
    expectContains(complaint(cluster, "name"), "It sent 1 other message in the meantime.")
    cluster.drop(from: 1, to: 0)
    expectContains(complaint(cluster, "name"), "arrived, but the reply was lost (partition).")
    cluster.partition([[0]])
    expectContains(complaint(cluster, "name"), "`name` request to n1 at 15.000 s was lost (partition).")
    expectContains(
      complaint(cluster, "refuse", to: "n2"), "not now. n2 answered `refuse` with this error at 20.000 s.")
    cluster.pause(0)
    expectContains(complaint(cluster), "it is paused.")
    cluster.kill(0)
    expectContains(complaint(cluster), "it is down.")
  }

  @Test func anAnswerThatIsNoReplyIsNamed() {
    let cluster = makeCluster { request, node in node.send(to: request.source, type: "go_ok") }
    expectContains(complaint(cluster), "It sent the client `go_ok` without an in_reply_to")
  }

  @Test func aTaskThatWaitsForTheMachinesClockIsNamed() {
    let cluster = makeCluster(awaiting: { _ in
      try await ContinuousClock().sleep(for: .seconds(600))
      return ""
    })
    expectContains(complaint(cluster), "n0 has 1 task waiting for something other than the node.")
  }

  @Test func aTaskThatLeavesTheNodeAloneRunsAndIsNamed() async {
    let (stream, continuation) = AsyncStream<Int>.makeStream()
    let cluster = makeCluster { _, _ in
      Task {
        await Task.yield()
        continuation.yield(7)
      }
    }
    expectContains(complaint(cluster), "n0 has started a task on another thread")
    #expect(await stream.first { _ in true } == 7)
  }

  @Test func theFirstOfTwoRepliesCountsAndTheSecondIsMentioned() throws {
    let cluster = makeCluster { request, node in
      for count in 1...2 { node.reply(to: request, type: "go_ok") { $0.field("count", count) } }
    }
    try expectEqual(cluster.request("n0", "go")["count"], 1)
    expectEqual(
      cluster.remarks,
      [
        "n0 replied more than once to a request from c0. The extra reply was `go_ok` at 0.000 s. "
          + "Only the first reply counts."
      ])
  }
}

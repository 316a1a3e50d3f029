import EddyNetwork
import EddyNode
import EddySimulation
import EddyTiming
import TestSupport
import Testing

/// How services take part in the network.
@Suite(.threaded) struct ServiceNetworkTests {
  /// Passes requests on to `lin-kv`.
  private final class Proxy: Handler {
    func receive(_ message: Message, on node: Node) throws(RPCError) {
      let (type, value): (StaticString, RawJSON?) =
        message.type == "write" ? ("write", try message.raw("value")) : ("read", nil)
      node.call("lin-kv", type: type) { body in
        body.field("key", "x")
        if let value { body.field("value", value) }
      } then: { result, node in
        switch result {
        case .success(let reply): node.reply(to: message, type: "done") { $0.field("reply", reply.rawBody) }
        case .failure(let error): node.reply(to: message, error: error)
        }
      }
    }
  }

  private func cluster() -> Simulation {
    Simulation(nodes: 2, seed: 1, latency: Latency(mean: 100)) { Proxy() }
  }

  /// What a service knows of its answer is in the journal, also if that is streamed.
  @Test(arguments: [false, true]) func anAnswerFromAnOlderStateIsRecorded(isStreamed: Bool) {
    var network = Network(nodes: 2, latency: Latency(mean: 1), random: SeededGenerator(seed: 1))
    network.journal = Journal(isStreamed: isStreamed)
    var services = ServiceNetwork(network, nodes: ["n0", "n1"], seed: 1)
    func ask(_ node: Int, _ type: String, _ number: Int) {
      let body = #"{"type":"\#(type)","msg_id":\#(number),"key":"x","value":\#(number)}"#
      let now = Instant.zero + .milliseconds(10 * number)
      services.network.send(
        Array(#"{"src":"n\#(node)","dest":"seq-kv","body":\#(body)}"#.utf8), from: .node(node),
        to: .service("seq-kv"),
        at: now)
      while services.nextDelivery(at: now + .milliseconds(5)) != nil {}
    }
    for number in 0..<40 { ask(number % 2, number % 2 == 0 ? "write" : "read", number) }
    let answers = services.network.journal.records(since: .zero).filter { $0.source == "seq-kv" }
    let old = answers.filter(\.isFromOldState)
    expectEqual(answers.count, 40)
    expectTrue(!old.isEmpty)
    expectEach(old) { $0.destination == "n1" }
  }

  @Test func requestsAndRepliesTakeTheLatencyBetweenNodes() throws {
    let cluster = cluster()
    try cluster.request("n0", "write", ["value": 7])
    expectEqual(cluster.now, .zero + .milliseconds(200))
    let reply = try cluster.request("n1", "read")
    expectEqual(reply["reply"]?["value"], 7)
    expectEqual(cluster.now, .zero + .milliseconds(400))
  }

  @Test func noPartitionCutsAServiceOff() throws {
    let cluster = cluster()
    cluster.partition([[0], [1]])
    try cluster.request("n0", "write", ["value": 7])
    try expectEqual(cluster.request("n1", "read")["reply"]?["value"], 7)
  }

  @Test func errorsAreAnsweredLikeAnyOther() {
    let cluster = cluster()
    #expect(throws: RPCError.keyDoesNotExist("key does not exist")) { try cluster.request("n0", "read") }
  }

  @Test func trafficWithServicesCountsAsTrafficBetweenServers() {
    let cluster = cluster()
    _ = try? cluster.request("n0", "write", ["value": 7])
    expectEqual(cluster.messages(ofType: "write").map(\.destination), ["lin-kv"])
    expectEqual(cluster.messages(ofType: "write_ok").map(\.source), ["lin-kv"])
  }
}

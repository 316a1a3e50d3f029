import EddyNode
import EddySimulation
import TestSupport
import Testing

@testable import EddyWorkloads

@Suite(.threaded) struct ClientSessionTests {
  @Test func `clients are told apart by their bytes and types`() throws {
    let cluster = try Subject.raft[1].cluster()
    let clients: [JSONValue] = ["\u{E9}", "e\u{301}", 7, "7"]
    for node in ["n0", "n1"] {
      for client in clients {
        try cluster.request(node, "txn", ["txn": [["append", 1, 5]], "client": client, "seq": 1])
      }
    }
    for (client, sequence) in [([1], 1), ("a", "1")] as [(JSONValue, JSONValue)] {
      let id = cluster.post("n0", "txn", ["txn": [["append", 1, 6]], "client": client, "seq": sequence])
      cluster.advance(by: .seconds(1))
      expectEqual(cluster.reply(to: id)?.body["code"], 12)
    }
    try expectEqual(
      cluster.request("n2", "txn", ["txn": [["r", 1, .null]]])["txn"], [["r", 1, [5, 5, 5, 5]]])
  }

  @Test(.slowInDebugBuilds) func `the oldest sessions expire, in the same order after a snapshot`() throws {
    func write(_ clients: Range<Int>, to state: inout ReplicatedState<KeyValueMachine>) throws {
      for client in clients {
        _ = try state.execute(
          Array(#"["once","\#(client)",1,["write",1,1],true]"#.utf8), from: 0, wantsReply: false)
      }
    }
    var state = try ReplicatedState<KeyValueMachine>(
      snapshot: Array(#"{"clients":{"old":1},"rest":[]}"#.utf8))
    try write(0..<40_000, to: &state)
    var restored = try ReplicatedState<KeyValueMachine>(snapshot: state.snapshot)
    try write(40_000..<40_961, to: &state)
    try write(40_000..<40_961, to: &restored)
    let isSame = state.snapshot == restored.snapshot
    expectTrue(isSame)
    expectPrefix(
      String(decoding: state.snapshot, as: UTF8.self),
      #"{"clients":{"old":1},"rest":[1,1],"expiring":{"\#(40_961 - 32_768)":1,"#)
  }

  @Test(arguments: ["lin-kv", "lin-kv --window 200"] as [Subject], ["n0", "n1"])
  func `a burst shares its messages`(subject: Subject, node: String) throws {
    let cluster = try subject.cluster()
    var last = 0
    let traffic = cluster.traffic {
      for value in 0..<300 { last = cluster.post(node, "write", ["key": 1, "value": JSONValue(value)]) }
      cluster.advance(until: { cluster.reply(to: last) != nil })
    }
    expectEqual(cluster.reply(to: last)?.type, "write_ok")
    expectLess(traffic.count, 30)
  }
}

import EddyNetwork
import EddyNode
import EddySimulatedRuns
import EddyTiming
import EddyWorkloads
import TesterSupport
import Testing

@testable import WorkloadsTests

/// Kafka with records, backlogs and logs that do not fit into a line.
@Suite(.threaded) struct KafkaLongLineTests {
  private static let line = 4096

  private let cluster = Simulation(nodes: 3, seed: 1, latency: Latency(mean: 5), maximumLineLength: line) {
    Kafka()
  }

  /// All messages of a key, from polls until one is empty. Each reply must fit into a line.
  private func messages(of key: String, at node: String) throws -> [JSONValue] {
    var messages: [JSONValue] = []
    while true {
      var offsets = JSONObject()
      offsets[key] = JSONValue(messages.count)
      let reply = try cluster.request(node, "poll", ["offsets": .object(offsets)])
      expectLess(JSONValue.object(reply).description.utf8.count, Self.line - 50)
      guard let records = reply["msgs"]?[key]?.listed else { return messages }
      expectEqual(records.map { $0.listed[0] }, records.indices.map { JSONValue(messages.count + $0) })
      messages += records.map { $0.listed[1] }
    }
  }

  @Test(arguments: [100, 3000]) func aNodeStartsOnSegmentsThatAreLongerThanALineTogether(length: Int) throws {
    let values = (0..<140).map { longValue($0, length: length) }
    for value in values { try cluster.request("n0", "send", ["key": "a", "msg": value]) }
    cluster.restart(2)
    try expectEqual(messages(of: "a", at: "n2").elementsEqual(values), true)
    expectEqual(cluster.droppedLines, 0)
  }

  @Test(arguments: [false, true]) func moreRecordsThanALineHoldsAreStoredInOrder(isOwnerCutOff: Bool) throws {
    cluster.advance(by: .seconds(1))
    if isOwnerCutOff { cluster.partition([[0]]) }
    let values = (0..<400).map { $0 % 40 == 0 ? longValue($0, length: 3500) : JSONValue($0) }
    let requests = cluster.nodes.flatMap { node in
      values.map { cluster.post(node, "send", ["key": .string(node), "msg": $0]) }
    }
    cluster.advance(by: .seconds(10))
    expectEqual(requests.count { cluster.reply(to: $0)?.type == "send_ok" }, requests.count)
    cluster.restart(1)
    for key in cluster.nodes { try expectEqual(messages(of: key, at: "n1").elementsEqual(values), true) }
    expectEqual(cluster.droppedLines, 0)
    let backlog = 3 * values.reduce(0) { $0 + $1.description.utf8.count + 10 }
    expectLess(cluster.bytes(to: "lin-kv"), 3 * backlog)
  }

  @Test(arguments: ["n0", "n1"]) func moreOffsetsThanALineHoldsAreStored(node: String) throws {
    let keys = (0..<40).map { "\($0)" + String(repeating: "\"\n", count: 100) }
    for key in keys { try cluster.request(node, "send", ["key": .string(key), "msg": 1]) }
    for key in keys {
      cluster.post(node, "commit_offsets", ["offsets": .object(JSONObject([(key, JSONValue.integer(0))]))])
    }
    cluster.advance(by: .seconds(5))
    cluster.restart(2)
    for key in keys {
      try expectEqual(
        cluster.request("n2", "list_committed_offsets", ["keys": [.string(key)]])["offsets"]?[key], 0)
    }
    expectEqual(cluster.droppedLines, 0)
  }

  /// Two nodes write for themselves, so that lin-kv quotes the segment of one in its error to the other.
  @Test(arguments: [("x", 1), ("\"", 4), ("\u{1}", 7)], [false, true])
  func aRecordIsRefusedWithTheLimitOrStored(filler: (text: String, length: Int), isKey: Bool) throws {
    let limit = try cluster.limit(
      refusing: "send", ["key": "a", "msg": longValue(0, length: Self.line - 100)])
    expectGreater(limit, Self.line - 400)
    func record(_ count: Int) -> JSONObject {
      let text = JSONValue.string(String(repeating: filler.text, count: count))
      return isKey ? ["key": text, "msg": 10_000] : ["key": "a", "msg": text]
    }
    let longest = (limit - 9) / filler.length
    try expectEqual(cluster.limit(refusing: "send", record(longest + 1)), limit)
    cluster.partition([[0], [1], [2]])
    let requests = cluster.nodes.map { cluster.post($0, "send", record(longest)) }
    cluster.advance(by: .seconds(3))
    expectEqual(Set(requests.map { try? cluster.reply(to: $0)?.integer("offset") }), [0, 1, 2])
    expectEqual(cluster.droppedLines, 0)
  }

  /// Its reply is longer than a line, or takes longer than the timeout of a read.
  @Test func aChunkThatNeverArrivesIsReadSegmentBySegment() throws {
    let node = ScriptedNode(Kafka(), of: 1)
    for _ in 0..<10 {
      while let read = node.take("read") {
        let key = try read.string("key").split(separator: "/")
        guard key[1] == "segment", let slot = Int(key[2]) else { continue }
        guard slot < 70 else {
          node.answer(read, error: 20)
          continue
        }
        let batch: JSONValue = [0, 1, JSONValue(slot), ["a", JSONValue(slot)]]
        node.answer(read, "read_ok", ["value": ["slot": JSONValue(slot), "writer": 0, "batches": [batch]]])
      }
      node.advance(by: .seconds(1))
    }
    node.receive("poll", ["offsets": ["a": 69]])
    try expectEqual(node.take("poll_ok")?.value("msgs"), ["a": [[69, 69]]])
  }

  @Test func aSegmentThatTakesLongerThanTheTimeoutCounts() throws {
    let node = ScriptedNode(Kafka(), of: 1)
    let first = try require(node.take("read"))
    node.advance(by: .milliseconds(2500))
    while node.take("read") != nil {}
    let batch: JSONValue = [0, 1, 0, ["a", longValue(0, length: 100_000)]]
    node.answer(first, "read_ok", ["value": ["slot": 0, "writer": 0, "batches": [batch]]])
    node.advance(by: .milliseconds(2500))
    var keys: [String] = []
    while let read = node.take("read") { keys.append(try read.string("key")) }
    expectEqual(keys, ["kafka/segment/1", "kafka/segment/2"], "each is read once")
  }
}

import EddyNode
import EddyTiming
import EddyWorkloads
import TestSupport
import Testing

/// What nodes offer of their state, for people who look at a run.
@Suite(.threaded) struct StateTests {
  @Test func echoOffersNothing() { expectEqual(ScriptedNode(Echo()).state, "{}") }

  @Test func uniqueIDsOffersTheNextID() throws {
    let node = ScriptedNode(UniqueIDs(countBits: 1))
    for number in 0..<2 {
      let state = try JSONValue(parsing: node.state)
      node.receive("generate")
      expectNotEqual(state["next"], .null)
      expectEqual(state["next"], try node.take("generate_ok")?.value("id"))
      expectEqual(state["count"], .integer(number))
    }
    // The next one has a prefix that is not drawn yet.
    try expectEqual(JSONValue(parsing: node.state)["next"], .null)
  }

  @Test func broadcastOffersItsValuesInOrder() {
    let node = ScriptedNode(Broadcast(), place: 1)
    for value in [10, 9, "b", 100, -1, "a", 9, [2], 2.5] as [JSONValue] {
      node.receive("broadcast", ["message": value])
      _ = node.state
    }
    expectEqual(node.state, #"{"values":[-1,2.5,9,10,100,"a","b",[2]],"role":"child","parent":"n0"}"#)
    expectEqual(ScriptedNode(Broadcast()).state, #"{"values":[],"role":"root","parent":null}"#)
  }

  @Test func gSetOffersItsElements() {
    let node = ScriptedNode(GSet(), of: 1)
    for element in [3, 20, 1] as [JSONValue] { node.receive("add", ["element": element]) }
    expectEqual(node.state, #"{"elements":[1,3,20],"role":"root","parent":null}"#)
  }

  @Test func theCounterOffersWhatIsStoredAndWhatWaits() throws {
    let node = ScriptedNode(Counter(.init(growsOnly: false)))
    node.answer(try require(node.take("read")), error: 20)
    node.receive("add", ["delta": 5])
    node.receive("add", ["delta": -2])
    expectEqual(node.state, #"{"value":0,"parts":{},"pending":[5,-2],"role":"root","parent":null}"#)
    node.answer(try require(node.take("cas")), "cas_ok")
    node.advance(by: .milliseconds(600))
    while let write = node.take("cas") { node.answer(write, "cas_ok") }
    expectEqual(node.state, #"{"value":3,"parts":{"n0":3},"pending":[],"role":"root","parent":null}"#)
  }

  @Test func kafkaOffersLogsWithOffsetsAndCommittedOffsets() throws {
    let node = ScriptedNode(Kafka())
    node.answer(try require(node.take("read")), error: 20)
    for (key, message) in [("10", 7), ("9", 8), ("10", 9)] {
      node.receive("send", ["key": .string(key), "msg": .integer(message)])
    }
    try expectEqual(JSONValue(parsing: node.state)["pending"], [["10", 7], ["9", 8], ["10", 9]])
    node.advance(by: .milliseconds(200))
    while let write = node.take("cas") {
      node.answer(write, "cas_ok")
      node.advance(by: .milliseconds(200))
    }
    node.receive("commit_offsets", ["offsets": ["10": 1, "9": 0]])
    node.advance(by: .milliseconds(200))
    node.answer(try require(node.take("cas")), "cas_ok")
    let logs = #""logs":{"9":[[0,8]],"10":[[0,7],[1,9]]},"committed":{"9":0,"10":1}"#
    expectEqual(node.state, "{\(logs),\"pending\":[],\"owner\":\"n0\"}")
  }

  @Test func registersOfferTheirVersions() throws {
    let node = ScriptedNode(TxnRegister(), of: 1)
    node.receive("txn", ["txn": [["w", 10, 1], ["w", 9, [2]]]])
    node.receive("txn", ["txn": [["w", 10, 3], ["r", 9, nil]]])
    let registers = try JSONValue(parsing: node.state)["registers"]
    guard case .object(let members)? = registers else {
      Issue.record("\(node.state)")
      return
    }
    expectEqual(members.map(\.key), ["9", "10"])
    expectEqual(registers?["9"]?["value"], [2])
    expectEqual(registers?["10"]?["value"], 3)
    let stamps = ["9", "10"].compactMap { registers?[$0]?["stamp"]?[0] }
    guard case .integer(let first)? = stamps.first, case .integer(let last)? = stamps.last else {
      Issue.record("no stamps")
      return
    }
    expectLess(first, last)
  }

  @Test func consensusOffersItsRoleAndItsLog() {
    let node = ScriptedNode(LinKV(), of: 1)
    node.receive("write", ["key": 10, "value": "x"])
    node.receive("write", ["key": 9, "value": 1])
    node.advance(by: .seconds(1))
    expectPrefix(node.state, #"{"role":"leader","term":1,"leader":"n0","log_end":"#)
    expectSuffix(node.state, #","values":{"9":1,"10":"x"}}"#)
    let lists = ScriptedNode(TxnListAppend(), of: 1)
    lists.receive("txn", ["txn": [["append", 1, 2], ["append", 1, 3]]])
    lists.advance(by: .seconds(1))
    expectSuffix(lists.state, #","lists":{"1":[2,3]}}"#)
  }
}

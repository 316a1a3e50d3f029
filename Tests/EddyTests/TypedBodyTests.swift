import Eddy
import EddySimulation
import Foundation
import TestSupport
import Testing

@Suite(.threaded) struct TypedBodyTests {
  private struct Item: Codable, Equatable {
    var name: String
    var price: Double?
    var tags: Set<String> = []
    var counts: [String: [Int]] = [:]
    var byNumber: [Int: Bool] = [:]
    var small: UInt8 = 0
    var parts: [Item] = []
  }

  private static let item = Item(
    name: "a \"b\"", price: 2.5, tags: ["z", "y", "x"], counts: ["k2": [3], "k1": [1, 2], "k3": []],
    byNumber: [10: true, 9: false], small: 255, parts: [Item(name: "inner")])

  @Test func whatIsEncodedIsDecodedAgain() throws {
    let object = try JSONObject(encoding: Self.item)
    try expectEqual(object.decode(Item.self), Self.item)
    // Through text, and as Foundation has it.
    let text = JSONValue.object(object).description
    try expectEqual(JSONValue(parsing: text).decode(Item.self), Self.item)
    try expectEqual(JSONDecoder().decode(Item.self, from: Data(text.utf8)), Self.item)
    let foundations = try JSONValue(parsing: String(decoding: JSONEncoder().encode(Self.item), as: UTF8.self))
    try expectEqual(foundations.decode(Item.self), Self.item)
  }

  @Test func whatHasNoOrderIsSorted() throws {
    let object = try JSONObject(encoding: Self.item)
    expectEqual(object["tags"]?.description, #"["x","y","z"]"#)
    expectEqual(object["counts"]?.description, #"{"k1":[1,2],"k2":[3],"k3":[]}"#)
    expectEqual(object.keys, ["name", "price", "tags", "counts", "byNumber", "small", "parts"])
    struct Point: Codable, Hashable { var x: Int }
    let pairs = try JSONObject(encoding: ["pairs": [Point(x: 10): 1, Point(x: 2): 2]])
    expectEqual(pairs["pairs"]?.description, #"[{"x":10},1,{"x":2},2]"#)
    let numbers = try JSONObject(encoding: ["set": Set([10, 9, 100])])
    expectEqual(numbers["set"], [9, 10, 100])
  }

  @Test(arguments: [
    (#"{"price": 1}"#, "the field \"name\" is missing"),
    (#"{"name": 1}"#, "the field \"name\" is malformed: expected a string"),
    (
      #"{"name": "a", "tags": [], "counts": {"k": [1, "x"]}}"#,
      "the field \"counts.k.1\" is malformed: expected an integer"
    ),
    (
      #"{"name": "a", "tags": [], "counts": [], "byNumber": {}}"#,
      "the field \"counts\" is malformed: expected an object"
    ),
  ])
  func anErrorNamesTheField(text: String, reason: String) throws {
    let error = #expect(throws: RPCError.self) { try JSONValue(parsing: text).decode(Item.self) }
    expectEqual(error?.code, 12)
    expectPrefix(error?.text, reason)
  }

  @Test func aValueThatIsNoObjectIsNoBody() {
    #expect(throws: RPCError.self) { try JSONObject(encoding: [1, 2]) }
    #expect(throws: RPCError.self) { try JSONObject(encoding: ["big": UInt64.max]) }
  }

  /// Containers may be asked for before and after other values, and one within another.
  @Test func containersMayBeFilledInAnyOrder() throws {
    struct Odd: Encodable {
      func encode(to encoder: any Encoder) throws {
        var outer = encoder.container(keyedBy: PathName.self)
        var list = outer.nestedUnkeyedContainer(forKey: "list")
        try outer.encode(1, forKey: "one")
        var object = list.nestedContainer(keyedBy: PathName.self)
        try list.encode(2)
        try object.encodeNil(forKey: "nothing")
        try 3.encode(to: outer.superEncoder())
      }
    }
    try expectEqual(JSONObject(encoding: Odd()), ["list": [["nothing": nil], 2], "one": 1, "super": 3])
  }

  @Test func aFieldMayBeOfAnyKind() throws {
    struct Transaction: Codable { var txn: [[JSONValue]] }
    let body = try JSONValue(parsing: #"{"txn": [["r", 1, null], ["append", 2, 3.5]]}"#)
    let transaction = try body.decode(Transaction.self)
    expectEqual(transaction.txn, [["r", 1, nil], ["append", 2, 3.5]])
    try expectEqual(JSONValue.object(JSONObject(encoding: transaction)), body)
    let foundations = try JSONDecoder().decode(Transaction.self, from: Data(body.description.utf8))
    expectEqual(foundations.txn, transaction.txn)
    try expectEqual(
      JSONValue(parsing: String(decoding: JSONEncoder().encode(transaction), as: UTF8.self)), body)
  }

  @Test func nodesTalkInTypes() throws {
    struct Offsets: Codable { var offsets: [String: Int] }
    final class Log: AsyncHandler {
      func handle(_ request: Message, on node: Node) async throws {
        let offsets = try request.decode(Offsets.self)
        guard node.id == "n0" else { return try node.reply(to: request, type: "add_ok", offsets) }
        let reply = try await node.call("n1", type: "add", offsets).decode(Offsets.self)
        try node.reply(to: request, type: "add_ok", ["offsets": reply.offsets.mapValues { $0 + 1 }])
      }
    }
    let cluster = Simulation(nodes: 2, seed: 1) { Log() }
    let reply = try cluster.request("n0", "add", ["offsets": ["a": 1, "b": 2]])
    expectEqual(reply["offsets"], ["a": 2, "b": 3])
    #expect(throws: RPCError.self) { try cluster.request("n0", "add", ["offsets": ["a": "x"]]) }
  }
}

private struct PathName: CodingKey, ExpressibleByStringLiteral {
  var stringValue: String
  var intValue: Int? { nil }
  init(stringValue: String) { self.stringValue = stringValue }
  init(intValue: Int) { stringValue = "\(intValue)" }
  init(stringLiteral value: String) { stringValue = value }
}

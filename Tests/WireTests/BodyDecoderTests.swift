import EddyWire
import TestSupport
import Testing

/// A message is decoded straight from its line. The result must be that of decoding the tree of its body.
@Suite(.threaded) struct BodyDecoderTests {
  private struct Inner: Decodable, Equatable {
    var x: Int
  }

  private struct Body: Decodable, Equatable {
    var text: String
    var number: Int?
    var flag: Bool?
    var real: Double?
    var small: UInt8?
    var list: [Int]?
    var inner: Inner?
  }

  private func expectSameResults<Value: Decodable & Equatable>(_ type: Value.Type, _ fields: String) throws {
    let message = try Message(parsing: #"{"src":"c1","dest":"n1","body":{"type":"t","msg_id":1\#(fields)}}"#)
    let direct = Result { () throws(RPCError) in try message.decode(type) }
    let tree = Result { () throws(RPCError) in try message.body.decode(type) }
    expectEqual(direct, tree, "\(fields)")
  }

  private static let values = [
    "null", "true", "0", "-7", "300", "1.0", "1.5", "1e2", "9223372036854775808", #""a""#, #""\u00e9\n""#,
    #""7""#, "[]",
    "[1,2]", #"[1,"a"]"#, "{}", #"{"x":1}"#,
  ]

  @Test(arguments: ["text", "number", "flag", "real", "small", "list", "inner", "unknown"])
  func everyKindOfValueInEveryField(field: String) throws {
    let text = field == "text" ? "" : #","text":"a""#
    for value in Self.values { try expectSameResults(Body.self, #"\#(text),"\#(field)":\#(value)"#) }
  }

  @Test(arguments: [
    "", #","text":"a","text":"b""#, #","te\u0078t":"a""#, #", "text" : "a" , "number" : 1 "#,
    #","text":"a""# + (0..<40).map { #","f\#($0)":\#($0)"# }.joined(),
  ])
  func missingRepeatedEscapedAndManyFields(fields: String) throws {
    try expectSameResults(Body.self, fields)
    try expectSameResults([String: JSONValue].self, fields)
    try expectSameResults([Int].self, fields)
    try expectSameResults(JSONValue.self, fields)
  }
}

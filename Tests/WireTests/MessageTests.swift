import EddyWire
import TestSupport
import Testing

@Suite(.threaded) struct MessageTests {
  let line = #"{"src":"c1","dest":"n1","body":{"type":"echo","msg_id":7,"echo":"Please echo 35"}}"#

  private func message(body: String) throws -> Message {
    try Message(parsing: #"{"src":"c1","dest":"n1","body":\#(body)}"#)
  }

  @Test func envelopeAndHeaderAreRead() throws {
    let message = try Message(parsing: line + "\n")
    expectEqual(message.source, "c1")
    expectEqual(message.destination, "n1")
    expectEqual(message.type, "echo")
    expectEqual(message.id, 7)
    expectEqual(message.inReplyTo, nil)
    expectEqual(message.description, line + "\n")
    expectEqual(message.rawBody.description, #"{"type":"echo","msg_id":7,"echo":"Please echo 35"}"#)
    expectEqual(message.body, ["type": "echo", "msg_id": 7, "echo": "Please echo 35"])
  }

  @Test func unknownFieldsAndAnyOrderAndWhiteSpaceAreAccepted() throws {
    let text = """
       { "id" : 3 , "body" : { "x" : [ {} ] , "in_reply_to" : 9 , "type" : "t" } , "dest" : "b", "extra":{"src":1},
      \t"src" : "a" } \r
      """
    let message = try Message(parsing: text)
    expectEqual(message.source, "a")
    expectEqual(message.destination, "b")
    expectEqual(message.type, "t")
    expectEqual(message.id, nil)
    expectEqual(message.inReplyTo, 9)
  }

  @Test func keysAndNamesMayBeEscaped() throws {
    let message = try Message(
      parsing:
        #"{"\u0073rc":"\u0063\"1","d\u0065st":"n\n","bod\u0079":{"ty\u0070e":"ech\u006f","msg\u005fid":1,"\u00e9":2}}"#
    )
    expectEqual(message.source, "c\"1")
    expectEqual(message.destination, "n\n")
    expectEqual(message.type, "echo")
    expectEqual(message.id, 1)
    try expectEqual(message.integer("é"), 2)
    var writer = JSONWriter()
    writer.array {
      message.writeSource(into: &$0)
      message.writeDestination(into: &$0)
    }
    expectEqual(String(decoding: writer.bytes, as: UTF8.self), #"["\u0063\"1","n\n"]"#)
  }

  @Test func theLastOfEqualKeysCounts() throws {
    let message = try Message(
      parsing:
        #"{"src":"a","body":{"type":"x","msg_id":9,"old":1},"dest":"b","src":"c","body":{"type":"y","type":"z","v":1,"v":2}}"#
    )
    expectEqual(message.source, "c")
    expectEqual(message.type, "z")
    expectEqual(message.id, nil)
    #expect(!message.contains("old"))
    try expectEqual(message.integer("v"), 2)
  }

  @Test func headerIntegersCoverAll64BitsAndNullIsAbsence() throws {
    try expectEqual(message(body: #"{"type":"t","msg_id":9223372036854775807}"#).id, .max)
    try expectEqual(message(body: #"{"type":"t","in_reply_to":-9223372036854775808}"#).inReplyTo, .min)
    try expectEqual(message(body: #"{"type":"t","msg_id":null}"#).id, nil)
  }

  /// Some programs number their messages from a hash of 64 bits.
  @Test(arguments: [
    "9223372036854775808", "18446744073709551615", "-9223372036854775809",
    "340282366920938463463374607431768211463",
  ])
  func aNumberBeyond64BitsIsReferredToAsItWasWritten(number: String) throws {
    let request = try message(body: #"{"type":"t","msg_id":\#(number)}"#)
    let reply = try message(body: #"{"type":"t_ok","in_reply_to":\#(number)}"#)
    expectNotNil(request.id)
    expectEqual(request.id, reply.inReplyTo)
    var writer = JSONWriter()
    request.writeID(into: &writer)
    expectEqual(String(decoding: writer.bytes, as: UTF8.self), number)
  }

  @Test(arguments: ["msg_id", "in_reply_to"], ["1.0", "1e0", "1.5", "0.0", "1E2"])
  func aHeaderNumberWithAFractionOrAnExponentMakesNoMessage(field: String, number: String) {
    let error = #expect(throws: JSONError.self) { try message(body: #"{"type":"t","\#(field)":\#(number)}"#) }
    expectEqual(error?.reason, "expected an integer, without fraction and exponent")
  }

  @Test(arguments: [
    (#"[]"#, 0, "expected an object"),
    (#"null"#, 0, "expected an object"),
    (#""#, 0, "the input ends too soon"),
    (#"{}"#, 2, "the message has no \"src\""),
    (#"{"src":"a"}"#, 11, "the message has no \"dest\""),
    (#"{"src":"a","dest":"b"}"#, 22, "the message has no \"body\""),
    (#"{"src":1}"#, 7, "expected a string"),
    (#"{"dest":null}"#, 8, "expected a string"),
    (#"{"body":[]}"#, 8, "expected an object"),
    (#"{"body":{}}"#, 10, "the message's body has no \"type\""),
    (#"{"body":{"type":1}}"#, 16, "expected a string"),
    (#"{"body":{"msg_id":"1"}}"#, 18, "expected an integer"),
    (#"{"body":{"msg_id":1.5}}"#, 18, "expected an integer, without fraction and exponent"),
    (#"{"body":{"type":"t","x":tru}}"#, 27, "malformed true, false or null"),
    (#"{"other":[1,]}"#, 12, "not the start of a value"),
    (#"{"src":"a","dest":"b","body":{"type":"t"}} x"#, 43, "more after the end of the value"),
    (#"{"src":"a","dest":"b","body":{"type":"t"}"#, 41, "the input ends too soon"),
  ])
  func malformedMessagesAreRejectedWithOffsetAndReason(line: String, offset: Int, reason: String) {
    let error = #expect(throws: JSONError.self) { try Message(parsing: line) }
    expectEqual(error?.offset, offset)
    expectEqual(error?.reason, reason)
  }

  @Test func everyPrefixOfALineIsRejected() {
    let bytes = Array(line.utf8)
    for count in 0..<bytes.count {
      let error = #expect(throws: JSONError.self) { try Message(parsing: Array(bytes[..<count])) }
      expectAtMost(error?.offset ?? 0, count)
    }
  }

  @Test func everySingleByteReplacedIsAcceptedOnlyIfItIsStillJSON() {
    let bytes = Array(line.utf8)
    for position in bytes.indices {
      for byte in UInt8.min...UInt8.max {
        var changed = bytes
        changed[position] = byte
        if (try? Message(parsing: changed)) != nil {
          expectTrue(isAccepted(changed), "byte \(byte) at \(position)")
        }
      }
    }
  }
}

@Suite(.threaded) struct MessageFieldTests {
  let message: Message

  init() throws {
    message = try Message(
      parsing:
        #"{"src":"c1","dest":"n1","body":{"type":"t","s":"x\n","i":-3,"d":1.5,"b":true,"n":null,"a":[1, 2.0],"":0}}"#
    )
  }

  @Test func fieldsAreReadByType() throws {
    try expectEqual(message.string("s"), "x\n")
    try expectEqual(message.integer("i"), -3)
    try expectEqual(message.double("d"), 1.5)
    try expectEqual(message.double("i"), -3)
    expectTrue(try message.bool("b"))
    try expectEqual(message.raw("a").description, "[1, 2.0]")
    try expectEqual(message.value("a"), [1, 2.0])
    try expectEqual(message.value("n"), nil)
    try expectEqual(message.integer(""), 0)
    var slices = try message.reader("a")
    try expectEqual(Array(slices.readSlice()), Array("[1, 2.0]".utf8))
    var reader = try message.reader("a")
    try reader.beginArray()
    expectTrue(try reader.nextElement())
    try expectEqual(reader.readInt(), 1)
  }

  @Test func optionalFieldsMayBeMissingOrNull() throws {
    try expectEqual(message.optionalInteger("i"), -3)
    try expectEqual(message.optionalInteger("n"), nil)
    try expectEqual(message.optionalInteger("none"), nil)
    try expectEqual(message.optionalString("s"), "x\n")
    try expectEqual(message.optionalString("n"), nil)
    #expect(throws: RPCError.self) { try message.optionalInteger("s") }
    #expect(throws: RPCError.self) { try message.optionalString("i") }
  }

  @Test func containsTellsOfNullToo() {
    #expect(message.contains("n"))
    #expect(message.contains("type"))
    #expect(!message.contains("none"))
    #expect(!message.contains("typ"))
    #expect(!message.contains("src"))
  }

  @Test func whatIsWrongWithAFieldIsToldToTheSender() {
    func expect(_ text: String, _ read: () throws(RPCError) -> Void) {
      #expect(throws: RPCError.malformedRequest(text)) { try read() }
    }
    expect(#"the field "none" is missing"#) { () throws(RPCError) in _ = try message.integer("none") }
    expect(#"the field "none" is missing"#) { () throws(RPCError) in _ = try message.raw("none") }
    expect(#"the field "none" is missing"#) { () throws(RPCError) in _ = try message.reader("none") }
    expect(#"the field "s" is malformed: expected an integer"#) { () throws(RPCError) in
      _ = try message.integer("s")
    }
    expect(#"the field "d" is malformed: expected an integer, without fraction and exponent"#) {
      () throws(RPCError) in
      _ = try message.integer("d")
    }
    expect(#"the field "i" is malformed: expected a string"#) { () throws(RPCError) in
      _ = try message.string("i")
    }
    expect(#"the field "n" is malformed: expected true or false"#) { () throws(RPCError) in
      _ = try message.bool("n")
    }
    expect(#"the field "a" is malformed: expected a number"#) { () throws(RPCError) in
      _ = try message.double("a")
    }
  }

  @Test func aFieldIsWrittenAsItLiesInItsMessage() throws {
    var writer = JSONWriter()
    let field = try message.field("a")
    writer.object { $0.field("copy", field) }
    expectEqual(String(decoding: writer.bytes, as: UTF8.self), #"{"copy":[1, 2.0]}"#)
    #expect(throws: RPCError.malformedRequest(#"the field "none" is missing"#)) {
      _ = try message.field("none")
    }
  }

  @Test func aPayloadIsCopiedAsWritten() throws {
    var writer = JSONWriter()
    try writer.object { try $0.field("copy") { try message.writeValue(of: "a", into: &$0) } }
    expectEqual(String(decoding: writer.bytes, as: UTF8.self), #"{"copy":[1, 2.0]}"#)
    #expect(throws: RPCError.malformedRequest(#"the field "none" is missing"#)) {
      try message.writeValue(of: "none", into: &writer)
    }
  }
}

@Suite(.threaded) struct MessageStorageTests {
  private func parse(_ line: String, _ pool: inout MessageStorage?) throws -> Message {
    try Array(line.utf8).withUnsafeBytes { try Message(parsing: $0, reusing: &pool) }
  }

  private func line(_ number: Int, padding: Int = 0) -> String {
    let padding = String(repeating: "x", count: padding)
    return #"{"src":"c\#(number)","dest":"n1","body":{"type":"t","n":\#(number),"padding":"\#(padding)"}}"#
  }

  @Test func storageOfADroppedMessageIsReused() throws {
    var pool: MessageStorage?
    _ = try parse(line(0), &pool)
    let first = try require(pool.map(ObjectIdentifier.init))
    for number in 1..<100 {
      let message = try parse(line(number), &pool)
      expectEqual(message.source, "c\(number)")
      try expectEqual(message.integer("n"), number)
      expectEqual(pool.map(ObjectIdentifier.init), first)
    }
  }

  @Test func aKeptMessageKeepsItsStorage() throws {
    var pool: MessageStorage?
    var kept: [Message] = []
    for number in 0..<10 { kept.append(try parse(line(number), &pool)) }
    for (number, message) in kept.enumerated() {
      expectEqual(message.source, "c\(number)")
      try expectEqual(message.integer("n"), number)
    }
  }

  @Test func aKeptReaderKeepsItsBytes() throws {
    var pool: MessageStorage?
    var reader = try parse(line(1), &pool).reader("n")
    _ = try parse(line(2), &pool)
    try expectEqual(reader.readInt(), 1)
  }

  @Test func aMalformedLineLeavesThePoolUsable() throws {
    var pool: MessageStorage?
    _ = try parse(line(1), &pool)
    #expect(throws: JSONError.self) { _ = try parse(#"{"src":"c9","dest":"n1","body":{"msg_id":4}}"#, &pool) }
    let message = try parse(line(2), &pool)
    expectEqual(message.source, "c2")
    expectEqual(message.id, nil)
  }

  @Test func linesOfAnyLengthFollowEachOther() throws {
    var pool: MessageStorage?
    for (number, padding) in [0, 400, 500, 5_000, 10, 3_000_000, 20].enumerated() {
      let message = try parse(line(number, padding: padding), &pool)
      try expectEqual(message.integer("n"), number)
      try expectEqual(message.string("padding").utf8.count, padding)
    }
  }

  @Test func aHugeBufferIsNotKept() throws {
    var pool: MessageStorage?
    _ = try parse(line(1, padding: 2_000_000), &pool)
    try expectGreater(require(pool).capacity, 2_000_000)
    _ = try parse(line(2), &pool)
    try expectLess(require(pool).capacity, 1000)
  }
}

/// A line as most programs write it is indexed a word at a time, any other one byte by byte.
@Suite(.threaded) struct QuickIndexTests {
  /// What a line means, however it is read.
  private func meaning(_ line: [UInt8]) -> String? {
    guard let message = try? Message(parsing: line) else { return nil }
    let fields = message.fieldNames.map { "\($0)=\((try? message.raw($0))?.description ?? "too deep")" }
    return
      "\(message.source) \(message.destination) \(message.type) \(message.id as Any) \(message.inReplyTo as Any) "
      + "\(message.additionalKey?.name as Any) \(fields)"
  }

  private func isReadAlike(_ line: [UInt8]) -> Bool { meaning(line) == meaning([UInt8(ascii: " ")] + line) }

  @Test(arguments: [UInt64(0)])
  func bothWaysSayTheSame(seed: UInt64) {
    var generator = JSONGenerator(seed: seed)
    var quick = 0
    for number in 0..<2_000 {
      let name = ["c\(number)", "n1", "lin-kv", "a client's long name", "é"][number % 5]
      let id = ["", #""id":\#(number),"#][number % 2]
      let header = [
        #""type":"echo","msg_id":\#(number)"#,
        #""type":"a type that is long","in_reply_to":\#(number * 123_456_789)"#,
        #""in_reply_to":07,"type":"t""#, #""msg_id":null,"type":"""#,
      ][number % 4]
      let value = String(decoding: generator.text(depth: 2), as: UTF8.self)
      let text = #"{\#(id)"src":"\#(name)","dest":"n0","body":{\#(header),"longer than a word":\#(value)}}"#
      if meaning(Array(text.utf8)) != nil { quick += 1 }
      expectTrue(isReadAlike(Array(text.utf8)), "\(text)")
      let damaged = generator.mutated(Array(text.utf8))
      expectTrue(isReadAlike(damaged), "\(String(decoding: damaged, as: UTF8.self))")
    }
    expectGreater(quick, 1_000)
  }

  @Test(arguments: 1..<20)
  func integersOfAnyLengthAreRead(digits: Int) throws {
    let number = String("12345678901234567890".prefix(digits))
    let line = #"{"src":"c1","dest":"n1","body":{"type":"t","msg_id":\#(number),"n":0}}"#
    try expectEqual(Message(parsing: line).id, Int(number))
    for bad in ["0\(number)", "\(number).0", "\(number)e1", "-", "+\(number)"] {
      #expect(throws: JSONError.self) { _ = try Message(parsing: line.replacing(number, with: bad)) }
    }
  }
}

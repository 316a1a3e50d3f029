import EddyNetwork
import EddyNode
import EddyRecords
import EddyTiming
import EddyWorkloads
import TestSupport
import Testing

/// A cluster of one node and a linearizable store. The test writes the text of each request.
private final class LoneNode {
  private let node: Node
  private var store = LinearizableKV()
  private var random = SeededGenerator(seed: 1)
  private var now = Instant.zero
  private var nextID = 1

  init(_ handler: any Handler) throws {
    node = Node(handler, seed: 1)
    _ = try ask(#""type":"init","node_id":"n0","node_ids":["n0"]"#)
  }

  /// Sends a request with these members, and lets time pass until the reply.
  func ask(_ members: String) throws -> Message {
    defer { nextID += 1 }
    node.receive(#"{"src":"c1","dest":"n0","body":{"msg_id":\#(nextID),\#(members)}}"#, at: now)
    while true {
      var sent: [Message] = []
      node.drainOutput { output in
        for line in output.split(separator: UInt8(ascii: "\n")) {
          if let message = try? Message(parsing: Array(line)) { sent.append(message) }
        }
      }
      if let reply = sent.first(where: { $0.destination == "c1" }) { return reply }
      for request in sent where request.destination == "lin-kv" { try answer(request) }
      guard !node.hasOutput else { continue }
      now = max(now, try require(node.nextDeadline, "the node answers"))
      node.fireTimers(at: now)
    }
  }

  private func answer(_ request: Message) throws {
    var fields: String
    do throws(RPCError) {
      fields =
        switch try store.handle(request, from: "n0", &random) {
        case .read(let value): #""type":"read_ok","value":\#(value)"#
        case .write: #""type":"write_ok""#
        default: #""type":"cas_ok""#
        }
    } catch {
      fields = #""type":"error","code":\#(error.code),"text":"""#
    }
    node.receive(
      #"{"src":"lin-kv","dest":"n0","body":{"in_reply_to":\#(try require(request.id)),\#(fields)}}"#, at: now
    )
  }
}

/// Equal JSON values are one value to nodes, services and checkers, however each is written.
@Suite(.threaded) struct EqualValuesTests {
  static let pairs: [(String, String)] = {
    var spelling = JSONSpelling(seed: 11)
    return (0..<150).map { _ in spelling.value() }
  }()

  /// Keys that String calls equal, and JSON does not.
  static let composed = "\"\u{E9}\""
  static let decomposed = "\"e\u{301}\""

  func json(_ text: String) throws -> RawJSON { try RawJSON(parsing: text) }

  @Test func theyAreWrittenInTwoWays() throws {
    try expectGreater(Self.pairs.count { try json($0.0) != json($0.1) }, 75)
    for (one, other) in Self.pairs { expectTrue(try json(one).means(json(other)), "\(one) \(other)") }
  }

  // MARK: Nodes

  /// Adds each value in two spellings, and returns what the node has then.
  private func add(to handler: any Handler, _ type: String, _ field: String, _ list: String) throws {
    let node = try LoneNode(handler)
    var first: [CanonicalJSON: String] = [:]
    for (one, other) in Self.pairs + [(Self.composed, Self.decomposed)] {
      for text in [one, other] {
        _ = try node.ask(#""type":"\#(type)","\#(field)":\#(text)"#)
        let meaning = CanonicalJSON(try json(text))
        first[meaning] = first[meaning] ?? text
      }
    }
    let values = try node.ask(#""type":"read""#).rawArray(list)
    expectEqual(values.count, first.count)
    for value in values {
      expectEqual(first[CanonicalJSON(value)], value.description, "as it was written first")
    }
  }

  @Test func aSetHasEachOnce() throws {
    try add(to: GSet(), "add", "element", "value")
    try add(to: Broadcast(), "broadcast", "message", "messages")
  }

  /// Requests for `txn` on a key in one spelling see what was written in the other.
  @Test func aRegisterHasOneKey() throws {
    let node = try LoneNode(TxnRegister())
    for (index, (one, other)) in Self.pairs.enumerated() {
      let written = try node.ask(#""type":"txn","txn":[["w",\#(one),\#(index)],["r",\#(other),null]]"#)
      try expectEqual(written.value("txn")[1]?[2], JSONValue(index), "\(one) \(other)")
      let read = try node.ask(#""type":"txn","txn":[["r",\#(other),null]]"#)
      try expectEqual(read.value("txn")[0]?[2], JSONValue(index), "\(one) \(other)")
      try expectContains(read.rawArray("txn")[0].description, other, "keys come back as they were sent")
    }
    _ = try node.ask(#""type":"txn","txn":[["w",\#(Self.composed),-1],["w",\#(Self.decomposed),-2]]"#)
    let read = try node.ask(
      #""type":"txn","txn":[["r",\#(Self.composed),null],["r",\#(Self.decomposed),null]]"#)
    try expectEqual([read.value("txn")[0]?[2], read.value("txn")[1]?[2]], [-1, -2])
  }

  @Test func aListHasOneKey() throws {
    let node = try LoneNode(TxnListAppend())
    for (index, (one, other)) in Self.pairs.prefix(50).enumerated() {
      _ = try node.ask(#""type":"txn","txn":[["append",\#(one),\#(index)]]"#)
      let read = try node.ask(#""type":"txn","txn":[["append",\#(other),-1],["r",\#(one),null]]"#)
      guard case .array(let list)? = try read.value("txn")[1]?[2] else { throw RPCError.crash("no list") }
      expectEqual(Array(list.suffix(2)), [JSONValue(index), -1], "\(one) \(other)")
    }
  }

  @Test func aStoreHasOneKeyAndComparesValues() throws {
    let node = try LoneNode(LinKV())
    for (one, other) in Self.pairs.prefix(50) {
      _ = try node.ask(#""type":"write","key":\#(one),"value":\#(other)"#)
      let swap = #""type":"cas","key":\#(other),"from":\#(one),"to":0,"create_if_not_exists":null"#
      try expectEqual(node.ask(swap).type, "cas_ok", "\(one) \(other)")
    }
  }

  @Test func aLogHasOneKey() throws {
    let node = try LoneNode(Kafka())
    var spelling = JSONSpelling(seed: 12)
    var counts: [CanonicalJSON: Int] = [:]
    for (one, other) in (0..<30).map({ _ in spelling.string() }) + [(Self.composed, Self.decomposed)] {
      for key in [one, other] {
        let reply = try node.ask(#""type":"send","key":\#(key),"msg":1"#)
        let meaning = CanonicalJSON(try json(key))
        try expectEqual(reply.integer("offset"), counts[meaning, default: 0], "\(key)")
        counts[meaning, default: 0] += 1
      }
    }
    _ = try node.ask(#""type":"commit_offsets","offsets":{\#(Self.composed):0}"#)
    let listed = try node.ask(
      #""type":"list_committed_offsets","keys":[\#(Self.composed),\#(Self.decomposed)]"#)
    try expectEqual(listed.value("offsets"), ["\u{E9}": 0])
  }

  // MARK: Services

  private func check(_ service: some Service) throws {
    var (service, random) = (service, SeededGenerator(seed: 1))
    func ask(_ members: String) throws -> ServiceReply {
      let request = try Message(parsing: #"{"src":"n0","dest":"kv","body":{"msg_id":1,\#(members)}}"#)
      return try service.handle(request, from: "n0", &random)
    }
    for (one, other) in Self.pairs {
      try expectEqual(ask(#""type":"write","key":\#(one),"value":\#(one)"#), .write)
      try expectEqual(ask(#""type":"read","key":\#(other)"#), .read(json(one)))
      try expectEqual(ask(#""type":"cas","key":\#(other),"from":\#(other),"to":0"#), .compareAndSet)
    }
    _ = try ask(#""type":"write","key":\#(Self.composed),"value":1"#)
    _ = try ask(#""type":"write","key":\#(Self.decomposed),"value":2"#)
    try expectEqual(ask(#""type":"read","key":\#(Self.composed)"#), .read(RawJSON(1)))
  }

  @Test func everyServiceHasOneKeyAndComparesValues() throws {
    try check(LinearizableKV())
    try check(SequentialKV())
    try check(LastWriterWinsKV(replicas: 1))
  }
}

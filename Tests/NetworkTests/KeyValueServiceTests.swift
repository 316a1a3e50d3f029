import EddyNetwork
import EddyNode
import EddyTiming
import TestSupport
import Testing

/// A service with what the tests need to talk to it.
struct Bench<S: Service> {
  var service: S
  var random = SeededGenerator(seed: 1)

  init(_ service: S, seed: UInt64 = 1) {
    self.service = service
    random = SeededGenerator(seed: seed)
  }

  mutating func ask(_ body: String, from client: String = "n1") throws -> ServiceReply {
    let message = try Message(parsing: #"{"src":"\#(client)","dest":"\#(S.name)","body":\#(body)}"#)
    return try service.handle(message, from: client, &random)
  }

  /// The code of the error that answers a request.
  mutating func errorCode(_ body: String, from client: String = "n1") -> Int? {
    do {
      _ = try ask(body, from: client)
      return nil
    } catch {
      return (error as? RPCError)?.code
    }
  }

  mutating func write(_ key: String, _ value: Int, from client: String = "n1") throws {
    try expectEqual(ask(#"{"type":"write","key":"\#(key)","value":\#(value)}"#, from: client), .write)
  }

  /// The value of a key that exists.
  mutating func read(_ key: String, from client: String = "n1") throws -> Int {
    guard case .read(let value) = try ask(#"{"type":"read","key":"\#(key)"}"#, from: client) else {
      throw RPCError.crash("a read is answered by its value")
    }
    var reader = value.reader
    return try reader.readInt()
  }
}

@Suite(.threaded) struct LinearizableKVTests {
  @Test func readsSeeTheLastWriteWhoeverAsks() throws {
    var bench = Bench(LinearizableKV())
    for value in 0..<200 {
      try bench.write("x", value, from: "n\(value % 3)")
      try expectEqual(bench.read("x", from: "n\((value + 1) % 3)"), value)
    }
  }

  @Test func aKeyThatWasNeverWrittenDoesNotExist() {
    var bench = Bench(LinearizableKV())
    expectEqual(bench.errorCode(#"{"type":"read","key":"x"}"#), 20)
    expectEqual(bench.errorCode(#"{"type":"cas","key":"x","from":1,"to":2}"#), 20)
    expectEqual(bench.errorCode(#"{"type":"read","key":"x"}"#), 20)
  }

  @Test func compareAndSetSucceedsOnlyOnTheExpectedValue() throws {
    var bench = Bench(LinearizableKV())
    try bench.write("x", 1)
    expectEqual(bench.errorCode(#"{"type":"cas","key":"x","from":2,"to":3}"#), 22)
    try expectEqual(bench.read("x"), 1)
    try expectEqual(bench.ask(#"{"type":"cas","key":"x","from":1,"to":3}"#), .compareAndSet)
    try expectEqual(bench.read("x"), 3)
  }

  @Test func compareAndSetCreatesAKeyWhenAsked() throws {
    var bench = Bench(LinearizableKV())
    let request = #"{"type":"cas","key":"x","from":1,"to":2,"create_if_not_exists":true}"#
    try expectEqual(bench.ask(request), .compareAndSet)
    try expectEqual(bench.read("x"), 2)
    expectEqual(bench.errorCode(request), 22)
    expectEqual(
      bench.errorCode(#"{"type":"cas","key":"y","from":1,"to":2,"create_if_not_exists":false}"#), 20)
  }

  @Test func valuesAreComparedByWhatTheyMean() throws {
    var bench = Bench(LinearizableKV())
    _ = try bench.ask(#"{"type":"write","key":"x","value":{"a":1,"b":[2]}}"#)
    expectEqual(bench.errorCode(#"{"type":"cas","key":"x","from":{"a":1.0,"b":[2]},"to":0}"#), 22)
    try expectEqual(bench.ask(#"{"type":"cas","key":"x","from":{"b":[2], "a":1},"to":0}"#), .compareAndSet)
  }

  @Test func keysAreAnyJSON() throws {
    var bench = Bench(LinearizableKV())
    _ = try bench.ask(#"{"type":"write","key":[1,"a"],"value":7}"#)
    try expectEqual(bench.ask(#"{"type":"read","key":[1, "\u0061"]}"#), .read(RawJSON(7)))
    expectEqual(bench.errorCode(#"{"type":"read","key":"[1,\"a\"]"}"#), 20)
  }

  @Test(arguments: [
    (#"{"type":"delete","key":"x"}"#, 10), (#"{"type":"ts"}"#, 10),
    (#"{"type":"cas","key":"x","from":1,"to":2,"create_if_not_exists":"yes"}"#, 12),
  ])
  func whatItDoesNotUnderstandIsRefused(body: String, code: Int) {
    var bench = Bench(LinearizableKV())
    expectEqual(bench.errorCode(body), code)
    expectEqual(bench.errorCode(#"{"type":"read","key":"x"}"#), 20)
  }
}

/// What Maelstrom's services make of requests that lack something.
@Suite(.threaded) struct IncompleteRequestTests {
  @Test func whatIsMissingIsNull() throws {
    var bench = Bench(LinearizableKV())
    expectEqual(bench.errorCode(#"{"type":"read"}"#), 20)
    try expectEqual(bench.ask(#"{"type":"write","value":5}"#), .write)
    try expectEqual(bench.ask(#"{"type":"read","key":null}"#), .read(RawJSON(5)))
    try expectEqual(bench.ask(#"{"type":"write","key":"x"}"#), .write)
    try expectEqual(bench.ask(#"{"type":"cas","key":"x","to":1}"#), .compareAndSet)
    expectEqual(bench.errorCode(#"{"type":"cas","key":"x","to":5}"#), 22)
    try expectEqual(bench.ask(#"{"type":"cas","key":"x","from":1}"#), .compareAndSet)
    try expectEqual(bench.ask(#"{"type":"read","key":"x"}"#), .read(.null))
  }

  @Test func aKeyIsCreatedWithoutAValueToCompareWith() throws {
    var bench = Bench(LinearizableKV())
    try expectEqual(
      bench.ask(#"{"type":"cas","key":"x","to":2,"create_if_not_exists":true}"#), .compareAndSet)
    try expectEqual(bench.read("x"), 2)
    for creates in ["null", "false"] {
      expectEqual(
        bench.errorCode(#"{"type":"cas","key":"y","from":0,"to":2,"create_if_not_exists":\#(creates)}"#), 20)
    }
  }

  /// The answer to a request with this member as its `msg_id`; nil if there is none.
  private func answer(_ type: String, _ id: String) throws -> String? {
    var services = Services(seed: 1)
    var network = Network(nodes: 1, latency: Latency(mean: 0), random: SeededGenerator(seed: 1))
    let line = #"{"src":"n0","dest":"lin-kv","body":{"type":"\#(type)","key":1,"value":2\#(id)}}"#
    network.send(Array(line.utf8), from: .node(0), to: .service("lin-kv"), at: .zero)
    let delivered = network.deliver(at: .zero)
    services.serve(try require(delivered), from: "n0", through: &network, at: .zero)
    return network.deliver(at: .zero)?.message.rawBody.description
  }

  @Test func aRequestWithoutANumberIsAnswered() throws {
    try expectEqual(answer("write", #","msg_id":7"#), #"{"type":"write_ok","in_reply_to":7}"#)
    try expectEqual(answer("write", ""), #"{"type":"write_ok","in_reply_to":null}"#)
    try expectEqual(answer("write", #","msg_id":null"#), #"{"type":"write_ok","in_reply_to":null}"#)
    try expectEqual(answer("write", #","msg_id":"a""#), #"{"type":"write_ok","in_reply_to":"a"}"#)
  }

  /// A node may refuse an answer that it did not expect with an error, which is itself a request of an unknown type.
  @Test func whatMayBeAnAnswerIsNotRefused() throws {
    try expectEqual(answer("error", ""), nil)
    try expectContains(answer("error", #","msg_id":7"#), #""code":10"#)
  }
}

@Suite(.threaded) struct SequentialKVTests {
  @Test func aReadMayBeStaleButEachClientMovesForwardOnly() throws {
    var bench = Bench(SequentialKV())
    var seen: [String: Int] = [:]
    var stale = 0
    for value in 0..<500 {
      try bench.write("x", value, from: "writer")
      let reader = "n\(value % 2)"
      guard bench.errorCode(#"{"type":"read","key":"x"}"#, from: reader) == nil else { continue }
      let read = try bench.read("x", from: reader)
      expectAtLeast(read, seen[reader, default: 0])
      expectGreater(read, value - 32)
      if read < value { stale += 1 }
      seen[reader] = read
    }
    expectGreater(stale, 100)
  }

  /// The store says of each answer whether the newest state would have given another.
  @Test func anAnswerFromAnOlderStateIsMarked() throws {
    var bench = Bench(SequentialKV())
    var marked = 0
    for value in 0..<300 {
      try bench.write("x", value, from: "writer")
      expectTrue(!bench.service.hasAnsweredFromOldState)
      let reader = "n\(value)"
      let isCurrent =
        bench.errorCode(#"{"type":"read","key":"x"}"#, from: reader) == nil
        ? try bench.read("x", from: reader) == value : nil
      if let isCurrent { expectEqual(bench.service.hasAnsweredFromOldState, !isCurrent) }
      // Nothing has changed this key, so that an older state gives the same answer.
      expectEqual(bench.errorCode(#"{"type":"read","key":"y"}"#, from: reader), 20)
      expectTrue(!bench.service.hasAnsweredFromOldState)
      // A refusal that the newest state would not give.
      let swap = bench.errorCode(
        #"{"type":"cas","key":"x","from":\#(value),"to":\#(value)}"#, from: "s\(value)")
      expectEqual(bench.service.hasAnsweredFromOldState, swap != nil)
      if bench.service.hasAnsweredFromOldState { marked += 1 }
    }
    expectGreater(marked, 100)
    _ = bench.errorCode(#"{"type":"read"}"#)
    expectTrue(!bench.service.hasAnsweredFromOldState, "of the last request")
  }

  @Test func aClientReadsItsOwnWrites() throws {
    var bench = Bench(SequentialKV())
    for value in 0..<200 {
      try bench.write("x", value, from: "n1")
      try bench.write("y", value, from: "n2")
      try expectEqual(bench.read("x", from: "n1"), value)
    }
  }

  @Test func aClientThatWasSilentForLongStillMovesForwardOnly() throws {
    var bench = Bench(SequentialKV())
    try bench.write("x", 0)
    for value in 1..<200 { try bench.write("x", value) }
    var last = 0
    for _ in 0..<100 {
      let read = try bench.read("x", from: "late")
      expectAtLeast(read, max(last, 199 - 31))
      last = read
    }
  }

  /// The history that Maelstrom's `doc/services.md` gives as legal: a write can be ordered before
  /// one that has long been seen by others, and so be lost.
  @Test func aWriteOfAnEarlierValueMayBeOrderedIntoThePast() throws {
    let finals = try (1...50).map { seed in
      var bench = Bench(SequentialKV(), seed: UInt64(seed))
      try bench.write("x", 1, from: "n1")
      try bench.write("y", 1, from: "n2")  // so that n2 knows of x
      try expectEqual(bench.ask(#"{"type":"cas","key":"x","from":1,"to":2}"#, from: "n2"), .compareAndSet)
      try bench.write("x", 1, from: "n1")
      return try bench.read("x", from: "n2")
    }
    expectEqual(Set(finals), [1, 2])
  }

  @Test func aWriteThatChangesSomethingHappensOnTheNewestState() throws {
    for seed in 1...50 {
      var bench = Bench(SequentialKV(), seed: UInt64(seed))
      try bench.write("x", 1, from: "n1")
      try bench.write("x", 2, from: "n2")
      try bench.write("x", 3, from: "n1")
      try expectEqual(bench.ask(#"{"type":"cas","key":"x","from":3,"to":4}"#, from: "n1"), .compareAndSet)
      try expectEqual(bench.read("x", from: "n1"), 4)
    }
  }

  @Test func compareAndSetMayFailOnAStateOfThePast() throws {
    let codes = try (1...50).map { seed in
      var bench = Bench(SequentialKV(), seed: UInt64(seed))
      try bench.write("x", 1, from: "n1")
      try bench.write("x", 2, from: "n1")
      return bench.errorCode(#"{"type":"cas","key":"x","from":2,"to":3}"#, from: "n2")
    }
    expectEqual(Set(codes), [nil, 20, 22])
  }

  @Test func anotherKeysWriteOrdersAClient() throws {
    for seed in 1...50 {
      var bench = Bench(SequentialKV(), seed: UInt64(seed))
      try bench.write("x", 1, from: "n1")
      try bench.write("x", 2, from: "n1")
      // n2's write is after both of them in the one order, and so are its reads from then on.
      try bench.write("y", 1, from: "n2")
      try expectEqual(bench.read("x", from: "n2"), 2)
    }
  }
}

@Suite(.threaded) struct LastWriterWinsKVTests {
  @Test func readsMayGoBackwardsAndWritesMayBeLostForAWhile() throws {
    var wentBackwards = false
    for seed in 1...20 {
      var bench = Bench(LastWriterWinsKV(), seed: UInt64(seed))
      try bench.write("x", 0)
      var last = 0
      for value in 1...50 {
        try bench.write("x", value)
        guard bench.errorCode(#"{"type":"read","key":"x"}"#) == nil else { continue }
        let read = try bench.read("x")
        if read < last { wentBackwards = true }
        last = read
      }
    }
    expectTrue(wentBackwards)
  }

  @Test func anAnswerOfAReplicaThatLacksTheNewestValueIsMarked() throws {
    var bench = Bench(LastWriterWinsKV(), seed: 3)
    var marked = 0
    for value in 1...100 {
      try bench.write("x", value)
      for _ in 0..<3 where bench.errorCode(#"{"type":"read","key":"x"}"#) != nil {
        expectTrue(bench.service.hasAnsweredFromOldState, "the other replica has the key")
      }
      if bench.service.hasAnsweredFromOldState { marked += 1 }
    }
    for _ in 0..<100 { _ = bench.errorCode(#"{"type":"read","key":"x"}"#) }
    expectGreater(marked, 5, "the replicas agree at last")
    expectTrue(!bench.service.hasAnsweredFromOldState, "the replicas agree at last")
  }

  @Test func replicasAgreeOnceWritesEnd() throws {
    for seed in 1...20 {
      var bench = Bench(LastWriterWinsKV(replicas: 5), seed: UInt64(seed))
      for value in 1...20 { try bench.write("x", value) }
      for _ in 0..<300 { _ = bench.errorCode(#"{"type":"read","key":"x"}"#) }
      let reads = try (0..<50).map { _ in try bench.read("x") }
      expectEqual(Set(reads).count, 1)
    }
  }

  @Test func compareAndSetNeverCreatesAKey() {
    var bench = Bench(LastWriterWinsKV())
    expectEqual(bench.errorCode(#"{"type":"cas","key":"x","from":1,"to":2,"create_if_not_exists":true}"#), 20)
  }
}

@Suite(.threaded) struct TimestampServiceTests {
  @Test func timestampsCountUpFromZero() throws {
    var bench = Bench(TimestampService())
    let stamps = try (0..<5).map { try bench.ask(#"{"type":"ts"}"#, from: "n\($0)") }
    expectEqual(stamps, (0..<5).map { .timestamp($0) })
    expectEqual(bench.errorCode(#"{"type":"read","key":"x"}"#), 10)
  }
}

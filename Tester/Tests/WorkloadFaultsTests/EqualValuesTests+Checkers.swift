import EddyCheckers
import EddyHistory
import EddyNode
import EddyTiming
import TesterSupport
import Testing

@testable import WorkloadsTests

// The checkers see the same values as equal that the nodes and the services do.

extension EqualValuesTests {
  /// Operations of one client after the other, each with its argument and its result.
  private func history(_ operations: [(function: String, argument: String?, result: String?)]) throws
    -> History
  {
    var entries: [Operation] = []
    for (client, (function, argument, result)) in operations.enumerated() {
      for (kind, value) in [(Operation.Kind.invoke, argument), (.ok, result)] {
        entries.append(
          Operation(
            time: .zero + .milliseconds(entries.count), process: .client(client), kind: kind,
            function: function,
            value: try value.map(json), isFinal: client == operations.count - 1, node: "n0"))
      }
    }
    return History(entries)
  }

  private func expect(
    _ validity: Validity, _ checker: some Checker, _ operations: [(String, String?, String?)],
    _ location: SourceLocation = #_sourceLocation
  ) throws {
    let result = checker.check(try history(operations))
    #expect(result.validity == validity, "\(result.anomalies) \(operations)", sourceLocation: location)
  }

  @Test func checkersOfSetsIDsAndEchoesSeeOneValue() throws {
    for (one, other) in Self.pairs {
      for (add, name) in [("add", "read"), ("broadcast", "read")] {
        try expect(
          .valid, SetFullChecker(add: add, read: name), [(add, one, one), (name, nil, "[\(other)]")])
      }
      try expect(.valid, EchoChecker(), [("echo", one, other)])
      try expect(.invalid, UniqueIDsChecker(), [("generate", nil, one), ("generate", nil, other)])
    }
    let (one, other) = (Self.composed, Self.decomposed)
    try expect(.invalid, SetFullChecker(add: "add"), [("add", one, one), ("read", nil, "[\(other)]")])
    try expect(.invalid, EchoChecker(), [("echo", one, other)])
    try expect(.valid, UniqueIDsChecker(), [("generate", nil, one), ("generate", nil, other)])
  }

  @Test func checkersOfRegistersAndTransactionsSeeOneValue() throws {
    for (one, other) in Self.pairs where other != "null" {
      try expect(
        .valid, LinearizabilityChecker(),
        [
          ("write", "[\(one),\(one)]", "[\(one),\(one)]"), ("read", "[\(other),null]", "[\(other),\(other)]"),
          ("cas", "[\(other),[\(other),1]]", "[\(other),[\(other),1]]"),
          ("read", "[\(one),null]", "[\(one),1]"),
        ])
      try expect(
        .invalid, LinearizabilityChecker(),
        [
          ("write", "[\(one),\(one)]", "[\(one),\(one)]"), ("write", "[\(one),[9]]", "[\(one),[9]]"),
          ("read", "[\(other),null]", "[\(other),\(other)]"),
        ])
      try expect(
        .valid, RWRegisterChecker([.strictSerializable]),
        [
          ("txn", #"[["w",\#(one),\#(one)]]"#, #"[["w",\#(other),\#(other)]]"#),
          ("txn", #"[["r",\#(other),null]]"#, #"[["r",\#(one),\#(other)]]"#),
        ])
      try expect(
        .valid, ListAppendChecker([.strictSerializable]),
        [
          ("txn", #"[["append",\#(one),\#(one)]]"#, #"[["append",\#(other),\#(other)]]"#),
          ("txn", #"[["r",\#(other),null]]"#, #"[["r",\#(one),[\#(other)]]]"#),
        ])
    }
  }

  @Test func theCheckerOfLogsSeesOneKeyAndOneMessage() throws {
    var spelling = JSONSpelling(seed: 13)
    for (one, other) in Self.pairs.prefix(50) {
      let (key, again) = spelling.string()
      try expect(
        .valid, KafkaChecker(),
        [
          ("send", #"[["send",\#(key),\#(one)]]"#, #"[["send",\#(key),[0,\#(one)]]]"#),
          ("poll", #"[["poll"]]"#, #"[["poll",{\#(again):[[0,\#(other)]]}]]"#),
        ])
    }
    let (one, other) = (Self.composed, Self.decomposed)
    try expect(
      .valid, KafkaChecker(),
      [
        ("send", #"[["send",\#(one),1]]"#, #"[["send",\#(one),[0,1]]]"#),
        ("send", #"[["send",\#(other),2]]"#, #"[["send",\#(other),[0,2]]]"#),
        ("poll", #"[["poll"]]"#, #"[["poll",{\#(one):[[0,1]],\#(other):[[0,2]]}]]"#),
      ])
  }
}

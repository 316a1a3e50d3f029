import EddyCheckers
import EddyHistory
import EddyNode
import TesterSupport
import Testing

/// Stale, local and malformed reads, which only some rules forbid.
@Suite(.threaded) struct LenientVerdictTests {
  @Test(arguments: ["2", "-2"]) func aStaleCounterReadIsCountedOrForbidden(amount: String) {
    let stale = History(add(amount, 0...1), read("0", 2...3), finalRead(amount, 8...9))
    let concurrent = History(add(amount, 0...4), read("0", 2...5), finalRead(amount, 8...9))
    var checker = CounterChecker()
    checker.staleReads = .counted
    expectEqual(checker.check(stale).validity, .valid)
    expectPrefix(checker.check(stale).coverage.last, "1 stale read allowed")
    checker.staleReads = .forbidden
    expectEqual(checker.check(stale).names, ["stale-read"])
    expectEqual(checker.check(concurrent).validity, .valid)
  }

  @Test func aMissingKeyDoesNotExcuseMalformedReadsInAnImportedHistory() {
    let missing = op("read", "[0,null]", 0...1, .fail, error: "key-does-not-exist")
    let write = op("write", "[0,1]", 2...3)
    let malformed = op("read", "[0,null]", 4...5, .info, error: "malformed-reply")
    var checker = StatsChecker()
    checker.demandsSuccess = false
    expectEqual(checker.check(History(missing, write)).validity, .valid)
    expectEqual(checker.check(History(missing, write, malformed)).names, ["never-ok"])
  }

  @Test func aStaleReadIsNotBlamedOnACorrectOne() throws {
    let history = History(
      op("txn", #"[["w",1,10]]"#, 0...1), op("txn", #"[["w",2,30],["w",1,20]]"#, 2...3),
      op("txn", #"[["r",2,null],["r",1,null]]"#, result: #"[["r",2,30],["r",1,10]]"#, 4...7),
      op("txn", #"[["r",1,null]]"#, result: #"[["r",1,20]]"#, 5...6))
    let anomaly = try require(RWRegisterChecker([.strictSerializable]).check(history).anomalies.first)
    expectContains(anomaly.operations, 7)
    expectLacks(anomaly.operations, 6)
  }

  @Test(arguments: [0, 1]) func nodesThatReadOnlyTheirOwnWritesGetANote(shift: Int) {
    var spans: [Span] = []
    for key in 0..<100 {
      let (reader, result) = ("n\((key + shift) % 2)", #"[["r",\#(key),1]]"#)
      spans.append(op("txn", #"[["w",\#(key),1]]"#, 0...1, on: "n\(key % 2)"))
      spans.append(op("txn", #"[["r",\#(key),null]]"#, result: result, 2...3, on: reader))
    }
    let result = RWRegisterChecker([.readCommitted]).check(History(spans))
    let (hasNote, isLocal) = (result.remark != nil, shift == 0)
    expectEqual(result.validity, .valid)
    expectEqual(hasNote, isLocal)
  }
}

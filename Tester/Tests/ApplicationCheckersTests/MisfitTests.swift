import EddyApplicationCheckers
import EddyHistory
import EddyVerdicts
import EddyWire
import TesterSupport
import Testing

@Suite(.threaded) struct MisfitTests {
  private static let judges: [(checker: any Checker, functions: [String])] = [
    (BankChecker(initialBalances: json("5")), ["transfer", "read"]),
    (MutexChecker(), ["acquire", "release"]),
    (LeaseChecker(), ["acquire", "release", "renew"]), (LongForkChecker(), ["txn", "read"]),
    (QueueChecker(.exactlyOnce), ["enqueue", "dequeue", "drain", "ack"]),
  ]

  @Test func aHistoryWithoutOperationsOrOfAnotherKindIsUnknown() {
    for (checker, functions) in Self.judges {
      expectEqual(checker.check(History()).validity, .unknown)
      let other = Cases.unsupportedFunction(checker)
      expectEqual(other.validity, .unknown)
      expectContains(other.account, "(operation 1)")
      expectContains(other.account, "`\(functions[0])`")
      let lone = Cases.completionWithoutInvocation(checker, functions[0])
      expectEqual(lone.validity, .unknown)
      expectContains(lone.account, "(operation 0)")
    }
  }

  @Test(arguments: [
    (0, "transfer", #"{"from":1,"to":2}"#), (0, "transfer", "[1,2,0.5]"), (0, "read", "7"),
    (0, "read", "null"),
    (1, "acquire", #"{"what":1}"#), (1, "acquire", #"{"token":"abc"}"#), (1, "acquire", "true"),
    (2, "acquire", "null"), (2, "acquire", #"{"duration":-1}"#), (3, "txn", #"[["r",1,null],["w",1,1]]"#),
    (3, "txn", "[]"), (3, "txn", #"[["w",1,1],["w",1,2]]"#), (4, "enqueue", "null"), (4, "drain", "7"),
    (4, "ack", "7"),
    (4, "dequeue", "[1,null]"),
  ]) func aValueOfAnotherFormIsUnknownWithTheExpectedOne(_ judge: Int, _ function: String, _ value: String) {
    let result = Self.judges[judge].checker.check { $0(0, function, value) }
    expectEqual(result.validity, .unknown)
    expectContains(result.account, "(operation 1)")
    expectContains(result.account, "Expected: ")
  }

  @Test func aReleaseThatDoesNotNameTheOwnerOfItsAcquireIsUnknown() {
    let result = Cases.releaseWithoutOwner
    expectEqual(result.validity, .unknown)
    expectContains(result.account, "(operation 1)")
    expectContains(result.account, "(operation 3)")
  }

  @Test func anyValuesGiveAVerdictWithItsGrounds() {
    let values = [
      "null", "1", #""""#, "[]", "{}", "[1,2]", "[0,1,2]", "[1,1,-9223372036854775807]",
      "[0,1,9223372036854775807]",
      "[null]", "[[]]", "[9223372036854775807,-9223372036854775808]", #"{"duration":1e999}"#,
      #"{"duration":1e-12}"#,
      #"[["r",1,1],["r",1,null]]"#, #"[["w",1,1]]"#, #"{"0":5,"1":5}"#, "[5,5]",
    ]
    var random = SeededGenerator(seed: 5)
    for round in 0..<2_500 {
      let (checker, functions) = Self.judges[round % Self.judges.count]
      var ops = random.spans(1 + random.below(4))
      let few = random.shuffle(values).prefix(3)
      for place in ops.indices {
        ops[place].function = random.pick(functions)!
        (ops[place].argument, ops[place].result, ops[place].isFinal) = (
          random.pick(few), random.pick(few), round % 3 == 0
        )
      }
      let result = checker.check(ops: ops)
      #expect(result.validity == .valid || !result.account.isEmpty, "\(result)")
    }
  }
}

import EddyApplicationCheckers
import EddyHistory
import EddyTiming
import EddyVerdicts
import EddyWire
import TesterSupport
import Testing

struct Bank: System {
  enum Mistake: CaseIterable { case losesTransfer, doublesTransfer, commitsFailure, tornRead, overdraws }

  var mistake: Mistake?
  var isStale = false
  var largestAmount = 30
  var states = [[50, 50, 50, 50]]
  /// The operation that went wrong.
  var victim: Op?

  func request(of client: Int, _ random: inout SeededGenerator) -> (String, String?) {
    let from = random.below(4)
    let (to, amount) = ((from + 1 + random.below(3)) % 4, 1 + random.below(largestAmount))
    return random.chance(0.4)
      ? ("read", nil) : ("transfer", #"{"from":\#(from),"to":\#(to),"amount":\#(amount)}"#)
  }

  mutating func apply(_ op: Op, at now: Int, _ random: inout SeededGenerator) -> String? {
    var state = states[states.count - 1]
    func strikes(_ kind: Mistake) -> Bool {
      guard mistake == kind, victim == nil, states.count > 10 else { return false }
      victim = op
      return true
    }
    guard let value = op.argument.map({ json($0).decoded() }) else {
      if isStale, !op.isFinal { state = states[max(0, states.count - 1 - random.below(20))] }
      if strikes(.tornRead) { state[0] += 1 }
      return "{" + state.enumerated().map { #""\#($0)":\#($1)"# }.joined(separator: ",") + "}"
    }
    let (from, to, amount) = (value["from"]!.integer!, value["to"]!.integer!, value["amount"]!.integer!)
    guard state[from] >= amount || mistake == .overdraws else { return nil }
    let times = strikes(.losesTransfer) ? 0 : state[from] >= 2 * amount && strikes(.doublesTransfer) ? 2 : 1
    state[from] -= times * amount
    state[to] += times * amount
    let fails = strikes(.commitsFailure)
    states.append(state)
    return fails ? nil : op.argument
  }
}

@Suite(.threaded) struct BankTests {
  private let fifty = BankChecker(initialBalances: json("50"))

  @Test(arguments: 2..<10) func aRightBankIsValidWithTimeoutsAndStaleReads(seed: Int) {
    var bank = Bank(isStale: seed % 2 == 0)
    var ops = bank.run(seed: seed, count: 120, clients: seed < 4 ? 40 : 4)
    var checker = fifty
    checker.demandsFreshReads = !bank.isStale
    // With 40 clients, the search may give up.
    func expectVerdict(_ expected: Validity) {
      let result = checker.check(ops: ops)
      let hasGivenUp = seed < 4 && result.reason?.contains("too many transfers") == true
      expectEqual(result.validity, hasGivenUp ? .unknown : expected)
    }
    expectVerdict(bank.isStale ? .unknown : .valid)
    bank.finish(&ops, with: "read")
    expectVerdict(.valid)
  }

  @Test(arguments: Bank.Mistake.allCases) func aMistakeIsFoundAndItsOperationIsNamed(_ mistake: Bank.Mistake)
    throws
  {
    for seed in 0..<5 {
      var bank = Bank(mistake: mistake)
      var ops = bank.run(seed: seed, count: 150, timeouts: 0)
      bank.finish(&ops, with: "read")
      let history = History(ops: ops)
      let result = fifty.check(history)
      let name =
        mistake == .tornRead ? "wrong-total" : mistake == .overdraws ? "negative-balance" : "wrong-balance"
      expectEqual(result.names.first, name, "seed \(seed)")
      guard let victim = bank.victim else { continue }
      let cited = history[try require(result.cited.last)]
      if mistake == .tornRead {
        expectEqual(history.invocation(of: cited)?.time.nanoseconds, victim.start * 1_000_000)
      } else if !result.account.contains("Other transfers") {
        expectEqual(cited.value, victim.argument.map(json), "seed \(seed): \(result.account)")
      }
    }
  }

  @Test func aLostTransferIsExplained() {
    let result = Cases.lostTransfer
    expectEqual(result.names, ["wrong-balance"])
    expectEqual(result.counts, [1])
    expectEqual(result.cited, [9, 3, 1])
    expectNotNil(result.anomalies.first?.examples[0].figure)
  }

  @Test(
    arguments: [
      (#"{"1":45,"2":55}"#, nil), ("[45,55]", nil), (#"[[2,"55"],["1",45.0]]"#, nil), ("[50,50]", nil),
      (#"[{"id":1,"balance":45},{"account":2,"balance":55}]"#, nil), ("[45,50]", "wrong-total"),
      (#"{"1":45}"#, "missing-account"), ("{}", "missing-account"),
      (#"{"1":45,"2":55,"3":0}"#, "unexpected-account"),
      ("[[1,45],[1,55]]", "unexpected-account"), (#"{"1":null,"2":55}"#, "null-balance"),
      ("[-1,101]", "negative-balance"), ("[40,60]", "impossible-balance"),
      ("[9223372036854775807,9223372036854775807]", "wrong-total"),
    ] as [(String, String?)])
  func aReadIsJudgedInEachForm(_ read: String, _ anomaly: String?) {
    var checker = BankChecker()
    checker.needsOnlyTotal = true
    let result = checker.check { op in
      op(0, "read", returns: "[50,50]")
      op(0, "transfer", #"{"from":1,"to":"2","amount":5}"#)
      op(0, "read", returns: read)
    }
    expectEqual(result.names.first, anomaly)
    expectEqual(result.validity, anomaly == nil ? .valid : .invalid)
    #expect(anomaly == nil || result.cited.first == 5, "\(result.cited)")
  }

  @Test func aProcessMayReadUntilAReplicaHasCaughtUp() {
    let result = fifty.check { op in
      op(0, "transfer", "[0,1,5]")
      op(1, "read", returns: "[50,50]", isFinal: true)
      op(1, "read", returns: "[45,55]", isFinal: true)
    }
    expectEqual(result.validity, .valid)
  }

  @Test func withoutParametersTheTotalIsThatOfTheFirstRead() {
    let ops = Cases.noInitialRead
    var checker = BankChecker()
    expectContains(checker.check(ops: ops).reason, "the initial balances are unknown")
    checker.needsOnlyTotal = true
    let result = checker.check(ops: ops)
    expectEqual(result.validity, .valid)
    expectEqual(result.details["total"]?.integer, 99)
    expectContains(result.remark, "(operation 3)")
    expectEqual(BankChecker(total: 100).check(ops: ops).names, ["wrong-total"])
    expectEqual(BankChecker(initialBalances: json(#""x""#)).check(ops: ops).validity, .unknown)
    expectEqual(BankChecker(total: 7, initialBalances: json("[1,2]")).check(ops: ops).validity, .unknown)
  }
}

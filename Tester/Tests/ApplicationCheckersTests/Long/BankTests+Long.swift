import EddyApplicationCheckers
import EddyHistory
import EddyTiming
import EddyVerdicts
import EddyWire
import TesterSupport
import Testing

@testable import ApplicationCheckersTests

extension BankTests {
  @Suite(.long) struct Long {
    private let suite = BankTests()

    @Test func freshAndFinalReadsAreJudgedAsByTryingEverySetOfTransfers() {
      var random = SeededGenerator(seed: 1)
      var invalid = 0
      for round in 0..<2_000 {
        var ops = random.spans(2 + random.below(6))
        let moves = ops.map { _ in (from: random.below(3), to: random.below(3), amount: random.below(5) - 1) }
        let reader = ops.count - 1 - random.below(2)
        let transfers = ops.indices.filter { $0 != reader }
        func balances(_ set: [Int]) -> [Int] {
          set.reduce(into: [9, 9, 9]) {
            $0[moves[$1].from] -= moves[$1].amount
            $0[moves[$1].to] += moves[$1].amount
          }
        }
        for place in transfers {
          (ops[place].function, ops[place].argument) =
            ("transfer", "[\(moves[place].from),\(moves[place].to),\(moves[place].amount)]")
        }
        let seen = balances(transfers.filter { random.chance(ops[$0].outcome == .ok ? 0.8 : 0.4) })
        (ops[reader].function, ops[reader].outcome) = ("read", .ok)
        ops[reader].result = "[[0,\(seen[0])],[1,\(seen[1])],[2,\(seen[2])]]"
        func isPossible(from start: Int, to end: Int) -> Bool {
          let must = transfers.filter { ops[$0].outcome == .ok && ops[$0].end < start }
          let may = transfers.filter { ops[$0].outcome != .fail && ops[$0].start < end && !must.contains($0) }
          return subsets(may).contains { balances(must + $0) == seen }
        }
        var checker = BankChecker(initialBalances: json("9"), allowsNegativeBalances: true)
        let isSnapshot = (0...ops[reader].end).contains { isPossible(from: $0, to: $0) }
        let isLast = transfers.allSatisfy { ops[$0].outcome != .ok || ops[$0].end < ops[reader].start }
        let isAccepted = checker.check(ops: ops).validity != .invalid
        #expect(isLast ? isAccepted == isSnapshot : isAccepted || !isSnapshot, "\(ops)")
        if round % 2 == 0 { ops[reader].isFinal = true } else { checker.demandsFreshReads = true }
        let isFresh = isPossible(from: ops[reader].start, to: ops[reader].end)
        expectEqual(checker.check(ops: ops).validity != .invalid, isFresh, "\(ops)")
        if !isFresh { invalid += 1 }
      }
      expectWithin(invalid, 400..<1_600)
    }

    @Test(arguments: [0, 1] + Array(10..<30))
    func aRightBankIsValidWithTimeoutsAndStaleReads(seed: Int) {
      suite.aRightBankIsValidWithTimeoutsAndStaleReads(seed: seed)
    }
  }
}

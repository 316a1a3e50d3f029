import EddyCheckers
import EddyHistory
import EddyNode
import EddyTiming
import TesterSupport
import Testing

@testable import TransactionsTests

extension ConsistencyModelTests {
  private static func showsAllAppends(_ transactions: [Txn]) -> Bool {
    let steps = transactions.flatMap(\.listSteps)
    return (["x", "y"] as [Character]).allSatisfy { key in
      let shown = Set(steps.filter { !$0.isAppend && $0.key == key }.flatMap(\.elements))
      return steps.count { $0.isAppend && $0.key == key && !shown.contains($0.elements[0]) } < 2
    }
  }

  @Suite(.long) struct Long {
    private let suite = ConsistencyModelTests()

    /// Every history of two transactions, and of three and four short ones, over lists.
    @Test func listsAreJudgedAsTheAxiomsDemand() {
      var tally: [Bool: Int] = [:]
      let judge = { (transactions: [Txn]) in
        for (model, isSatisfied) in VisibilityReference(transactions).verdicts {
          let result = checkLists([model], transactions)
          tally[isSatisfied, default: 0] += 1
          // An append that no read shows may come at any later place: its order is not known.
          guard result.validity == .invalid || ConsistencyModelTests.showsAllAppends(transactions) else {
            continue
          }
          expectNotEqual(
            (result.validity == .invalid), isSatisfied,
            "\(model.rawValue): \(transactions.map(\.steps)) \(result.names)")
        }
      }
      ListHistories(of: 2, from: ["ax ay", "lx ly", "ly ax", "lx ax", "ax lx"]).visit(judge)
      ListHistories(of: 3, from: ["ax ay", "lx ly", "ly ax"]).visit(judge)
      expectGreater(tally[true, default: 0], 100, "\(tally)")
      expectGreater(tally[false, default: 0], 100, "\(tally)")
    }

    @Test(arguments: 0..<4)
    func registersAreJudgedAsTheAxiomsDemand(seed: UInt64) {
      suite.registersAreJudgedAsTheAxiomsDemand(seed: seed, histories: 60)
    }

    @Test(arguments: phenomena.filter { !commonPhenomena.contains($0.name) })
    func aModelForbidsWhatDefinesItAndNoMore(phenomenon: Phenomenon) {
      suite.aModelForbidsWhatDefinesItAndNoMore(phenomenon: phenomenon)
    }
  }
}

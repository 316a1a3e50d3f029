import EddyCheckers
import EddyHistory
import EddyNode
import TesterSupport
import Testing

@testable import TransactionsTests

extension WriteOrderTests {
  @Suite(.long) struct Long {
    private let suite = WriteOrderTests()

    @Test func shortHistoriesAreDecidedAsByTryingEveryExecution() {
      var random = SeededGenerator(seed: 8)
      var byOrders = 0
      for _ in 0..<400 {
        let transactions = suite.transactions(&random)
        let cases: [(ConsistencyModel, Set<VisibilityReference.Axiom>, isOrdered: Bool)] = [
          (.serializable, [.everything], false), (.strictSerializable, [.everything], true),
          (.snapshotIsolation, [.prefix, .conflicts], false),
          (.strongSnapshotIsolation, [.prefix, .conflicts], true),
        ]
        for (model, axioms, isOrdered) in cases {
          let result = check([model], transactions)
          let isSatisfied = VisibilityReference(transactions, isOrdered: isOrdered).isSatisfied(axioms)
          let script = transactions.map { "\($0.steps) \($0.milliseconds)" }
          expectEqual(result.validity != .invalid, isSatisfied, "\(model): \(script)")
          expectEqual(result.remark, nil, "\(model): \(script)")
          if result.anomalies.first?.explanation.hasPrefix("No read shows the order") == true {
            byOrders += 1
          }
        }
      }
      expectGreater(byOrders, 10)
    }

    @Test(arguments: [3_000])
    func aStaleReadOfAnOverwrittenValueIsFoundInAHistoryOfAnyLength(padding: Int) {
      suite.aStaleReadOfAnOverwrittenValueIsFoundInAHistoryOfAnyLength(padding: padding)
    }
  }
}

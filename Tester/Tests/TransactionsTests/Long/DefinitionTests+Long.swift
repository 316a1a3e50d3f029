import EddyCheckers
import EddyHistory
import EddyNode
import Foundation
import TesterSupport
import Testing

@testable import TransactionsTests

extension DefinitionTests {
  /// The number of histories for each seed.
  private static let count = ProcessInfo.processInfo.environment["EDDY_TRANSACTIONS"].flatMap(Int.init) ?? 20

  @Suite(.long) struct Long {
    private let suite = DefinitionTests()

    @Test(arguments: [true, false], UInt64(0)..<4)
    func historiesAreJudgedAsTheModelsAreDefined(isList: Bool, seed: UInt64) {
      suite.historiesAreJudgedAsTheModelsAreDefined(isList: isList, seed: seed, count: DefinitionTests.count)
    }

    @Test(arguments: [true, false], 10..<12 as Range<UInt64>)
    func aFurtherModelMakesNoHistoryValid(isList: Bool, seed: UInt64) {
      var histories = RandomTransactions(isList: isList, seed: seed)
      var random = SeededGenerator(seed: seed)
      for _ in 0..<DefinitionTests.count * 5 {
        let transactions = histories.next()
        let models = (0..<3).map { _ in ConsistencyModel.allCases.randomElement(using: &random)! }
        let broken = models.filter { suite.judge([$0], transactions, isList).validity == .invalid }
        let result = suite.judge(models, transactions, isList)
        #expect(broken.isEmpty || result.validity == .invalid, "\(models): \(suite.script(transactions))")
      }
    }

    /// Of concurrent transactions of different processes, any may stand first in the history.
    @Test(arguments: [true, false], 20..<22 as Range<UInt64>)
    func theOrderOfConcurrentTransactionsChangesNothing(isList: Bool, seed: UInt64) {
      var histories = RandomTransactions(isList: isList, seed: seed)
      var random = SeededGenerator(seed: seed)
      for _ in 0..<DefinitionTests.count * 2 {
        let transactions = histories.next().map { txn($0.steps, 0...9, $0.outcome) }
        let shuffled = transactions.shuffled(using: &random)
        for model in ConsistencyModel.allCases {
          let (first, second) = (
            suite.judge([model], transactions, isList), suite.judge([model], shuffled, isList)
          )
          expectEqual(first.validity, second.validity, "\(model.rawValue): \(suite.script(transactions))")
        }
      }
    }
  }
}

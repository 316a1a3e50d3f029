import EddyCheckers
import EddyHistory
import EddyNode
import TesterSupport
import Testing

/// The checkers against the definitions of the models, on small random histories.
@Suite(.threaded) struct DefinitionTests {
  func judge(_ models: [ConsistencyModel], _ transactions: [Txn], _ isList: Bool) -> CheckResult {
    isList ? checkLists(models, transactions) : check(models, transactions)
  }

  /// Of lists every violation is found. Of registers the order of many writes is open: what is not found is not called
  /// proven.
  @Test(arguments: [(true, 0, 7), (false, 0, 7)] as [(Bool, UInt64, Int)])
  func historiesAreJudgedAsTheModelsAreDefined(isList: Bool, seed: UInt64, count: Int) {
    var histories = RandomTransactions(isList: isList, seed: seed)
    for _ in 0..<count {
      let transactions = histories.next()
      let satisfied = Execution.modelsSatisfied(by: transactions)
      for model in ConsistencyModel.allCases {
        let result = judge([model], transactions, isList)
        let isRight =
          satisfied.contains(model)
          ? result.validity != .invalid
          : result.validity == .invalid || !isList && result.validity == .unknown
        expectTrue(isRight, "\(model.rawValue): \(script(transactions)) \(result.names)")
      }
    }
  }

  func script(_ transactions: [Txn]) -> String {
    transactions.map {
      "\($0.steps) \($0.milliseconds) by \($0.process ?? -1) \($0.outcome?.rawValue ?? "open")"
    }.joined(separator: "; ")
  }
}

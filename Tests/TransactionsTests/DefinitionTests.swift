import EddyCheckers
import EddyHistory
import EddyNode
import Expectations
import Foundation
import HistoryScripts
import Skipping
import TestThreads
import Testing

/// The checkers against the definitions of the models, on small random histories.
///
/// EDDY_TRANSACTIONS is the number of histories for each seed.
@Suite(.threaded) struct DefinitionTests {
  static let count = ProcessInfo.processInfo.environment["EDDY_TRANSACTIONS"].flatMap(Int.init) ?? 20

  func judge(_ models: [ConsistencyModel], _ transactions: [Txn], _ isList: Bool) -> CheckResult {
    isList ? checkLists(models, transactions) : check(models, transactions)
  }

  /// Of lists every violation is found. Of registers the order of many writes is open: what is not found is not called
  /// proven.
  @Test(arguments: [true, false], [UInt64(0)])
  func historiesAreJudgedAsTheModelsAreDefined(isList: Bool, seed: UInt64) {
    var histories = RandomTransactions(isList: isList, seed: seed)
    for _ in 0..<Self.count {
      let transactions = histories.next()
      let satisfied = Execution.modelsSatisfied(by: transactions)
      for model in ConsistencyModel.allCases {
        let result = judge([model], transactions, isList)
        let isRight =
          satisfied.contains(model)
          ? result.validity != .invalid : result.validity == .invalid || !isList && result.remark != nil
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

import EddyCheckers
import EddyRun
import EddyTransactions
import TesterSupport
import Testing

@testable import ParityTests

extension StrongestModelTests {
  @Suite(.long) struct Long {
    private func check<DataChecker: TransactionChecker>(_ run: RecordedRun, _ checker: DataChecker.Type)
      throws
    {
      let history = try run.history()
      let strongest = checker.strongestModels(satisfiedBy: history)
      for model in ConsistencyModel.allCases {
        let result = checker.init([model]).check(history)
        let isCovered = strongest.contains {
          model.isImplied(by: $0) || model.whatItRulesOut.isSubset(of: $0.whatItRulesOut)
        }
        let isKnown = result.validity == .valid && result.remark == nil
        #expect(!isKnown || isCovered, "\(model.rawValue) \(strongest.map(\.rawValue))")
        #expect(result.validity != .invalid || !isCovered, "\(model.rawValue) \(strongest.map(\.rawValue))")
      }
      for model in strongest { expectNone(strongest) { $0 != model && model.isImplied(by: $0) } }
    }

    @Test(arguments: registers)
    func theModelsThatAHistorySatisfiesAreTheStrongestAndWhatTheyImply(run: RecordedRun) throws {
      try check(run, RWRegisterChecker.self)
    }

    @Test(arguments: lists)
    func theModelsThatAHistoryOfListsSatisfiesAreTheStrongest(run: RecordedRun) throws {
      try check(run, ListAppendChecker.self)
    }
  }
}

import EddyCheckers
import TesterSupport
import Testing

/// Histories with the same anomaly, and how the models judge each of them.
struct ExpectedAnomaly: Sendable, CustomTestStringConvertible {
  var testDescription: String
  var histories: [[Txn]]
  /// The name of the only anomaly that each of these models finds.
  var found: [ConsistencyModel: String]
  var validUnder: [ConsistencyModel]

  init(
    _ name: String, _ histories: [Txn]..., found: [ConsistencyModel: String], validUnder: [ConsistencyModel]
  ) {
    (testDescription, self.histories, self.found, self.validUnder) = (name, histories, found, validUnder)
  }

  func verify(with check: (ConsistencyModel, [Txn]) -> CheckResult) {
    for history in histories {
      let steps: [String] = history.map(\.steps)
      for (model, name) in found {
        expectEqual(check(model, history).names, [name], "\(steps) under \(model)")
      }
      for model in validUnder {
        let result = check(model, history)
        // Without an order of the writes, the models below snapshot isolation cannot be proved.
        let isUnproved = result.reason?.contains("no order of the register writes") == true
        let isWeak = model != .snapshotIsolation && model.isImplied(by: .snapshotIsolation)
        expectEqual(result.validity, isUnproved && isWeak ? .unknown : .valid, "\(steps) under \(model)")
      }
    }
  }
}

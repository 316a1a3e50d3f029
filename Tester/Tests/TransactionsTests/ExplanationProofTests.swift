import EddyCheckers
import EddyHistory
import EddyNode
import EddyStore
import Foundation
import TesterSupport
import Testing

/// Each account of wrong transactions is a proof by itself, and says only what the history has.
///
/// EDDY_EXPLANATIONS multiplies the number of random histories.
@Suite(.threaded) struct ExplanationProofTests {
  static let factor = ProcessInfo.processInfo.environment["EDDY_EXPLANATIONS"].flatMap(Int.init) ?? 1

  static let models: [ConsistencyModel] = [
    .strictSerializable, .serializable, .snapshotIsolation, .strongSessionSerializable, .readUncommitted,
    .strongSnapshotIsolation, .updateAtomic, .causalCerone, .strongReadCommitted, .cursorStability, .prefix,
    .monotonicAtomicView, .updateSerializable, .readAtomic, .strongSessionSnapshotIsolation, .consistentView,
    .strongReadUncommitted, .causal, .readYourWrites, .monotonicReads, .strongSessionReadAtomic,
  ]

  struct Tally {
    var proven = 0
    /// The accounts whose operations have too many executions to try.
    var skipped = 0
    var unproven = 0
    var untrue = 0

    mutating func audit(_ history: History, isList: Bool, _ models: [ConsistencyModel], _ name: String) {
      let audit = ExplanationAudit(history, isList: isList)
      for model in models {
        let result =
          isList ? ListAppendChecker([model]).check(history) : RWRegisterChecker([model]).check(history)
        for anomaly in result.anomalies where !["altered", "malformed-reply"].contains(anomaly.name) {
          for example in anomaly.examples {
            let account = "\(name), \(model.rawValue), \(anomaly.name): \(example.explanation)"
            let (isProof, falsehoods) = (audit.isProof(example, under: model), audit.falsehoods(in: example))
            expectNotEqual(isProof, false, "\(account)")
            expectEmpty(falsehoods, "\(account)")
            proven += isProof == true ? 1 : 0
            skipped += isProof == nil ? 1 : 0
            unproven += isProof == false ? 1 : 0
            untrue += falsehoods.isEmpty ? 0 : 1
          }
        }
      }
    }

    func expect(atLeast count: Int) {
      expectAtLeast(proven, count, "\(self)")
      expectLess(skipped * 10, proven, "\(self)")
    }
  }

  /// Some of the models, and others for the next number.
  func models(_ number: Int) -> [ConsistencyModel] {
    (0..<3).map { Self.models[(number * 3 + $0) % Self.models.count] }
  }

  /// Each key gets two appends, and all reads are empty.
  @Test(arguments: [(40, 6)]) func accountsOfAppendsThatNobodyReadAreProofs(histories: Int, proofs: Int) {
    var tally = Tally()
    var random = SeededGenerator(seed: 1)
    for _ in 0..<histories {
      var steps = Array(repeating: [String](), count: 8)
      for key in "abcde" {
        let some = steps.indices.shuffled(using: &random)
        for (place, step) in ["a\(key)1", "a\(key)2"].enumerated() { steps[some[place]].append(step) }
        for reader in some[2..<3 + random.below(2)] { steps[reader].insert("l\(key)_", at: 0) }
      }
      let transactions = steps.filter { !$0.isEmpty }.map { txn($0.joined(separator: " ")) }
      let models: [ConsistencyModel] = [.snapshotIsolation, .parallelSnapshotIsolation, .updateAtomic]
      tally.audit(History(transactions), isList: true, models, "\(transactions.map(\.steps))")
    }
    tally.expect(atLeast: proofs)
  }

  @Test func anAccountThatSupposesAnOrderHasTheOtherOneToo() {
    let transactions = ListAppendCases.twoCases
    var tally = Tally()
    tally.audit(History(transactions), isList: true, [.snapshotIsolation], "two cases")
    tally.expect(atLeast: 1)
    let result = checkLists([.snapshotIsolation], transactions)
    expectEqual(result.proofOutlines, [ProofOutline("G-nonadjacent-item", citing: [7, 6, 4, 5])])
  }

  @Test func accountsOfWhatDefinesTheModelsAreProofs() {
    var tally = Tally()
    for phenomenon in ConsistencyModelTests.phenomena {
      for transactions in phenomenon.histories {
        let isList = "la".contains(transactions[0].steps.first!)
        tally.audit(History(transactions), isList: isList, phenomenon.forbidden, phenomenon.name)
      }
    }
    tally.expect(atLeast: 60)
  }
}

import EddyCheckers
import EddyHistory
import EddyNode
import EddyStore
import Foundation
import TesterSupport
import Testing

@testable import TransactionsTests

extension ExplanationProofTests {
  @Suite(.long) struct Long {
    private let suite = ExplanationProofTests()

    @Test(arguments: [true, false])
    func accountsOfPlantedMistakesAreProofs(isList: Bool) {
      var tally = Tally()
      for (number, mistake) in FaultyStore.Mistake.allCases.enumerated() {
        for seed in 0..<16 * ExplanationProofTests.factor {
          let history = FaultyStore.history(mistake, isList: isList, seed: UInt64(seed))
          tally.audit(history, isList: isList, suite.models(number + seed), "\(mistake), seed \(seed)")
        }
      }
      tally.expect(atLeast: 300)
    }

    @Test(arguments: [true, false])
    func accountsOfRandomAnswersAreProofs(isList: Bool) {
      var tally = Tally()
      var histories = RandomTransactions(isList: isList, seed: 40)
      for number in 0..<400 * ExplanationProofTests.factor {
        let transactions = histories.next()
        tally.audit(
          History(transactions), isList: isList, suite.models(number), "\(transactions.map(\.steps))")
      }
      tally.expect(atLeast: 300)
    }

    /// Runs of wrong nodes that Maelstrom recorded.
    @Test func accountsOfRecordedRunsAreProofs() throws {
      let folder = TestPath.root.appending(path: "Tester/Tests/ParityTests/Runs").path
      var tally = Tally()
      for name in try FileManager.default.contentsOfDirectory(atPath: folder).sorted()
      where name.hasPrefix("txn-") {
        let history = try HistoryReader(paths: ["\(folder)/\(name)"]).history
        tally.audit(history, isList: name.hasPrefix("txn-list"), [.strictSerializable], name)
      }
      tally.expect(atLeast: 200)
    }

    @Test func accountsOfAppendsThatNobodyReadAreProofs() {
      suite.accountsOfAppendsThatNobodyReadAreProofs(
        histories: 100 * ExplanationProofTests.factor, proofs: 30)
    }
  }
}

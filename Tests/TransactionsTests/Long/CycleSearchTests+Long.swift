import EddyCheckers
import EddyHistory
import EddyNode
import Expectations
import HistoryScripts
import Skipping
import TestThreads
import Testing

@testable import TransactionsTests

extension CycleSearchTests {
  @Suite(.long) struct Long {
    private let suite = CycleSearchTests()

    @Test(arguments: 1..<8)
    func everyCycleIsFoundAndNoOther(seed: UInt64) {
      suite.everyCycleIsFoundAndNoOther(seed: seed)
    }

    /// As a node does that never stores anything: the dependencies are a hundred million.
    @Test func manyReadersAndManyWritersOfOneVersionAreNoSquare() {
      let transactions = (1...10_000).map { txn("rx_ wx\($0)") }
      expectEqual(check([.cursorStability], transactions).names, ["lost-update"])
      expectEqual(check([.serializable], transactions).names, ["lost-update", "G2-item"])
    }
  }
}

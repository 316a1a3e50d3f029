import EddyCheckers
import EddyHistory
import EddyNode
import TesterSupport
import Testing

@testable import TransactionsTests

extension CycleSearchTests {
  @Suite(.long) struct Long {
    private let suite = CycleSearchTests()

    @Test(arguments: 0..<8)
    func everyCycleIsFoundAndNoOther(seed: UInt64) {
      suite.everyCycleIsFoundAndNoOther(seed: seed, histories: 40)
    }

    /// As a node does that never stores anything: the dependencies are a hundred million.
    @Test func manyReadersAndManyWritersOfOneVersionAreNoSquare() {
      let transactions = (1...10_000).map { txn("rx_ wx\($0)") }
      expectEqual(check([.cursorStability], transactions).names, ["lost-update"])
      expectEqual(check([.serializable], transactions).names, ["lost-update", "G2-item"])
    }

    @Test(arguments: 4..<8)
    func aStrictlySerializableStoreIsNeverAccused(seed: UInt64) {
      suite.aStrictlySerializableStoreIsNeverAccused(seed: seed)
    }

    @Test func aCycleOfThousandsOfAntidependenciesIsG2() {
      suite.aLongCycleOfAntidependenciesIsG2(length: 2000)
    }

    @Test(arguments: [0, 1998])
    func oneShortcutAmongThousandsOfAntidependenciesIsGSingle(place: Int) {
      suite.oneShortcutAmongThousandsOfAntidependenciesIsGSingle(place: place)
    }
  }
}

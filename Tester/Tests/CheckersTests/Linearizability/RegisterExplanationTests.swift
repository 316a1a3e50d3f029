import EddyCheckers
import EddyHistory
import EddyNode
import TesterSupport
import Testing

@testable import EddyLinearizability

/// The accounts of registers against the definition: what they cite has no legal order.
@Suite(.threaded) struct RegisterExplanationTests {
  @Test func aReadThatGoesBackBehindAnotherCitesThatOne() {
    expectEqual(
      RegisterCases.readOlderThanEarlierRead.proofOutlines,
      [
        ProofOutline("nonlinearizable", citing: [8, 7, 6, 3, 9])
      ])
  }

  @Test func aWriteThatFailedIsNamedIfItWouldExplainTheAnswer() {
    expectEqual(
      RegisterCases.failedWriteOfOldValue.proofOutlines,
      [
        ProofOutline("nonlinearizable", citing: [9, 8, 3, 1, 5])
      ])
  }

  /// The count is a multiple of 5.
  @Test(arguments: [10_000]) func aProofAmongManyOperationsIsShort(count: Int) {
    var operations = (0..<Int32(count)).map { RegisterOperation.write($0 % 5 + 1, 4 * $0, 4 * $0 + 1) }
    operations.append(.read(2, Int32(4 * count + 2), Int32(4 * count + 3)))
    let proof = RegisterProof(RegisterTrace(operations, initial: 0), offender: count, limit: 1000)
    expectEqual(proof.members.map(\.index), [count - 4, count - 1, count])
  }
}

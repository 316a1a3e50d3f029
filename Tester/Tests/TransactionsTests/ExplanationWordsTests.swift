import EddyCheckers
import EddyHistory
import EddyNode
import TesterSupport
import Testing

/// Which operations the explanations of transactions cite. `TransactionTranscriptTests` covers their wording.
@Suite(.threaded) struct ExplanationWordsTests {
  private func example(_ name: String, _ result: CheckResult) throws -> Anomaly.Example {
    try require(result.anomalies.first { $0.name == name }, "\(result.names)").examples[0]
  }

  // MARK: Cycles

  @Test func writeSkewCitesBothTransactionsAndAWitness() throws {
    let result = ListAppendCases.writeSkew
    expectEqual(result.proofOutlines, [ProofOutline("G2-item", citing: [5, 4, 7])])
    let example = try example("G2-item", result)
    expectEqual(example.parts.steps.count, 2)
    expectEqual(example.witnesses, [7])
  }

  @Test func anOrderOfAppendsCitesAReadThatHasBoth() {
    expectEqual(ListAppendCases.interleavedAppends.proofOutlines, [ProofOutline("G0", citing: [7, 4, 5])])
  }

  @Test func aChainOfAppendsToOneKeyIsOneEdge() throws {
    let result = ListAppendCases.chainOfAppends
    expectEqual(result.proofOutlines, [ProofOutline("G0", citing: [19, 10, 18])])
    let example = try example("G0", result)
    expectEqual(example.parts.steps.count, 2)
  }

  @Test func aChainOfOneProcessIsOneEdge() throws {
    let others = (1...9).map { txn("ly_", 2 * $0...2 * $0 + 1, by: 1) }
    let transactions = [txn("ax1", 0...1, by: 1)] + others + [txn("lx_", 20...21, by: 1)]
    let example = try example("G-single-item-process", checkLists([.strongSessionSerializable], transactions))
    expectEqual(example.operations, [21, 1])
  }

  /// Without the transaction between them, snapshot isolation would allow the two anti-dependencies.
  @Test func aChainStaysWhereItKeepsAntidependenciesApart() throws {
    let transactions = [txn("ax1"), txn("ly_ ax2"), txn("ay1"), txn("lx_ ay2"), txn("lx12 ly12")]
    let example = try example("G-nonadjacent-item", checkLists([.snapshotIsolation], transactions))
    expectEqual(example.parts.steps.count, 4)
  }

  /// The list ends with 1, and yet it has the 2 that follows 1.
  @Test func nothingFollowsFromAKeyWithARepeatedElement() {
    let transactions = ListAppendCases.appends(1...2) + [txn("lx121", 6...7)]
    expectEqual(checkLists([.strictSerializable], transactions).names, ["duplicate-elements"])
  }

  // MARK: Lost appends

  @Test(arguments: [
    (ConsistencyModel.strictSerializable, "lost-append"), (.strictSerializable, "G0-realtime"),
    (.strongReadUncommitted, "G0-realtime"),
  ])
  func aLostAppendIsCitedWithTheReadThatLacksIt(model: ConsistencyModel, name: String) throws {
    let example = try example(name, ListAppendCases.lostAppend(model))
    expectEqual(example.operations, (name == "lost-append" ? [19, 13] : [19, 13, 17]))
  }

  @Test func whatFollowsFromAForgottenAppendBeginsWithIt() {
    expectEqual(
      ListAppendCases.lostAppendAndInternalRead.proofOutlines,
      [
        ProofOutline("internal", citing: [5, 1]), ProofOutline("G-single-item", citing: [5, 1, 3]),
      ])
    expectEqual(
      ListAppendCases.lostAppendAndIncompatibleOrder.proofOutlines,
      [
        ProofOutline("incompatible-order", citing: [5, 1]), ProofOutline("G0", citing: [5, 1, 3]),
        ProofOutline("G-single-item", citing: [5, 1]),
      ])
    expectEqual(
      ListAppendCases.lostAppendAndWriteCycle.proofOutlines,
      [
        ProofOutline("G0", citing: [9, 1, 3, 5]), ProofOutline("G-single-item", citing: [9, 1, 3, 5]),
      ])
  }

  /// The read that has the element began before the acknowledgement, or after it.
  @Test func aStaleReadIsNotToldAsALoss() {
    expectEqual(
      ListAppendCases.staleRead(later: 0...9).proofOutlines,
      [
        ProofOutline("G-single-item-realtime", citing: [4, 2, 5])
      ])
    expectEqual(
      ListAppendCases.staleRead(later: 8...9).proofOutlines,
      [
        ProofOutline("G-single-item-realtime", citing: [3, 1, 5])
      ])
  }

  @Test func anAppendThatOnlyALaggingReadMayLackIsNotCalledLost() {
    let result = ListAppendCases.missingAppend
    expectEqual(
      result.proofOutlines,
      [
        ProofOutline("lost-append", citing: [3, 1]), ProofOutline("G-single-item-realtime", citing: [3, 1]),
      ])
    expectLacks(result.explanations, "is lost")
  }

  // MARK: Transactions in prose

  @Test func aTransactionIsWrittenAsItsMicroOperations() {
    let history = History(
      op(
        "txn", #"[["append",3,12],["r",3,null]]"#,
        result: #"[["append", 3, 12], ["r", 3, [1,2,3,4,5,6,12]]]"#, 0...1),
      op("txn", #"[["w","k",1],["r",4,null]]"#, 2...3))
    expectEqual(history[0].sentence, "`txn` of `append 3 12, r 3` on n0 at 0.000 s (operation 0)")
    expectEqual(history[1].phrase, "`append 3 12, r 3 [… 5,6,12]`")
    expectEqual(history[3].phrase, #"`w "k" 1, r 4 null`"#)
  }

  @Test(arguments: ["7", "[]", "[1,2]", #"[["drop",1,2]]"#, #"[["append",1]]"#, #"[["r",1,2],3]"#])
  func otherValuesAreNoTransactions(value: String) {
    expectEqual(History(op("txn", value, 0...1))[1].phrase, value)
  }
}

import EddyCheckers
import EddyHistory
import EddyNode
import HistoryScripts
import Testing

/// What the accounts of transactions say first, and which operations they cite.
struct AccountWordsTests {
  private func example(_ name: String, _ result: CheckResult) throws -> Anomaly.Example {
    try #require(result.anomalies.first { $0.name == name }, "\(result.names)").examples[0]
  }

  /// Appends of the elements to key x, each acknowledged before the next begins.
  private func appends(_ elements: ClosedRange<Int>) -> [Txn] {
    elements.map { txn("ax\($0)", 2 * $0...2 * $0 + 1) }
  }

  // MARK: Cycles

  @Test func writeSkewIsToldAsACommitWithAnOutdatedRead() throws {
    let transactions = [
      txn("ax1 ay1", 0...1), txn("lx1 ay2", 2...5), txn("ly1 ax2", 2...6), txn("lx12 ly12", 7...8),
    ]
    let example = try example("G2-item", checkLists([.serializable], transactions))
    #expect(
      example.parts.claim
        == "T1 and T2 each read a list that the other then appended to, and both committed. One of them committed "
        + "although what it had read was out of date.")
    #expect(
      example.parts.steps == [
        #"T1 precedes T2: T1 (operation 4 on n0) read [1] from key "x", without the 2 that T2 (operation 5 on n0) "#
          + #"appended. T3 (operation 7 on n0) read [1, 2] from key "x", with 1 before 2."#,
        #"But T2 precedes T1: T2 read [1] from key "y", without the 2 that T1 appended. T3 read [1, 2] from key "y", "#
          + "with 1 before 2.",
      ])
    #expect(example.operations == [5, 4, 7] && example.witnesses == [7])
  }

  @Test func anOrderOfAppendsCitesAReadThatHasBoth() throws {
    let result = checkLists([.readUncommitted], [txn("ax1 ax3"), txn("ax2"), txn("lx1"), txn("lx123")])
    #expect(
      result.explanations.contains(#"T3 (operation 7 on n0) read [1, 2, 3] from key "x", with 1 before 2."#))
    #expect(result.explanations.contains(#"T3 read [1, 2, 3] from key "x", with 2 before 3."#))
    #expect(result.anomalies[0].operations == [7, 4, 5])
  }

  @Test func aChainOfAppendsToOneKeyIsOneEdge() throws {
    let chain = [txn("ax1 ay2")] + (2...8).map { txn("ax\($0)") } + [txn("ax9 ay1"), txn("lx123456789 ly12")]
    let example = try example("G0", checkLists([.readUncommitted], chain))
    #expect(example.parts.steps.count == 2 && example.operations.count == 3)
    #expect(example.explanation.contains(#"read [1, … 7, 8, 9] from key "x", with 1 before 9"#))
  }

  @Test func aChainOfOneProcessIsOneEdge() throws {
    let others = (1...9).map { txn("ly_", 2 * $0...2 * $0 + 1, by: 1) }
    let transactions = [txn("ax1", 0...1, by: 1)] + others + [txn("lx_", 20...21, by: 1)]
    let example = try example("G-single-item-process", checkLists([.strongSessionSerializable], transactions))
    #expect(example.operations == [21, 1])
  }

  /// Without the transaction between them, snapshot isolation would allow the two anti-dependencies.
  @Test func aChainStaysWhereItKeepsAntidependenciesApart() throws {
    let transactions = [txn("ax1"), txn("ly_ ax2"), txn("ay1"), txn("lx_ ay2"), txn("lx12 ly12")]
    let example = try example("G-nonadjacent-item", checkLists([.snapshotIsolation], transactions))
    #expect(example.parts.steps.count == 4)
  }

  /// The list ends with 1, and yet it has the 2 that follows 1.
  @Test func nothingFollowsFromAKeyWithARepeatedElement() {
    let transactions = appends(1...2) + [txn("lx121", 6...7)]
    #expect(checkLists([.strictSerializable], transactions).names == ["duplicate-elements"])
  }

  // MARK: Lost appends

  @Test(arguments: [
    (ConsistencyModel.strictSerializable, "lost-append"), (.strictSerializable, "G0-realtime"),
    (.strongReadUncommitted, "G0-realtime"),
  ])
  func aForgottenAppendIsToldAsLost(model: ConsistencyModel, name: String) throws {
    let example = try example(name, checkLists([model], appends(1...9) + [txn("lx12345689", 20...21)]))
    #expect(
      example.explanation.hasPrefix(
        #"An append to key "x" is lost: 7 was acknowledged, but the later read [… 6, 8, 9] lacks it."#))
    #expect(example.operations.prefix(2) == [19, 13])
  }

  @Test(
    arguments: [
      ("internal", [txn("ax1 lx_", 0...1)]), ("incompatible-order", [txn("ay1 ax1 ax3", 0...1)]),
      ("G0", [txn("ax1 ay1", 0...1), txn("ax2 ay2", 2...3), txn("ly12", 4...5)]),
    ] as [(String, [Txn])])
  func whatFollowsFromAForgottenAppendBeginsWithIt(name: String, first: [Txn]) throws {
    let rest = first.flatMap(\.listSteps).filter { $0.isAppend && $0.key == "x" }.dropFirst().map {
      "\($0.elements[0])"
    }
    let transactions = first + [txn("ax9", 6...7), txn("lx\(rest.joined())9", 8...9)]
    let example = try example(name, checkLists([.serializable], transactions))
    #expect(example.explanation.hasPrefix(#"An append to key "x" is lost: 1 was acknowledged"#))
  }

  /// The read that has the element began before the acknowledgement, or after it.
  @Test(arguments: [0...9, 8...9])
  func aStaleReadIsNotToldAsALoss(later: ClosedRange<Int>) throws {
    let result = checkLists([.strictSerializable], [txn("ax1", 0...1), txn("lx_", 2...3), txn("lx1", later)])
    #expect(result.names == ["G-single-item-realtime"])
    let example = try example("G-single-item-realtime", result)
    #expect(example.parts.claim.hasSuffix("The read is stale: a later read has the element."))
    #expect(example.operations.count == 3)
  }

  @Test func anAppendThatOnlyALaggingReadMayLackIsNotCalledLost() throws {
    let result = checkLists([.strictSerializable], [txn("ax1", 0...1), txn("lx_", 2...3)])
    #expect(try example("lost-append", result).explanation.hasPrefix(#"An append to key "x" is missing"#))
    #expect(!result.explanations.contains("is lost"))
  }

  // MARK: Transactions in prose

  @Test func aTransactionIsWrittenAsItsMicroOperations() {
    let history = History(
      op(
        "txn", #"[["append",3,12],["r",3,null]]"#,
        result: #"[["append", 3, 12], ["r", 3, [1,2,3,4,5,6,12]]]"#, 0...1),
      op("txn", #"[["w","k",1],["r",4,null]]"#, 2...3))
    #expect(history[0].sentence == "`txn` of `append 3 12, r 3` on n0 at 0.000 s (operation 0)")
    #expect(history[1].phrase == "`append 3 12, r 3 [… 5,6,12]`")
    #expect(history[3].phrase == #"`w "k" 1, r 4 null`"#)
  }

  @Test(arguments: ["7", "[]", "[1,2]", #"[["drop",1,2]]"#, #"[["append",1]]"#, #"[["r",1,2],3]"#])
  func otherValuesAreNoTransactions(value: String) {
    #expect(History(op("txn", value, 0...1))[1].phrase == value)
  }
}

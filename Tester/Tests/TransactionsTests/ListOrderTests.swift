import EddyCheckers
import TesterSupport
import Testing

/// What follows from lists that show the order of a key's appends not at all, or in part.
@Suite(.threaded) struct ListOrderTests {
  private func isValid(_ model: ConsistencyModel, _ transactions: [Txn]) -> Bool {
    checkLists([model], transactions).validity == .valid
  }

  /// No order explains both lists, so neither is the order of the key. Which was read first tells nothing.
  @Test(arguments: [["lx1", "lx2"], ["lx2", "lx1"]])
  func nothingFollowsFromAKeyWhoseListsContradictEachOther(reads: [String]) {
    let transactions = [txn("ax1 ay1"), txn("ax2 ay2"), txn(reads[0]), txn("\(reads[1]) ly12")]
    expectEqual(checkLists([.readUncommitted], transactions).validity, .valid)
    expectEqual(checkLists([.readCommitted], transactions).names, ["incompatible-order"])
    expectEqual(checkLists([.serializable], transactions).names, ["incompatible-order"])
  }

  /// Whichever append came first, the other transaction missed something of the one that it followed.
  @Test(arguments: ListAppendCases.unreadAppends)
  func appendsThatNoReadShowsMustHaveAnOrderToo(transactions: [Txn]) {
    // The completions of the two transactions that append to y.
    let writers: [Int] = transactions.count == 2 ? [3, 2] : [5, 4]
    for model in [ConsistencyModel.snapshotIsolation, .consistentView, .parallelSnapshotIsolation] {
      let result = checkLists([model], transactions)
      expectEqual(result.proofOutlines, [ProofOutline("G-single-item", citing: writers)], "\(model)")
    }
    expectEqual(checkLists([.updateAtomic], transactions).names, ["missed-conflict"])
    expectTrue(isValid(.causalCerone, transactions))
  }

  /// The second transaction saw the first, so it appended later, and had read the key before.
  @Test func anAppendThatNoReadShowsMayBeALostUpdate() {
    let result = checkLists([.cursorStability], [txn("ay1 ax2"), txn("lx_ ly1 ax1")])
    expectEqual(result.names, ["lost-update"])
    expectTrue(isValid(.cursorStability, [txn("ay1 ax2"), txn("lx_ ax1"), txn("ly1")]))
  }

  /// A reader that lacks several appends of which it saw an effect.
  @Test(arguments: [
    [txn("ax1"), txn("lx1 ay3"), txn("ly3 lx_")],
    [txn("ax1"), txn("ax2"), txn("lx12 ay3"), txn("ly3 lx_")],
    [txn("ax1"), txn("ax2"), txn("ax3"), txn("lx123 ay3"), txn("ly3 lx1")],
    [txn("ax1"), txn("ax2"), txn("lx12 ay3"), txn("ly3 lx_ ax4"), txn("lx124")],
  ])
  func anEffectWithoutItsCauseIsFoundHoweverMuchIsMissing(transactions: [Txn]) {
    expectEqual(checkLists([.causalCerone], transactions).names, ["causality-violation"])
    expectTrue(isValid(.readAtomic, transactions))
  }
}

import EddyCheckers
import EddyHistory
import EddyNode
import TesterSupport

/// Checked list-append histories that both the asserting tests and the golden file use.
enum ListAppendCases {
  /// Appends of the elements to key x, each acknowledged before the next begins.
  static func appends(_ elements: ClosedRange<Int>) -> [Txn] {
    elements.map { txn("ax\($0)", 2 * $0...2 * $0 + 1) }
  }

  static var writeSkew: CheckResult {
    checkLists(
      [.serializable],
      [txn("ax1 ay1", 0...1), txn("lx1 ay2", 2...5), txn("ly1 ax2", 2...6), txn("lx12 ly12", 7...8)])
  }

  static var interleavedAppends: CheckResult {
    checkLists([.readUncommitted], [txn("ax1 ax3"), txn("ax2"), txn("lx1"), txn("lx123")])
  }

  static var chainOfAppends: CheckResult {
    let middle: [Txn] = (2...8).map { txn("ax\($0)") }
    return checkLists(
      [.readUncommitted], [txn("ax1 ay2")] + middle + [txn("ax9 ay1"), txn("lx123456789 ly12")])
  }

  static func lostAppend(_ model: ConsistencyModel) -> CheckResult {
    checkLists([model], appends(1...9) + [txn("lx12345689", 20...21)])
  }

  static var lostAppendAndInternalRead: CheckResult {
    checkLists([.serializable], [txn("ax1 lx_", 0...1), txn("ax9", 6...7), txn("lx9", 8...9)])
  }

  static var lostAppendAndIncompatibleOrder: CheckResult {
    checkLists([.serializable], [txn("ay1 ax1 ax3", 0...1), txn("ax9", 6...7), txn("lx39", 8...9)])
  }

  static var lostAppendAndWriteCycle: CheckResult {
    checkLists(
      [.serializable],
      [
        txn("ax1 ay1", 0...1), txn("ax2 ay2", 2...3), txn("ly12", 4...5), txn("ax9", 6...7),
        txn("lx29", 8...9),
      ])
  }

  /// A read misses an append that the read at the time `later` contains.
  static func staleRead(later: ClosedRange<Int>) -> CheckResult {
    checkLists([.strictSerializable], [txn("ax1", 0...1), txn("lx_", 2...3), txn("lx1", later)])
  }

  static var missingAppend: CheckResult {
    checkLists([.strictSerializable], [txn("ax1", 0...1), txn("lx_", 2...3)])
  }

  /// In each history the last transaction reads an element that was never appended.
  static var garbageReads: [[Txn]] {
    [[txn("ax1"), txn("lx12")], [txn("ax1 ax2"), txn("lx312")], [txn("lx9")]]
  }

  /// No read shows the order of the appends to y, and both orders are impossible.
  static var unreadAppends: [[Txn]] {
    [
      [txn("lx_ ay1"), txn("ly_ ay2 ax1")],
      [txn("lx_ ay1"), txn("ly_ ay2 ax1"), txn("az1"), txn("lz1")],
      [txn("ax1"), txn("lx1 lz_ ay1"), txn("lx1 ly_ ay2 az1")],
    ]
  }

  /// Neither order of the appends to d is impossible by itself. Each forbids both orders of the appends to e.
  static var twoCases: [Txn] { [txn("le_ ad1"), txn("le_ ad2"), txn("ld_ ae1"), txn("ld_ ae2")] }

  static func read(returning value: String) -> CheckResult {
    let history = History(
      op("txn", #"[["append",1,2]]"#, 0...1),
      op("txn", #"[["r",1,null]]"#, result: #"[["r",1,\#(value)]]"#, 2...3))
    return ListAppendChecker([.readUncommitted]).check(history)
  }

  static var noDependencies: CheckResult { checkLists([.serializable], [txn("ax1"), txn("ly_")]) }

  static var elementAppendedTwice: CheckResult {
    checkLists([.serializable], [txn("ax1"), txn("ax1"), txn("lx1")])
  }
}

/// Checked read-write register histories that both the asserting tests and the golden file use.
enum RWRegisterCases {
  static var interleavedWrites: CheckResult {
    check([.readUncommitted], [txn("rx1 wx10 rx3 wx11"), txn("wx1 rx1 rx10 wx2 wx3 rx3")])
  }

  static var nonrepeatableRead: CheckResult {
    check([.repeatableRead], [txn("wx1"), txn("wx2"), txn("rx1 rx2")])
  }

  static var vanishingWrite: CheckResult { check([.monotonicAtomicView], [txn("wx1"), txn("rx1 rx_")]) }

  static var unknownOutcome: CheckResult {
    check([.serializable], [txn("wx1 wy1", 0...1, .info), txn("rx1 ry_", 2...3)])
  }

  static var readSkew: CheckResult { check([.serializable], [txn("rx_ ry1", 0...3), txn("wy1 wx2", 1...2)]) }

  static var staleRead: CheckResult { check([.strictSerializable], [txn("wx1", 0...1), txn("rx_", 2...3)]) }
}

import EddyCheckers
import EddyHistory
import EddyNode
import TesterSupport
import Testing

/// Histories after Elle's `rw_register_test.clj`, Adya's thesis and Hermitage.
@Suite(.threaded) struct RWRegisterCheckerTests {
  /// The names that strict serializability, the strongest model, finds something under.
  private func names(_ transactions: Txn...) -> [String] { check([.strictSerializable], transactions).names }

  private func isValid(_ model: ConsistencyModel, _ transactions: [Txn]) -> Bool {
    check([model], transactions).validity == .valid
  }

  // MARK: Right histories

  @Test func aSerialHistoryIsStrictlySerializable() {
    let result = check(
      [.strictSerializable],
      [
        txn("rx_ wx1 wy1", 0...1), txn("rx1 ry1 wx2", 2...3), txn("ry1 wy2 rx2", 4...5),
        txn("rx2 ry2", 6...7),
      ])
    expectEqual(result.validity, .valid)
    expectEqual(result.detail("anomaly-types"), "[]")
    expectEqual(result.detail("not"), "absent")
  }

  static let rightHistories: [(String, [Txn])] = [
    (
      "concurrent transactions may take any order",
      [txn("wx1"), txn("rx_"), txn("rx1"), txn("rx1 wx2"), txn("rx2")]
    ),
    ("own intermediate writes may be read", [txn("wx1 rx1 wx2 rx2"), txn("rx2")]),
    ("a concurrent write may be missed", [txn("wx1", 0...2), txn("rx_", 1...3)]),
    ("an indeterminate write may be missed", [txn("wx1", 0...1, .info), txn("rx_", 2...3)]),
    ("a write that outlasts the read may be missed", [txn("rx_", 0...1), txn("wx1", 0...9)]),
    (
      "a transaction of unknown outcome that nobody read claims nothing",
      [txn("wx1 wy1", 0...1, .info), txn("wx2", 2...3), txn("rx2 ry_", 4...5)]
    ),
  ]

  @Test(arguments: rightHistories) func aRightHistoryHasNoAnomaly(rule: String, transactions: [Txn]) {
    expectEmpty(check([.strictSerializable], transactions).names)
  }

  @Test func anIndeterminateWriteMayBeReadOrNot() {
    for seen in ["1", "_"] {
      expectEmpty(names(txn("wx1", 0...1, .info), txn("rx\(seen) wy1", 2...3)))
      expectEmpty(names(txn("wx1", 0...1, nil), txn("rx\(seen) wy1", 2...3)))
    }
  }

  @Test func whatNobodyDependsOnIsUnknown() {
    expectEqual(check([.serializable], [txn("wx1 wy2"), txn("wx2 wy1")]).validity, .unknown)
    expectEqual(check([.serializable], []).validity, .unknown)
  }

  // MARK: Single reads

  @Test(arguments: [
    [txn("wx1", 0...9, .fail), txn("rx1")],
    [txn("rx_ wx1 wy1", 0...9, .fail), txn("ry1 wy2"), txn("ry2")],
  ])
  func readingOfAnAbortedTransactionIsG1a(transactions: [Txn]) {
    expectEqual(check([.readCommitted], transactions).names, ["G1a"])
    expectEmpty(check([.readUncommitted], transactions).names)
  }

  @Test(arguments: [
    [txn("wx1 wx2"), txn("rx1")],
    [txn("wx1 ry_ wx2 wx3", 0...9, .info), txn("wy1 rx2")],
    [txn("wx1 wx2", 0...9, nil), txn("rx1 wx3"), txn("rx3")],
  ])
  func readingWhatItsWriterOverwroteIsG1b(transactions: [Txn]) {
    expectEqual(check([.readCommitted], transactions).names, ["G1b"])
    expectEmpty(check([.readUncommitted], transactions).names)
  }

  @Test(arguments: ["wx1 rx_", "rx7 rx8", "wx1 rx7", "rx_ wx1 wx2 rx1", "rx_ rx7"])
  func forgettingWhatOneReadOrWroteIsInternal(steps: String) {
    let writers = [txn("wx7", 0...1), txn("rx7 wx8", 2...3)]
    expectContains(check([.readAtomic], writers + [txn(steps, 0...9)]).names, "internal")
    expectEqual(check([.cursorStability], writers + [txn(steps, 0...9)]).names, [])
  }

  @Test(arguments: ["rx5", "wx1 rx1 ry5"])
  func readingWhatNobodyWroteIsAGarbageRead(steps: String) {
    expectEqual(check([.readUncommitted], [txn(steps), txn("wz5")]).names, ["garbage-read"])
  }

  /// A node that carries out all writes of a transaction before its reads.
  @Test(arguments: [[txn("rx1 wx1"), txn("rx1")], [txn("wy1 rx2 wx2"), txn("ry1")]])
  func readingOnesOwnFutureIsCalledSo(transactions: [Txn]) {
    expectEqual(check([.readCommitted], transactions).names, ["future-read"])
    expectEmpty(check([.readUncommitted], transactions).names)
  }

  @Test func anAnswerToAnotherTransactionIsAltered() {
    for answer in [#"[["w","x",2]]"#, "[]", #"[["r","x",1]]"#, #"[["w","y",1]]"#] {
      let history = History(
        op("txn", #"[["w","x",1]]"#, result: answer, 0...1), op("txn", #"[["r","x",null]]"#, 2...3))
      expectEqual(RWRegisterChecker([.readUncommitted]).check(history).names, ["altered"], "\(answer)")
    }
    let respelled = History(op("txn", #"[["w","x",1]]"#, result: #"[ ["w", "\u0078", 1] ]"#, 0...1))
    expectEmpty(RWRegisterChecker([.readUncommitted]).check(respelled).names)
  }

  // MARK: Updates

  @Test(arguments: [
    [txn("wx0"), txn("rx0 wx1"), txn("rx0 wx2")],
    [txn("rx_ wx1"), txn("ry_ rx_ wx2"), txn("rx2")],
  ])
  func twoUpdatesOfOneVersionAreALostUpdate(transactions: [Txn]) {
    expectEqual(check([.cursorStability], transactions).names, ["lost-update"])
    expectEqual(check([.updateAtomic], transactions).names, ["lost-update"])
    expectEqual(check([.repeatableRead], transactions).names, ["lost-update", "G2-item"])
    expectTrue(isValid(.readAtomic, transactions))
  }

  @Test(arguments: [
    [txn("rx1 wx2"), txn("rx2 wx1")],
    [txn("rx3 wx1"), txn("rx1 wx2"), txn("rx2 wx3")],
  ])
  func versionsThatPrecedeEachOtherAreCyclic(transactions: [Txn]) {
    let result = check([.readUncommitted], transactions)
    expectEqual(result.names, ["cyclic-versions"])
    expectEqual(result.detail("not"), #"["read-uncommitted"]"#)
  }

  // MARK: Cycles

  @Test(arguments: [
    // Each overwrote a key that the other had written.
    [txn("ry9 wy1 wx1"), txn("rx1 wx2 wy9")],
    [txn("rz3 wz4 wx1"), txn("rx1 wx2 wy1"), txn("ry1 wy2 wz3")],
  ])
  func aCycleOfWritesIsG0(transactions: [Txn]) {
    expectEqual(check([.readUncommitted], transactions).names, ["G0"])
    expectContains(check([.strictSerializable], transactions).names, "G0")
  }

  /// Maelstrom's issue 56: both transactions wrote between writes of the other.
  @Test func writesBetweenEachOthersWritesAreG0() {
    expectEqual(RWRegisterCases.interleavedWrites.proofOutlines, [ProofOutline("G0", citing: [3, 2])])
    expectEqual(check([.readUncommitted], [txn("rx1 wx2 rx3 wx4"), txn("wx1 rx2 wx3")]).names, ["G0"])
  }

  @Test func writesWithoutReadsTellNoOrder() {
    expectEqual(check([.readUncommitted], [txn("wx1 wy2"), txn("wx2 wy1"), txn("rx1 ry1")]).validity, .valid)
  }

  static let cycles: [ExpectedAnomaly] = [
    ExpectedAnomaly(
      "a cycle of information is G1c",
      [txn("wx1 ry1"), txn("wy1 rx1")],
      [txn("wx1 rz1"), txn("rx1 wy1"), txn("ry1 wz1")],
      found: [.readCommitted: "G1c", .serializable: "G1c"],
      validUnder: [.readUncommitted]),
    // The second read of a key tells as much as the first.
    ExpectedAnomaly(
      "later reads of a key show what others wrote",
      [txn("rx1 wy1"), txn("ry_ ry1 wx1")],
      [txn("rx_ rx1 wy1"), txn("wx1 ry1")],
      [txn("wx2 rx1 wy1"), txn("wx1 ry1")],
      found: [.readCommitted: "G1c"],
      validUnder: [.readUncommitted]),
    ExpectedAnomaly(
      "antidependencies apart are G-nonadjacent",
      // Long fork: two writes are seen in different orders.
      [txn("wx1"), txn("wy1"), txn("rx1 ry_"), txn("rx_ ry1")],
      [txn("wx1 wa1"), txn("wy1 wb1"), txn("ra1 ry_"), txn("rx_ rb1")],
      found: [.snapshotIsolation: "G-nonadjacent-item", .serializable: "G-nonadjacent-item"],
      validUnder: [.parallelSnapshotIsolation, .forwardConsistentView]),
    ExpectedAnomaly(
      "antidependencies in a row are G2",
      // Write skew.
      [txn("rx_ ry_ wx1"), txn("rx_ ry_ wy1")],
      [txn("rx_ wy1"), txn("ry_ wz1"), txn("rz_ wx1")],
      [txn("wx1 wy1"), txn("rx1 ry1 wx2"), txn("ry1 rx1 wy2")],
      found: [.serializable: "G2-item", .repeatableRead: "G2-item", .updateSerializable: "G-update"],
      validUnder: [.snapshotIsolation]),
  ]

  @Test(arguments: cycles) func cyclesHaveTheirName(anomaly: ExpectedAnomaly) {
    anomaly.verify { check([$0], $1) }
  }

  @Test(arguments: [
    // Sees one write of a transaction and not the other.
    [txn("rx_ ry1"), txn("wy1 wx2")],
    [txn("ry1 wx1 wy2"), txn("rx1 ry1"), txn("wy1")],
    [txn("wx1 wy1"), txn("rx1 wx2 ry1 wy2"), txn("rx2 ry1")],
  ])
  func aCycleWithOneAntidependencyIsGSingle(transactions: [Txn]) {
    let result = check([.consistentView], transactions)
    expectEqual(result.names, ["G-single-item"])
    expectEqual(result.detail("not"), #"["parallel-snapshot-isolation","consistent-view","repeatable-read"]"#)
    expectEqual(check([.snapshotIsolation], transactions).names, ["G-single-item"])
    expectEqual(check([.readAtomic], transactions).names, ["fractured-read"])
    expectTrue(isValid(.readCommitted, transactions))
  }

  // MARK: Repeated reads

  @Test(arguments: [
    [txn("wx1"), txn("rx_ rx1")],
    [txn("wx1"), txn("rx1 rx_")],
    // Whichever of the two is older, one was overwritten when it was read, or the other was missed.
    [txn("wx1"), txn("wx2"), txn("rx1 ry_ rx2")],
    [txn("wx1"), txn("wx2"), txn("rx1 wy1 rx2 rx1")],
  ])
  func aReadThatDoesNotRepeatIsGSingle(transactions: [Txn]) {
    for model in [
      ConsistencyModel.repeatableRead, .consistentView, .forwardConsistentView, .updateSerializable,
    ] {
      expectEqual(check([model], transactions).names, ["G-single-item"], "\(model)")
    }
    expectEqual(check([.cursorStability], transactions).names, [])
  }

  @Test func twoValuesOfOneKeyAreExplainedWithoutTheirOrder() {
    expectEqual(
      RWRegisterCases.nonrepeatableRead.proofOutlines, [ProofOutline("G-single-item", citing: [5, 4, 3])])
  }

  /// Once a transaction has seen a write, an older version of the same key is as much a step back as one of another key.
  @Test func goingBackToAnOlderVersionIsNoMonotonicView() {
    expectEqual(
      RWRegisterCases.vanishingWrite.proofOutlines,
      [
        ProofOutline("observed-transaction-vanishes", citing: [3, 2])
      ])
    expectTrue(isValid(.monotonicAtomicView, [txn("wx1"), txn("rx_ rx1")]))
  }

  // MARK: Processes and real time

  static let cyclesOverTime: [ExpectedAnomaly] = [
    ExpectedAnomaly(
      "missing what was there before is G-single against real time",
      [txn("wx1", 0...1), txn("rx_", 2...3)],
      [txn("wx1", 0...9), txn("rx1", 2...3), txn("rx_", 4...5)],
      found: [
        .strictSerializable: "G-single-item-realtime", .strongSnapshotIsolation: "G-single-item-realtime",
      ],
      validUnder: [.serializable]),
    ExpectedAnomaly(
      "missing what the process knew is G-single against its session",
      [txn("wx1", 0...1, by: 1), txn("rx_", 2...3, by: 1)],
      [txn("wx1", 0...1, by: 1), txn("rx1", 2...3, by: 2), txn("rx_", 4...5, by: 2)],
      found: [
        .strongSessionSnapshotIsolation: "G-single-item-process",
        .strongSessionSerializable: "G-single-item-process",
      ],
      validUnder: [.serializable]),
    ExpectedAnomaly(
      "reading the future is G1c against process and real time",
      // Reads what is written only later.
      [txn("rx1", 0...1, by: 1), txn("wx1", 2...3, by: 1)],
      [txn("rx1 wy1", 0...1, by: 1), txn("ry1 wz1", 0...1, by: 2), txn("wx1", 2...3, by: 2)],
      found: [.strongReadCommitted: "G1c-realtime", .strongSessionReadCommitted: "G1c-process"],
      validUnder: [.serializable, .strongReadUncommitted]),
    ExpectedAnomaly(
      "overwriting the future is G0 against process and real time",
      [txn("rx1 wx2", 0...1, by: 1), txn("wx1", 2...3, by: 1)],
      [txn("rx1 wx2 wy1", 0...1, by: 1), txn("ry1 wy2", 2...3, by: 1), txn("wx1", 4...5, by: 1)],
      found: [.strongReadUncommitted: "G0-realtime", .strongSessionReadUncommitted: "G0-process"],
      validUnder: [.readCommitted]),
    ExpectedAnomaly(
      "a long fork over several transactions is G-nonadjacent against processes",
      [
        txn("wx1", 0...1, by: 1), txn("wy1", 0...1, by: 2), txn("rx1", 2...3, by: 3),
        txn("ry_", 4...5, by: 3),
        txn("ry1", 2...3, by: 4), txn("rx_", 4...5, by: 4),
      ],
      [
        txn("wx1", 0...1, by: 1), txn("wy1", 0...1, by: 2), txn("rx1", 0...3, by: 3),
        txn("rz_", 3...4, by: 3),
        txn("ry_", 4...5, by: 3), txn("ry1", 0...3, by: 4), txn("rx_", 4...5, by: 4),
      ],
      found: [.strongSessionSnapshotIsolation: "G-nonadjacent-item-process"],
      validUnder: [.serializable]),
    ExpectedAnomaly(
      "antidependencies apart are G-nonadjacent against real time",
      // The last one misses what the first two show to be older than what it follows in time.
      [txn("wy1 wa1", 0...9), txn("ra1 rz_", 0...9), txn("wz1", 0...1), txn("ry_", 2...3)],
      [
        txn("wy1", 0...9), txn("ry1 wa1", 0...9), txn("ra1 rz_", 0...9), txn("wz1", 0...1), txn("ry_", 2...3),
      ],
      found: [
        .strongSnapshotIsolation: "G-nonadjacent-item-realtime",
        .strictSerializable: "G-nonadjacent-item-realtime",
      ],
      validUnder: [.serializable]),
    ExpectedAnomaly(
      "write skew over time is G2 against process and real time",
      [txn("wx1", 0...1, by: 1), txn("rx_ wy1", 0...9, by: 2), txn("ry_", 2...3, by: 1)],
      [
        txn("wx1", 0...1, by: 1), txn("ra_", 2...3, by: 1), txn("rx_ wy1", 0...9, by: 2),
        txn("ry_", 4...5, by: 1),
      ],
      found: [.strictSerializable: "G2-item-realtime", .strongSessionSerializable: "G2-item-process"],
      validUnder: [.strongSnapshotIsolation, .serializable]),
  ]

  @Test(arguments: cyclesOverTime) func cyclesAgainstProcessesAndTimeHaveTheirName(anomaly: ExpectedAnomaly) {
    anomaly.verify { check([$0], $1) }
  }

  @Test func otherProcessesMayMissWhatOneKnows() {
    let transactions = [txn("wx1", 0...1, by: 1), txn("rx_ ry1", 2...3, by: 2), txn("wy1", 2...3, by: 3)]
    expectTrue(isValid(.strongSessionSerializable, transactions))
    expectEqual(check([.strictSerializable], transactions).names, ["G-single-item-realtime"])
  }

  // MARK: Transactions of unknown outcome

  /// What was read has committed: its writes are part of the order, with and without an `info` entry.
  @Test(arguments: [Operation.Kind.info, nil])
  func aTransactionOfUnknownOutcomeThatWasReadHasItsPlaceInTheOrder(outcome: Operation.Kind?) {
    // Sees one of its writes and not the other.
    expectEqual(names(txn("wx1 wy1", 0...1, outcome), txn("rx1 ry_", 2...3)), ["G-single-item"])
    // It was read before it was invoked.
    expectEqual(names(txn("rx1", 0...1), txn("wx1", 2...3, outcome)), ["G1c-realtime"])
    // Two see it and another write in different orders.
    expectEqual(
      check(
        [.snapshotIsolation],
        [txn("wx1", 0...9, outcome), txn("wy1"), txn("rx1 ry_"), txn("rx_ ry1")]
      ).names, ["G-nonadjacent-item"])
    // It missed what was there before: nobody knows, for what it read is unknown.
    expectEmpty(names(txn("wx1", 0...1), txn("rx_ wy1", 2...3, outcome), txn("ry1", 4...5)))
  }

  @Test func aTransactionOfUnknownOutcomeMayTakeEffectLongAfterItsEnd() {
    expectEmpty(
      names(txn("wx1", 0...1, .info), txn("rx_", 2...3), txn("rx1", 4...5), txn("rx1 wx2", 6...7)))
    // Once seen it must not be missed.
    expectEqual(
      names(txn("wx1", 0...1, .info), txn("rx1", 2...3), txn("rx_", 4...5)), ["G-single-item-realtime"])
  }

  /// Under read-uncommitted a read proves no commit: it may have been dirty.
  @Test func whereDirtyReadsAreAllowedAReadProvesNothing() {
    let overwritten = [txn("rx1 wx2", 0...1), txn("wx1", 2...3, .info)]
    expectEmpty(check([.strongReadUncommitted], overwritten).names)
    expectEqual(check([.strongReadCommitted], overwritten).names, ["G0-realtime"])
  }

  @Test func aTransactionOfUnknownOutcomeIsCited() {
    expectEqual(
      RWRegisterCases.unknownOutcome.proofOutlines, [ProofOutline("G-single-item", citing: [3, 1])])
  }

  // MARK: Cited operations

  @Test func aCycleIsExplainedWithItsOperations() {
    expectEqual(RWRegisterCases.readSkew.proofOutlines, [ProofOutline("G-single-item", citing: [3, 2])])
  }

  @Test func aRealTimeEdgeCitesBothTransactions() {
    expectEqual(
      RWRegisterCases.staleRead.proofOutlines, [ProofOutline("G-single-item-realtime", citing: [3, 1])])
  }
}

import EddyCheckers
import EddyHistory
import EddyNode
import EddyTiming
import TesterSupport
import Testing

/// Each model against the histories that define it: those that it forbids and those that it allows.
@Suite(.threaded) struct ConsistencyModelTests {
  /// A history and the weakest models that forbid it.
  struct Phenomenon: Sendable, CustomTestStringConvertible {
    var name: String
    /// Transactions over registers, and over lists.
    var histories: [[Txn]]
    var forbidden: [ConsistencyModel]

    init(_ name: String, _ histories: [Txn]..., by forbidden: [ConsistencyModel]) {
      (self.name, self.histories, self.forbidden) = (name, histories, forbidden)
    }

    var testDescription: String { name }
  }

  /// After Adya's thesis, Bailis et al., "Highly available transactions", and Cerone, Bernardi and Gotsman.
  static let phenomena = [
    Phenomenon(
      "dirty write", [txn("ry9 wy1 wx1"), txn("rx1 wx2 wy9")],
      [txn("ax1 ay1"), txn("ax2 ay2"), txn("lx12 ly21")], by: [.readUncommitted]),
    Phenomenon(
      "aborted read", [txn("wx1", .fail), txn("rx1"), txn("wy1"), txn("ry1")],
      [txn("ax1", .fail), txn("lx1")],
      by: [.readCommitted]),
    Phenomenon(
      "intermediate read", [txn("wx1 wx2"), txn("rx1")], [txn("ax1 ax2"), txn("lx1")], by: [.readCommitted]),
    Phenomenon(
      "circular information", [txn("wx1 ry1"), txn("wy1 rx1")], [txn("ax1 ly1"), txn("ay1 lx1")],
      by: [.readCommitted]),
    Phenomenon(
      "observed transaction vanishes", [txn("wx1 wy1"), txn("rx1 ry_")], [txn("ax1 ay1"), txn("lx1 ly_")],
      [txn("wx1 wy1"), txn("rx1 wx2 ry1 wy2"), txn("rx2 ry1")],
      [txn("wx1 wy1"), txn("wx2 wy2"), txn("rx1 ry2 rx1")],
      by: [.monotonicAtomicView]),
    Phenomenon(
      "fractured read", [txn("wx1 wy1"), txn("rx_ ry1")], [txn("ax1 ay1"), txn("lx_ ly1")],
      [txn("wx1 wy1"), txn("wx2 wy2"), txn("rx1 ry2")], by: [.readAtomic, .consistentView, .repeatableRead]),
    Phenomenon(
      "effect without cause", [txn("wx1"), txn("rx1 wy1"), txn("rx_ ry1")],
      [txn("ax1"), txn("lx1 ay1"), txn("lx_ ly1")], by: [.causalCerone, .consistentView, .repeatableRead]),
    Phenomenon(
      "long fork", [txn("wx1"), txn("wy1"), txn("rx1 ry_"), txn("rx_ ry1")],
      [txn("ax1"), txn("ay1"), txn("lx1 ly_"), txn("lx_ ly1")], by: [.prefix, .repeatableRead]),
    Phenomenon(
      "lost update", [txn("rx_ wx1"), txn("rx_ wx2")], [txn("lx_ ax1"), txn("lx_ ax2"), txn("lx12")],
      [txn("lx_ ax2"), txn("ax1"), txn("lx12")], by: [.cursorStability, .updateAtomic]),
    Phenomenon(
      "conflict without its other writes", [txn("ax1 ay1"), txn("ly_ ax2"), txn("lx12 ly1")],
      by: [.updateAtomic, .consistentView, .repeatableRead]),
    Phenomenon(
      "conflict without those before it",
      [txn("ax1 ay1"), txn("ax2 az1"), txn("ly_ az2"), txn("lx12 lz12 ly1")],
      by: [.parallelSnapshotIsolation, .consistentView, .repeatableRead]),
    Phenomenon(
      "conflicts in two orders",
      [txn("la_ ay2"), txn("aa1 ax1"), txn("lb_ ax2"), txn("ab1 ay1"), txn("lx12 ly12 la1 lb1")],
      by: [.snapshotIsolation, .updateSerializable, .repeatableRead]),
    Phenomenon(
      "write skew", [txn("rx_ ry_ wx1"), txn("rx_ ry_ wy1")], [txn("lx_ ly_ ax1"), txn("lx_ ly_ ay1")],
      by: [.repeatableRead, .updateSerializable]),
    Phenomenon(
      "own write is missed", [txn("wx1 rx_"), txn("wy1"), txn("ry1")],
      [txn("ax1 lx_"), txn("ay1"), txn("ly1")],
      by: [.readAtomic]),
    Phenomenon(
      "own process is missed", [txn("wx1", 0...1, by: 1), txn("rx_", 2...3, by: 1)],
      [txn("ax1", 0...1, by: 1), txn("lx_", 2...3, by: 1)],
      [txn("wx1", 0...1, by: 1), txn("wx2", 2...3, by: 1), txn("rx1", 4...5, by: 1)],
      by: [.readYourWrites]),
    Phenomenon(
      "a read goes back", [txn("wx1"), txn("rx1", 0...1, by: 1), txn("rx_", 2...3, by: 1)],
      [txn("ax1"), txn("ax2"), txn("lx12", 0...1, by: 1), txn("lx1", 2...3, by: 1)],
      [txn("wx1"), txn("wx2"), txn("rx1", 0...1, by: 1), txn("rx2", 2...3, by: 1), txn("rx1", 4...5, by: 1)],
      by: [.monotonicReads]),
    Phenomenon(
      "a reply without its post",
      [
        txn("wx1", 0...1, by: 1), txn("wy1", 2...3, by: 1), txn("ry1", 2...3, by: 2),
        txn("rx_", 4...5, by: 2),
      ],
      [
        txn("ax1", 0...1, by: 1), txn("ay1", 2...3, by: 1), txn("ly1", 2...3, by: 2),
        txn("lx_", 4...5, by: 2),
      ],
      by: [.causal]),
    Phenomenon(
      "past is missed", [txn("wx1", 0...1), txn("rx_", 2...3)], [txn("ax1", 0...1), txn("lx_", 2...3)],
      [txn("wx1", 0...1), txn("wx2", 2...3), txn("rx1", 4...5)],
      [txn("wx1", 0...9), txn("wx2", 0...9), txn("rx1", 10...11), txn("rx2", 12...13), txn("rx1", 14...15)],
      by: [.strongSnapshotIsolation]),
    Phenomenon(
      "own future is read", [txn("rx1", 0...1, by: 1), txn("wx1", 2...3, by: 1)],
      [txn("lx1", 0...1, by: 1), txn("ax1", 2...3, by: 1)], by: [.strongSessionReadCommitted]),
    Phenomenon(
      "future is read", [txn("rx1", 0...1), txn("wx1", 2...3)], [txn("lx1", 0...1), txn("ax1", 2...3)],
      by: [.strongReadCommitted]),
    Phenomenon(
      "own future is overwritten", [txn("rx1 wx2", 0...1, by: 1), txn("wx1", 2...3, by: 1)],
      [txn("ax2", 0...1, by: 1), txn("ax1", 2...3, by: 1), txn("lx12")], by: [.strongSessionReadUncommitted]),
    Phenomenon(
      "future is overwritten", [txn("rx1 wx2", 0...1), txn("wx1", 2...3)],
      [txn("ax2", 0...1), txn("ax1", 2...3), txn("lx12")], by: [.strongReadUncommitted]),
    Phenomenon(
      "write skew in a process",
      [txn("wx1", 0...1, by: 1), txn("rx_ wy1", 0...9, by: 2), txn("ry_", 2...3, by: 1)],
      [txn("ax1", 0...1, by: 1), txn("lx_ ay1", 0...9, by: 2), txn("ly_", 2...3, by: 1)],
      by: [.strongSessionSerializable]),
    Phenomenon(
      "write skew over time", [txn("wx1", 0...1), txn("rx_ wy1", 0...9), txn("ry_", 2...3)],
      [txn("ax1", 0...1), txn("lx_ ay1", 0...9), txn("ly_", 2...3)], by: [.strictSerializable]),
  ]

  static let commonPhenomena = [
    "dirty write", "aborted read", "long fork", "lost update", "write skew", "past is missed",
    "a reply without its post",
  ]

  @Test(arguments: phenomena.filter { commonPhenomena.contains($0.name) })
  func aModelForbidsWhatDefinesItAndNoMore(phenomenon: Phenomenon) {
    for history in phenomenon.histories {
      let isList = history.contains(where: \.isOverLists)
      for model in ConsistencyModel.allCases {
        let result = isList ? checkLists([model], history) : check([model], history)
        let isForbidden = phenomenon.forbidden.contains { $0.isImplied(by: model) }
        expectEqual(
          result.validity == .invalid, isForbidden,
          "\(model.rawValue): \(history.map(\.steps)) \(result.names)")
      }
    }
  }

  /// A model keeps what it demands beside one that orders more and forbids less against it.
  @Test(arguments: [
    [txn("ax1", 0...1, by: 1), txn("lx_", 2...3, by: 1)],
    [txn("wx1", 0...1, by: 1), txn("rx_", 2...3, by: 1)],
    [txn("wx1", 0...1, by: 1), txn("wx2", 2...3, by: 1), txn("rx1", 4...5, by: 1)],
  ])
  func aFurtherModelOnlyForbidsMore(transactions: [Txn]) {
    let judge = transactions.contains(where: \.isOverLists) ? checkLists : check
    for model in [ConsistencyModel.strongSessionSerializable, .strongSessionSnapshotIsolation] {
      expectEqual(judge([model], transactions).names, ["G-single-item-process"])
      for other in ConsistencyModel.allCases {
        expectEqual(judge([model, other], transactions).validity, .invalid, "\(model) and \(other)")
        expectEqual(judge([other, model], transactions).validity, .invalid, "\(other) and \(model)")
      }
    }
  }

  /// Elle has other names for them, under models that forbid more.
  @Test(
    arguments: [
      ("effect without cause", .causalCerone), ("long fork", .prefix), ("write skew", .updateSerializable),
    ] as [(String, ConsistencyModel)])
  func whatMaelstromDoesNotLookForSaysSo(name: String, model: ConsistencyModel) throws {
    let phenomenon = try require(Self.phenomena.first { $0.name == name })
    let history = try require(phenomenon.histories.first { $0.contains(where: \.isOverLists) })
    func remarks(_ model: ConsistencyModel) -> [Bool] {
      checkLists([model], history).anomalies.map {
        $0.explanation.hasSuffix("Maelstrom does not check for this anomaly.")
      }
    }
    expectEqual(remarks(model), [true])
    expectEqual(remarks(.serializable), [false])
  }

  @Test func everyModelForbidsSomethingThatAWeakerOneAllows() {
    // Adya's two models of single reads are judged by what they share with monotonic-atomic-view, unless a stronger one holds.
    let named = Set(Self.phenomena.flatMap(\.forbidden))
    expectAtLeast(named.count, 21)
    for model in [ConsistencyModel.monotonicView, .monotonicSnapshotRead] {
      let result = checkLists([model], [txn("ax1"), txn("lx1")])
      expectEqual(result.validity, .valid)
      let skew = [txn("ax1"), txn("ay1"), txn("lx1 ly"), txn("lx ly1")]
      expectContains(checkLists([model], skew).reason, model.rawValue)
    }
  }

  // MARK: Against the definitions

  /// Of registers the order of writes is often unknown. No right history may be accused, and for read-atomic every
  /// wrong one must be found.
  @Test(arguments: [UInt64(0)], [36])
  func registersAreJudgedAsTheAxiomsDemand(seed: UInt64, histories: Int) {
    var random = SeededGenerator(seed: 500 + seed)
    var (wrong, found) = (0, 0)
    for _ in 0..<histories {
      let transactions = Self.registers(&random)
      for (model, isSatisfied) in VisibilityReference(transactions).verdicts {
        let result = check([model], transactions)
        let script = "\(model.rawValue): \(transactions.map(\.steps)) \(result.names)"
        if isSatisfied { expectNotEqual(result.validity, .invalid, "\(script)") }
        if !isSatisfied, model == .readAtomic { expectEqual(result.validity, .invalid, "\(script)") }
        // What is not found is not called proven.
        if !isSatisfied { #expect(result.validity != .valid || result.remark != nil, "\(script)") }
        wrong += isSatisfied ? 0 : 1
        found += result.validity == .invalid ? 1 : 0
      }
      let isStrict = VisibilityReference(transactions, isOrdered: true).isSatisfied([.everything])
      let strict = check([.strictSerializable], transactions)
      if isStrict { expectNotEqual(strict.validity, .invalid, "\(transactions) \(strict.names)") }
      if !isStrict { #expect(strict.validity != .valid || strict.remark != nil, "\(transactions)") }
    }
    expectGreater(wrong, histories * 2 / 3, "\(found) of \(wrong)")
    expectGreater(found * 10, wrong * 9, "\(found) of \(wrong)")
  }

  /// Three or four transactions of one to three steps, each reading what some transaction before or after it wrote.
  private static func registers(_ random: inout SeededGenerator) -> [Txn] {
    var next = 0
    let plans = (0..<3 + random.below(2)).map { _ in
      (0..<1 + random.below(3)).map { _ -> String in
        let key = random.below(2) == 0 ? "x" : "y"
        guard random.below(2) == 0 else { return "r\(key)" }
        next += 1
        return "w\(key)\(next)"
      }
    }
    let written = plans.joined().filter { $0.first == "w" }
    return plans.map { steps in
      var known: [Character: String] = [:]
      let texts = steps.map { step -> String in
        let key = step.dropFirst().first!
        if step.first == "w" {
          known[key] = String(step.dropFirst(2))
          return step
        }
        let values = ["_"] + written.filter { $0.dropFirst().first == key }.map { String($0.dropFirst(2)) }
        let value = known[key] ?? values[random.below(values.count)]
        known[key] = value
        return "\(step)\(value)"
      }
      let start = random.below(12)
      return txn(texts.joined(separator: " "), start...start + 1 + random.below(6))
    }
  }
}

extension Txn {
  /// Whether the transaction reads or appends to lists.
  fileprivate var isOverLists: Bool { "la".contains(steps.first!) }
}

import EddyCheckers
import EddyHistory
import EddyNode
import TesterSupport
import Testing

/// The explanations of counters, sets and ids against their histories.
@Suite(.threaded) struct SumAndSetExplanationTests {
  /// The terms of each line can be added up, and give what the history has.
  @Test(arguments: [4, 40, 400])
  func aWrongSumListsItsAdds(count: Int) throws {
    var random = SeededGenerator(seed: UInt64(count))
    let amounts = (0..<count).map { _ in 1 + random.below(4) }
    let adds = amounts.enumerated().map { add("\($1)", (2 * $0)...(2 * $0 + 1), on: "n\($0 % 30)") }
    let sum = amounts.reduce(0, +)
    let result = CounterChecker().check(History(adds + [finalRead("\(sum + 1)", 2000...2001)]))
    let example = try require(result.anomalies.first?.examples.first)
    let (claim, steps, _) = example.parts
    let terms = steps.flatMap { step in
      step.matches(of: /(\d+) × (\d+)/).map { Int($0.1)! * Int($0.2)! }
        + step.matches(of: /^A client added (\d+)/).map { Int($0.1)! }
    }
    expectEqual(terms.reduce(0, +), sum)
    expectAtMost(steps.count, 25)
    expectEach(steps) { $0.contains(/operation \d/) }
    expectContains(claim, "1 too high")
    expectEqual(example.operations.count, count == 4 ? 5 : 1)
  }

  static var impossibleSum: CheckResult {
    let history = History(
      add("2", 0...1), add("3", 2...3, .info), add("9", 2...3, .fail), read("4", 4...5), add("4", 6...7),
      finalRead("6", 8...9))
    return CounterChecker().check(history)
  }

  @Test func anImpossibleSumListsTheAddsUntilThen() throws {
    let result = Self.impossibleSum
    expectEqual(result.names, ["impossible-sum"])
    let example = try require(result.anomalies.first?.examples.first)
    expectEqual(example.parts.steps.count, 2)
    expectEqual(example.operations, [7, 1, 2])
  }

  /// A final read that misses `count` adds.
  static func missingAdds(of amount: String, on node: String, count: Int) -> CheckResult {
    let missing = (0..<count).map { add(amount, $0...$0, on: node) }
    let history = History(missing + [add("3", 4...5, on: "n1"), finalRead("3", 8...9, on: "n1")])
    return CounterChecker().check(history)
  }

  static let missingAddsCases: [(String, String, Int)] = [("2", "n0", 3), ("-2", "n1", 3), ("2", "n0", 1)]

  @Test(arguments: SumAndSetExplanationTests.missingAddsCases)
  func missingAddsAreCited(amount: String, node: String, count: Int) {
    let result = Self.missingAdds(of: amount, on: node, count: count)
    let expected: [Int] = count == 3 ? [9, 1, 3, 5, 7] : [5, 1, 3]
    expectEqual(result.names, ["wrong-sum"])
    expectEqual(result.operationsOfExamples, [expected])
  }

  /// n1 has a value at the end, and n0 does not.
  ///
  /// - Parameter isLast: Whether n0 reads last.
  static func lostOnOneNode(isLast: Bool) -> CheckResult {
    let history = History(
      add("0", 0...1, on: "n1"), finalRead("[]", isLast ? 12...13 : 10...11),
      finalRead("[0]", isLast ? 10...11 : 12...13, on: "n1"))
    return SetFullChecker(add: "add").check(history)
  }

  /// Whichever node reads last.
  @Test(arguments: [true, false])
  func aValueThatAnotherNodeHasIsLostOnOneNode(isLast: Bool) {
    let result = Self.lostOnOneNode(isLast: isLast)
    let expected: [Int] = isLast ? [4, 1, 0, 2] : [2, 1, 0, 4]
    expectEqual(result.names, ["lost"])
    expectEqual(result.operationsOfExamples, [expected])
  }

  /// Timestamps in milliseconds, timestamps in seconds, and a counter on each node.
  static let collidingIDs: [[Int]] = [
    [1_767_225_600_000, 1_767_225_600_000, 1_767_225_603_000, 1_767_225_603_000],
    [1_767_225_600, 1_767_225_600, 1_767_225_603, 1_767_225_603], [1, 1, 2, 2],
  ]

  /// Two nodes generate an ID each, and again three seconds later.
  static func collisions(of ids: [Int]) -> CheckResult {
    let spans = ids.enumerated().map {
      op("generate", result: "\($1)", ($0 / 2 * 3000)...($0 / 2 * 3000), on: "n\($0 % 2)")
    }
    return UniqueIDsChecker().check(History(spans))
  }

  @Test(arguments: SumAndSetExplanationTests.collidingIDs)
  func idsThatCollideAcrossNodesAreDuplicates(ids: [Int]) {
    let result = Self.collisions(of: ids)
    expectEqual(result.names, ["duplicated"])
    expectEqual(result.countsOfAnomalies, [2])
    expectEqual(result.operationsOfExamples, [[3, 1], [7, 5]])
  }
}

import EddyCheckers
import EddyHistory
import EddyNode
import HistoryScripts
import Testing

/// The accounts of counters, sets and ids against their histories.
@Suite struct AccountsOfSumsAndSetsTests {
  /// The terms of each line can be added up, and give what the history has.
  @Test(arguments: [4, 40, 400])
  func aWrongSumListsItsAdds(count: Int) throws {
    var random = SeededGenerator(seed: UInt64(count))
    let amounts = (0..<count).map { _ in 1 + random.below(4) }
    let adds = amounts.enumerated().map { add("\($1)", (2 * $0)...(2 * $0 + 1), on: "n\($0 % 30)") }
    let sum = amounts.reduce(0, +)
    let result = CounterChecker().check(History(adds + [finalRead("\(sum + 1)", 2000...2001)]))
    let example = try #require(result.anomalies.first?.examples.first)
    let (claim, steps, _) = example.parts
    let terms = steps.flatMap { step in
      step.matches(of: /(\d+) × (\d+)/).map { Int($0.1)! * Int($0.2)! }
        + step.matches(of: /^(\d+) was added/).map { Int($0.1)! }
    }
    #expect(terms.reduce(0, +) == sum)
    #expect(steps.count <= 25 && steps.allSatisfy { $0.contains(/operation \d/) })
    #expect(claim.contains("1 too high"))
    #expect(example.operations.count == (count == 4 ? 5 : 1))
  }

  @Test func anImpossibleSumListsTheAddsUntilThen() throws {
    let history = History(
      add("2", 0...1), add("3", 2...3, .info), add("9", 2...3, .fail), read("4", 4...5), add("4", 6...7),
      finalRead("6", 8...9))
    let example = try #require(CounterChecker().check(history).anomalies.first?.examples.first)
    #expect(
      example.parts.steps == [
        "2 was added on n0 at 0.001 s (operation 1).",
        "3 may have been added on n0 at 0.002 s (operation 2).",
      ])
    #expect(example.operations == [7, 1, 2])
  }

  @Test(arguments: [
    ("2", "n0", 3, "The read has the sum of the adds on n1 alone."),
    ("-2", "n1", 3, "The read has the sum of the positive adds alone."),
    ("2", "n0", 1, nil),
  ])
  func aKindOfAddsThatIsMissingIsNamed(amount: String, node: String, count: Int, remark: String?) {
    let missing = (0..<count).map { add(amount, $0...$0, on: node) }
    let history = History(missing + [add("3", 4...5, on: "n1"), finalRead("3", 8...9, on: "n1")])
    #expect(
      CounterChecker().check(history).explanations.firstMatch(of: /The read has the sum.*?\./).map {
        String($0.0)
      }
        == remark)
  }

  /// Whichever node reads last.
  @Test(arguments: [true, false])
  func aValueThatAnotherNodeHasIsLostOnOneNode(isLast: Bool) {
    let history = History(
      add("0", 0...1, on: "n1"), finalRead("[]", isLast ? 12...13 : 10...11),
      finalRead("[0]", isLast ? 10...11 : 12...13, on: "n1"))
    let text = SetFullChecker(add: "add").check(history).explanations
    #expect(text.hasPrefix("0 is lost on n0: "))
    #expect(text.contains("The final read invoked on n1 "))
  }

  @Test(arguments: [
    (
      [1_767_225_600_000, 1_767_225_600_000, 1_767_225_603_000, 1_767_225_603_000], "the time in milliseconds"
    ),
    ([1_767_225_600, 1_767_225_600, 1_767_225_603, 1_767_225_603], "the time in seconds"),
    ([1, 1, 2, 2], "the ids lack a part that tells the nodes apart"),
  ])
  func idsThatHaveSomethingInCommonAreNamedSo(ids: [Int], pattern: String) {
    let spans = ids.enumerated().map {
      op("generate", result: "\($1)", ($0 / 2 * 3000)...($0 / 2 * 3000), on: "n\($0 % 2)")
    }
    #expect(UniqueIDsChecker().check(History(spans)).anomalies.first?.explanation.contains(pattern) == true)
  }
}

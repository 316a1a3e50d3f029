import EddyCheckers
import EddyHistory
import EddyNode
import TesterSupport
import Testing

/// Histories of runs with `--no-heal`, in which n0 and n1 are connected, n2 is cut off and n3 is down.
@Suite(.threaded) struct LastingFaultCheckerTests {
  private func history(components: String = #"[["n0","n1"],["n2"]]"#, _ spans: Span...) -> History {
    let entry = Operation.nemesis(
      "no-heal", 100, #"{"components":\#(components),"down":["n3"],"cut-links":2}"#)
    let operations = Array(History(spans))
    return History(
      operations.filter { $0.time < entry.time } + [entry] + operations.filter { $0.time >= entry.time })
  }

  private var failedFinalRead: Results {
    var failed = op("txn", #"[["r",1,null]]"#, 200...201, on: "n1", .fail)
    failed.isFinal = true
    return Results(history: history(finalTransaction(1, on: "n0"), failed), workload: StatsChecker())
  }

  @Test func aNodeWhoseFinalReadsFailMakesTheVerdictUnknown() {
    let results = failedFinalRead
    expectEqual(results.validity, .unknown)
    expectEmpty(results.anomalies)
  }

  private func finalTransaction(_ value: Int, on node: String) -> Span {
    var span = op("txn", #"[["r",1,null]]"#, result: #"[["r",1,\#(value)]]"#, 200...201, on: node)
    span.isFinal = true
    return span
  }

  @Test func aSetNeedsOnlyTheElementsOfItsComponent() {
    let result = SetFullChecker(add: "add").check(
      history(
        add("1", 0...1), add("2", 0...1, on: "n2"), add("3", 0...1, on: "n3"), finalRead("[1]", 200...201),
        finalRead("[1]", 200...201, on: "n1"), finalRead("[2]", 200...201, on: "n2")))
    expectEqual(result.validity, .valid, "\(result.explanations)")
  }

  @Test func anElementThatAConnectedNodeHasAcknowledgedOrReturnedIsRequired() {
    let result = lostInComponent
    expectEqual(result.detail("lost"), "[1,3]")
    expectEqual(result.names, ["lost"])
    expectEqual(result.countsOfAnomalies, [2])
    expectEqual(result.operationsOfExamples, [[8, 2, 0, 7], [8, 5, 1, 7]])
  }

  @Test(arguments: [(1, true), (11, true), (111, true), (110, false), (0, false)])
  func aSumMustIncludeTheAddsOfItsComponent(sum: Int, isValid: Bool) {
    let result = CounterChecker().check(
      history(
        add("1", 0...1), add("10", 0...1, on: "n2"), add("100", 0...1, on: "n3"),
        finalRead("\(sum)", 200...201, on: "n1"), finalRead("10", 200...201, on: "n2")))
    expectEqual(result.names, isValid ? [] : ["wrong-sum"])
  }

  @Test(arguments: [("100", 1, false), ("100", 101, true), ("-100", -99, true)])
  func anAddThatAConnectedNodeHasCountedIsRequired(delta: String, sum: Int, isValid: Bool) {
    let seen = delta == "100" ? "101" : "1"
    let result = CounterChecker().check(
      history(
        add("1", 0...1), add(delta, 0...1, on: "n3"), read(seen, 5...6), finalRead(seen, 200...201),
        finalRead("\(sum)", 200...201, on: "n1"), finalRead("0", 200...201, on: "n2")))
    expectEqual(result.names, isValid ? [] : ["diverged"])
  }

  @Test(arguments: [4, 9]) func aNodeMayForgetWhatItHasCountedWhileItWasStopping(restart: Int) {
    let reads = Array(history(add("100", 0...1, on: "n3"), read("100", 5...6), finalRead("0", 200...201)))
    let stop = [
      Operation.nemesis("terminate", 3, #"["n0"]"#), .nemesis("start-terminated", restart, #"["n0"]"#),
    ]
    let result = CounterChecker().check(History((reads + stop).sorted { $0.time < $1.time }))
    expectEqual(result.names, restart == 9 ? [] : ["diverged"])
  }

  @Test(arguments: [1, 2]) func connectedNodesMustAgreeOnRegisters(value: Int) {
    let history = history(
      finalTransaction(1, on: "n0"), finalTransaction(value, on: "n1"), finalTransaction(3, on: "n2"))
    expectEqual(
      Results(history: history, workload: NoChecker()).anomalies.map(\.name), (value == 1 ? [] : ["diverged"])
    )
  }

  private var noRunningNode: Results {
    let history = history(components: "[]", add("1", 0...1), read("[1]", 5...6))
    return Results(history: history, workload: SetFullChecker(add: "add"))
  }

  @Test func withoutARunningNodeTheVerdictIsUnknown() {
    let results = noRunningNode
    expectEqual(results.validity, .unknown)
    expectEmpty(results.anomalies)
  }
}

// MARK: - Wording

extension LastingFaultCheckerTests {
  private var lostInComponent: CheckResult {
    SetFullChecker(add: "add").check(
      history(
        add("1", 0...1), add("3", 0...1, on: "n3"), read("[1,3]", 5...6), finalRead("[1,3]", 200...201),
        finalRead("[]", 200...201, on: "n1"), finalRead("[]", 200...201, on: "n2")))
  }

  @Test func explanationsMatchTheTranscript() throws {
    var wording = TitledExplanations()
    wording.add("A connected node lacks values", lostInComponent)
    wording.add("A final read fails", text: failedFinalRead.reason)
    wording.add("No node is running", text: noRunningNode.reason)
    let expected = try GoldenFile.text(of: "lasting-faults", now: wording.text)
    expectEqual(wording.text, expected)
  }
}

import EddyCheckers
import EddyHistory
import EddyNode
import EddyRun
import TesterSupport
import Testing

/// Nodes that stop answering.
@Suite(.threaded) struct SilenceCheckerTests {
  private func results(_ spans: [Span], nemesis: [Operation] = []) -> Results {
    var history = History()
    let entries = (Array(History(spans)) + nemesis).enumerated()
    for (_, entry) in entries.sorted(by: { ($0.element.time, $0.offset) < ($1.element.time, $1.offset) }) {
      history.append(entry)
    }
    return Results(history: history, network: nil, workload: SetFullChecker(add: "add"))
  }

  /// The nodes that the checker reports as silent.
  private func silentNodes(_ results: Results) -> [String] {
    let nodes = results.silence?.details["nodes"]?.elements ?? []
    return nodes.compactMap { $0["node"]?.text }
  }

  private func unanswered(
    _ milliseconds: ClosedRange<Int>, on node: String = "n0", isFinal: Bool = false
  ) -> Span {
    var span = op("read", milliseconds, on: node, .fail, error: "net-timeout")
    span.isFinal = isFinal
    return span
  }

  @Test func aRunWithoutAnyFinalReadIsNotValid() {
    let results = noFinalRead
    expectEqual(results.workload.validity, .valid)
    expectEqual(results.validity, .unknown)
    expectEqual(silentNodes(results), ["n0", "n1"])
  }

  @Test func aNodeWhoseFinalReadGotNoAnswerIsNotJudged() {
    let results = oneFinalReadMissing
    expectEqual(results.validity, .unknown)
    expectEqual(silentNodes(results), ["n1"])
  }

  private var failedFinalRead: Results {
    var failed = op("read", 15_000...15_001, .fail, error: "crash")
    failed.isFinal = true
    return results([add("1", 0...5), read("[1]", 6...7), failed])
  }

  @Test func aFinalReadThatFailsLeavesTheVerdictUnknown() {
    let results = failedFinalRead
    expectEqual(results.validity, .unknown)
    expectEqual(silentNodes(results), ["n0"])
  }

  @Test func withoutFinalOperationsTheClusterMustAnswerAtTheEnd() {
    let right = [add("1", 0...5), read("[1]", 10...20)]
    expectEqual(results(right + [unanswered(30...5030), unanswered(40...5040)]).validity, .unknown)
    // One slow answer proves nothing, nor does a request that is older than the last answer.
    expectEqual(results(right + [unanswered(30...5030)]).validity, .valid)
    expectEqual(results(right + [unanswered(11...5030), unanswered(12...5040)]).validity, .valid)
    expectEqual(results(right + [unanswered(30...5030), read("[1]", 40...6000)]).validity, .valid)
  }

  @Test func aFaultThatIsInForceExplainsSilence() {
    let spans = [
      add("1", 0...5), read("[1]", 10...20), unanswered(1000...6000), unanswered(1000...6000, on: "n0"),
    ]
    let pause = Operation.nemesis("pause", 500, #"["n0"]"#)
    expectEqual(results(spans, nemesis: [pause]).validity, .valid)
    expectEqual(results(spans, nemesis: [pause, .nemesis("resume", 800)]).validity, .unknown)
    expectEqual(results(spans, nemesis: [pause, .nemesis("resume", 2000)]).validity, .valid)
  }

  @Test func oneSilentNodeOfAWorkloadWithoutFinalOperationsGetsANote() {
    let results = oneSilentNode
    expectEqual(results.validity, .valid)
    expectEqual(silentNodes(results), ["n1"])
  }

  @Test(arguments: [
    ("net-timeout", 9_000, Validity.valid), ("net-timeout", 11_000, .unknown), ("crash", 11_000, .unknown),
    ("temporarily-unavailable", 11_000, .valid),
  ])
  func aNodeMustNotFailForLongerThanARecovery(error: String, last: Int, validity: Validity) {
    let failures = [30, 5000, last].map { op("read", $0...$0 + 1000, on: "n1", .fail, error: error) }
    let spans = [add("1", 0...5), read("[1]", 25_000...25_001)] + failures
    for nemesis in [[], [Operation.nemesis("pause", 20_000, #"["n0"]"#), .nemesis("resume", 21_000)]] {
      let results = results(spans, nemesis: nemesis).including(
        TestRecord(), nodes: [], evidence: nil, History())
      expectEqual(results.validity, validity)
    }
  }
}

// MARK: - Wording

extension SilenceCheckerTests {
  private var noFinalRead: Results {
    results([
      add("1", 0...5), read("[1]", 10...20), read("[1]", 15...40, on: "n1"), unanswered(50...5050),
      unanswered(15_000...20_000, isFinal: true), unanswered(15_000...20_000, on: "n1", isFinal: true),
    ])
  }

  private var oneFinalReadMissing: Results {
    results([
      add("1", 0...5), finalRead("[1]", 15_000...15_001),
      unanswered(15_000...20_000, on: "n1", isFinal: true),
    ])
  }

  private var oneSilentNode: Results {
    results([
      add("1", 0...5), read("[1]", 10...20), add("2", 0...7, on: "n1"), unanswered(30...5030, on: "n1"),
      read("[1,2]", 5000...5001),
    ])
  }

  @Test func explanationsMatchTheTranscript() throws {
    var wording = TitledExplanations()
    wording.add("No final read is answered", text: noFinalRead.conclusion)
    wording.add("One node never answers", text: oneFinalReadMissing.conclusion)
    wording.add("One node stops answering", text: oneSilentNode.consoleText)
    wording.add("A final read fails", text: failedFinalRead.conclusion)
    let expected = try GoldenFile.text(of: "silence", now: wording.text)
    expectEqual(wording.text, expected)
  }
}

import EddyCheckers
import EddyReport
import EddySimulation
import TestThreads
import Testing

@testable import EddySweeps

@Suite(.threaded) struct FailureGroupTests {
  private func failure(_ seed: UInt64, _ names: [String], known: [String] = []) -> JobMessage {
    var finding = SweepFinding(
      seed: seed, kind: names.isEmpty ? .known : .failing, text: "text \(seed)", command: "replay \(seed)",
      symptom: .anomalies(Set(names + known)))
    finding.known = known
    return .finding(finding)
  }

  /// Each message is written and read first, as with a findings file.
  private func conclude(_ messages: [JobMessage], known: [String] = [], isWhole: Bool = true) throws
    -> SweepConclusion
  {
    var tally = SweepTally()
    for message in messages {
      let stored: JobMessage? = JSONFields(message.json.utf8).flatMap { JobMessage($0) }
      tally.add(try #require(stored))
    }
    let scope = SweepConclusion.Scope(
      seedCount: 5, isComplete: true, isWhole: isWhole, areDrawn: true, requiresSeen: false,
      knownFailures: known)
    return SweepConclusion(tally, scope)
  }

  @Test(arguments: [SweepFinding.Kind.incomplete, .undecided], [2, 3] as [UInt64])
  func aSweepIsUnknownIfMostSeedsTestedTooLittle(kind: SweepFinding.Kind, count: UInt64) throws {
    let conclusion = try conclude(
      (1...count).map { .finding(SweepFinding(seed: $0, kind: kind, text: "no fault.")) })
    let reason = "3 of 5 seeds tested too little. In seed 1, no fault."
    #expect(conclusion.verdict == (count == 3 ? .unknown : .valid))
    #expect(conclusion.lastLine == (count == 3 ? "Unknown: \(reason)" : nil))
    #expect([conclusion.table].junit.contains("<error message=\"\(reason)") == (count == 3))
  }

  @Test func seedsAreGroupedByNameWithTheCauseOfTheFirst() throws {
    let cause = JobMessage.explained(seed: 2, failure: "lost", cause: "Cause: <kill>")
    let table = try conclude([failure(4, ["lost", "stale"]), failure(2, ["lost"]), cause]).table
    let seeds: [[UInt64]] = table.failures.map(\.seeds)
    #expect(seeds == [[2, 4], [4]])
    let expected = [
      "lost: first failed in seed 2: replay 2", "  Cause: <kill>", "stale: first failed in seed 4: replay 4",
    ]
    #expect(Array(table.lines(rest: "").suffix(3)) == expected)
    #expect(table.html.contains("Cause: &lt;kill&gt;"))
    #expect([table].junit.contains("Cause: &lt;kill&gt;"))
  }

  @Test func aKnownFailureIsReportedAndPasses() throws {
    let sweep = try conclude([failure(1, [], known: ["lost"])], known: ["lost"])
    #expect(sweep.verdict == .valid)
    #expect(sweep.warnings.isEmpty)
    #expect([sweep.table].junit.contains("<skipped message=\"Known failure."))
    let sarif = SARIFLog(version: "1", quote: { $0 }, locate: { $0 }).text(of: [sweep.table])
    #expect(sarif.contains("Known failure.") && !sarif.contains("\"error\""))
  }

  @Test func aKnownFailureHidesNoOtherOfTheSameChecker() throws {
    let sweep = try conclude(
      [failure(1, [], known: ["lost"]), failure(3, ["stale"], known: ["lost"])], known: ["lost"])
    #expect(sweep.verdict == .invalid)
    #expect([sweep.table].junit.contains("<failure message=\"Seed 3"))
  }

  @Test(arguments: [true, false]) func onlyAWholeSweepPointsOutAnUnusedEntry(isWhole: Bool) throws {
    let sweep = try conclude([], known: ["lost"], isWhole: isWhole)
    #expect(sweep.verdict == .valid)
    #expect(sweep.warnings.joined().contains("lost did not occur in 5 seeds") == isWhole)
  }
}

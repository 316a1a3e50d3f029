import EddyCheckers
import EddyHistory
import EddyReport
import EddySimulatedRuns
import TesterSupport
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
      let stored: JobMessage? = JSONFields(message.json.utf8).flatMap { JobMessage(stored: $0) }
      tally.add(try require(stored))
    }
    let scope = SweepConclusion.Scope(
      seedCount: 5, isComplete: true, isWhole: isWhole, areDrawn: true, requiresSeen: false,
      knownFailures: known)
    return SweepConclusion(tally, scope)
  }

  @Test func theLossOfAnUnacknowledgedValueIsNotShownFirst() {
    var tally = SweepTally()
    tally.add(failure(2, ["lost-unacknowledged"]))
    expectEqual(tally.firstFinding?.seed, 2)
    tally.add(failure(3, ["lost", "lost-unacknowledged"]))
    expectEqual(tally.firstFinding?.seed, 3)
  }

  @Test(arguments: [SweepFinding.Kind.incomplete, .undecided], [2, 3] as [UInt64])
  func aSweepIsUnknownIfMostSeedsTestedTooLittle(kind: SweepFinding.Kind, count: UInt64) throws {
    let conclusion = try conclude(
      (1...count).map { .finding(SweepFinding(seed: $0, kind: kind, text: "no fault.")) })
    let reason = "3 of 5 seeds tested too little. In seed 1, no fault."
    expectEqual(conclusion.verdict, count == 3 ? .unknown : .valid)
    expectEqual(
      conclusion.report.verdictLines,
      [
        count == 3 ? "Unknown: \(reason)" : "Valid: no failures in 5 seeds."
      ])
    expectEqual([conclusion.table].junit.contains("<error message=\"\(reason)"), (count == 3))
  }

  @Test func seedsAreGroupedByNameWithTheCauseOfTheFirst() throws {
    let cause = JobMessage.explained(seed: 2, failure: FailureSignature(name: "lost"), cause: "Cause: <kill>")
    let sweep = try conclude([failure(4, ["lost", "stale"]), failure(2, ["lost"]), cause])
    let table = sweep.table
    let seeds: [[UInt64]] = table.failures.map(\.seeds)
    expectEqual(seeds, [[2, 4], [4]])
    let expected = [
      "2 seeds: lost", "Cause: <kill>", "replay: replay 2", "", "1 seed: stale", "replay: replay 4", "",
    ]
    expectEqual(sweep.report.failureLines(rest: ""), expected)
    expectEqual(sweep.report.failureLines(besides: 2, rest: ""), expected.suffix(3))
    expectEqual(sweep.report.verdictLines, ["Invalid: 2 distinct failures in 2 of 5 seeds."])
    expectContains(sweep.report.html, "Cause: &lt;kill&gt;")
    expectContains([table].junit, "Cause: &lt;kill&gt;")
  }

  /// A seed in which a driver has failed with a message.
  private func driver(_ seed: UInt64, _ message: String, isKnown: Bool = false, passes: Int = 0)
    -> [JobMessage]
  {
    var row = CheckTally(.command, id: "serial_driver_a in c")
    (row.count, row.passes, row.failures, row.isKnown) = (passes + 1, passes, 1, isKnown)
    let signature = FailureSignature(name: "command \(row.name)", message: message)
    var finding = SweepFinding(
      seed: seed, kind: isKnown ? .known : .failing, text: "", command: "long \(seed)")
    if isKnown { finding.knownSignatures = [signature] } else { finding.signatures = [signature] }
    finding.shortCommand = "short \(seed)"
    return [.finding(finding), .checks(SeedChecks(seed: seed, planSeed: seed, command: "", checks: [row]))]
  }

  @Test func messagesTellTheFailuresOfOneCommandApart() throws {
    let late: [JobMessage] = driver(3, "job 71 is late") + driver(1, "job 5 is late")
    try expectContains([conclude(late).table].junit, "name=\"serial_driver_a in c\"")
    let sweep = try conclude(late + driver(2, "stuck"))
    let expected: [String] = [
      "2 seeds: command serial_driver_a in c: job 5 is late", "replay: short 1", "",
      "1 seed: command serial_driver_a in c: stuck", "replay: short 2", "",
    ]
    expectEqual(sweep.report.failureLines(rest: ""), expected)
    let junit: String = [sweep.table].junit
    expectContains(junit, "failures=\"2\"")
    expectContains(junit, "name=\"serial_driver_a in c: stuck\"")
    let sarif = SARIFLog(version: "1", quote: { $0 }, locate: { $0 }).text(of: [sweep.table])
    expectContains(sarif, "stuck")
    expectContains(sarif, "\"short 2\"")
  }

  @Test func theReportsOfAWorkloadHaveTheUsersCommand() throws {
    var finding = SweepFinding(seed: 1, kind: .failing, text: "lost", command: "long")
    finding.shortCommand = "short"
    try expectContains([conclude([.finding(finding)]).table].junit, "replay: short")
  }

  @Test func anExitCodeIsShownIfNothingElseDiffers() throws {
    var finding = SweepFinding(seed: 1, kind: .failing, text: "", command: "replay")
    finding.signatures = ["2", "3"].map { FailureSignature(name: "a", status: $0, message: "late") }
    let lines: [String] = try conclude([.finding(finding)]).report.failureLines(rest: "")
    expectEqual(
      lines, ["1 seed (exit code 2): a: late", "1 seed (exit code 3): a: late", "replay: replay", ""])
  }

  @Test func manyFailuresHideNoOtherName() throws {
    let many: [JobMessage] = (1...40).flatMap { (count: Int) -> [JobMessage] in
      driver(UInt64(count), String(repeating: "z", count: count))
    }
    let lines: [String] = try conclude(many + [failure(41, ["lost"])]).report.failureLines(rest: "it")
    expectEqual(lines.count { $0.hasPrefix("replay: ") }, 10)
    expectEqual(
      Array(lines.suffix(4)), ["1 seed: lost", "replay: replay 41", "", "… and 31 more failures. See it."])
  }

  @Test(arguments: [0, 1], [true, false]) func aDriverMustPassOnce(passes: Int, isWhole: Bool) throws {
    let sweep = try conclude(driver(1, "old", isKnown: true, passes: passes), isWhole: isWhole)
    let expected: Validity = passes == 0 && isWhole ? .unknown : .valid
    expectEqual(sweep.verdict, expected)
  }

  @Test func aFaultCountsOncePerSeed() throws {
    func run(_ seed: UInt64, _ faults: [String]?) -> JobMessage {
      .evidence(SeedEvidence(seed: seed, evidence: Evidence(), notes: [], faults: faults))
    }
    let runs: [JobMessage] = [run(1, ["kill"]), run(1, ["kill"]), run(2, ["kill", "pause"]), run(3, [])]
    try expectEqual(conclude(runs).report.faults, ["kill": 2, "pause": 1])
    try expectEqual(conclude([run(4, nil)] + runs).report.faults, nil)
  }

  @Test func aKnownFailureIsReportedAndPasses() throws {
    let sweep = try conclude([failure(1, [], known: ["lost"])], known: ["lost"])
    expectEqual(sweep.verdict, .valid)
    expectEmpty(sweep.warnings)
    expectContains([sweep.table].junit, "<skipped message=\"Known failure.")
    let sarif = SARIFLog(version: "1", quote: { $0 }, locate: { $0 }).text(of: [sweep.table])
    expectContains(sarif, "Known failure.")
    expectLacks(sarif, "\"error\"")
  }

  @Test func aKnownFailureHidesNoOtherOfTheSameChecker() throws {
    let sweep = try conclude(
      [failure(1, [], known: ["lost"]), failure(3, ["stale"], known: ["lost"])], known: ["lost"])
    expectEqual(sweep.verdict, .invalid)
    expectContains([sweep.table].junit, "<failure message=\"Seed 3")
  }

  @Test(arguments: [true, false]) func onlyAWholeSweepPointsOutAnUnusedEntry(isWhole: Bool) throws {
    let sweep = try conclude([], known: ["lost"], isWhole: isWhole)
    expectEqual(sweep.verdict, .valid)
    expectEqual(sweep.warnings.joined().contains("lost did not occur in 5 seeds"), isWhole)
  }
}

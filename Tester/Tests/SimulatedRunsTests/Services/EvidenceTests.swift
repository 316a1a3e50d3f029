import EddyCheckers
import EddyHistory
import EddyRun
import EddyServices
import EddySimulatedRuns
import EddyTiming
import TesterSupport
import Testing

@testable import EddyRunner

/// What a self-driven test must have done to be valid, on fake hosts.
@Suite(.threaded) struct EvidenceTests {
  @Test func servicesThatOnlyRunCheckNothing() throws {
    let outcome = try FakeProject(services: ["server", "workload"], ["workload": [.exits(1, after: 25)]])
      .run()
    expectContains(outcome.unknownReason, "nothing was checked")
    expectContains(outcome.warningText, "--until, or raise --time-limit")
  }

  @Test func theExitOfASetupJobIsNoCheck() throws {
    var project = FakeProject(services: ["server", "job"], ["job": [.exits()]])
    project.test.composition.services[0].restart = .always
    try expectEqual(project.run().results.validity, .valid)
    project.test.composition.services[0].dependencies = [.init(on: "job", .completedSuccessfully)]
    try expectContains(project.run().unknownReason, "nothing was checked")
  }

  @Test(arguments: [(0.0, "during setup"), (40, "at 10.000 s")])
  func aServiceThatExitsEarlyGetsAWarning(seconds: Double, time: String) throws {
    var project = FakeProject(
      services: ["client", "worker"],
      [
        "client": [.saysSetup(after: 30)], "worker": [.exits(after: seconds)],
        "parallel_driver_a": [.exits()],
      ])
    project.test.awaitsSetup = true
    try expectContains(project.run().warningText, "worker exited with code 0 \(time)")
    project.test.composition.services[1].hasExplicitRestart = true
    let stillWarns: Bool = try project.run().warningText.contains("worker exited")
    expectEqual(stillWarns, seconds > 0)
  }

  @Test(arguments: [true, false]) func aServiceThatIsNeverHealthyAgainFails(hasTemplate: Bool) throws {
    var project = FakeProject(
      services: ["client", "db"],
      ["check-db": [.exits(), .exits(1, "locked")], "parallel_driver_a": [.exits()]])
    if !hasTemplate { project.test.composition.templates = [] }
    let anomalies = try project.run(["fault": "kill db 1.."]).results.anomalies
    try requireEqual(anomalies.map(\.name), ["service db"])
    expectContains(anomalies[0].explanation, "locked")
  }

  @Test func aServiceMayNeedMoreChecksThanItsRetriesToRecover() throws {
    let checks = [FakeProgram.exits()] + Array(repeating: .exits(1), count: 12) + [.exits()]
    let outcome = try FakeProject(services: ["db"], ["check-db": checks]).run(["fault": "kill db 1..2"])
    expectEqual(outcome.results.validity, .valid)
    expectContains(outcome.warningText, "the only check was")
  }

  @Test func aServiceThatBecomesUnhealthyWithoutARestartLeavesTheRunUnknown() throws {
    let project = FakeProject(
      services: ["client", "db"], ["check-db": [.exits(), .exits(1)], "parallel_driver_a": [.exits()]])
    try expectContains(project.run().unknownReason, "db was unhealthy")
  }

  @Test func aHealthCheckThatNeverPassedIsNotBlamedOnARestart() throws {
    let project = FakeProject(
      services: ["client", "db"],
      ["client": [.saysSetup(after: 0.01)], "check-db": [.exits(127)], "parallel_driver_a": [.exits()]])
    try expectContains(
      project.run(["fault": "kill db 2..3"]).unknownReason, "db never passed its health check")
  }

  @Test(arguments: [(FakeProgram.endless, true), (.exits(), false)])
  func aKillDoesNotHideADriverThatHangs(later: FakeProgram, isHidden: Bool) throws {
    let project = FakeProject(["serial_driver_a": [.exits(), later], "eventually_b": [.exits()]])
    let outcome = try project.run(["fault": "kill client 19..19.99"])
    expectEqual(outcome.results.validity, .valid)
    expectEqual(outcome.warningText.contains("may have hidden a hang"), isHidden)
  }

  @Test func oneSlowRunDoesNotExcuseALaterHang() throws {
    let runs = [FakeProgram.exits(after: 15)] + Array(repeating: .exits(), count: 8) + [.endless]
    let project = FakeProject(["parallel_driver_a": runs, "eventually_b": [.exits()]])
    try expectContains(project.run().unknownReason, "It may be hanging")
  }

  @Test func anAnytimeCommandThatLoopsInSilenceHasCheckedNothing() throws {
    let project = FakeProject([
      "parallel_driver_a": [.exits()], "anytime_b": [.endless], "eventually_c": [.exits()],
    ])
    let outcome = try project.run()
    expectContains(outcome.unknownReason, "anytime_b in client never exited")
  }

  @Test func aResultFromARestartedServiceGetsAWarning() throws {
    var project = FakeProject(["client": [.exits(1, after: 8), .exits()]])
    project.test.until = 0
    try expectContains(
      project.run(["fault": "kill client 2..3"]).warningText, "comes from the restarted service")
  }

  @Test(arguments: [
    (["nemesis": "loss"], "it affected no messages"),
    (["fault": "duplicate 1..2"], "it affected no messages"),
    (["without": "900"], "--without 900 has no effect"),
  ]) func aRequestThatMeetsNothingIsTold(flags: [String: String], words: String) throws {
    let outcome = try FakeProject(services: ["client", "db"], ["anytime_a": [.exits()]]).run(flags)
    let isFault = flags["without"] == nil
    expectEqual(outcome.results.validity, isFault ? .unknown : .valid)
    expectContains(isFault ? outcome.unknownReason : outcome.warningText, words)
  }

  @Test func aServiceThatCrashesAfterItsLastRestartFails() throws {
    let project = FakeProject(["client": [.endless, .exits(1, after: 1)]])
    try expectEqual(project.run(["fault": "kill client 19.."]).results.validity, .invalid)
  }

  @Test(arguments: [
    (["fault": "kill db 30..31"], "Raise --time-limit"),
    (["fault": "pause leader 1..2"], "no leader was known"),
    (["fault": "kill job 1..2"], "job had already exited"), (["nemesis": "pause"], "every service is exempt"),
    (["nemesis": "partition"], "two services"), (["nemesis": "loss"], "two services"),
    (["check": "lin-kv"], "eddy_operation"),
  ]) func aRequestThatNeverHappensLeavesTheRunIncomplete(flags: [String: String], words: String) throws {
    var project = FakeProject(
      services: ["client", "db", "job"], ["job": [.exits(after: 0)], "anytime_a": [.exits()]])
    for index in 0...2 { project.test.composition.services[index].sparedFrom = index == 0 ? .pause : .all }
    try expectEqual(project.run().results.validity, .valid)
    let outcome = try project.run(flags)
    expectContains(outcome.unknownReason, words, "\(outcome.results.conclusion)")
    expectTrue(outcome.results.isIncomplete, "\(outcome.results.conclusion)")
  }

  @Test(arguments: [["without-faults": "0-99"], ["faults": "0"]])
  func faultsThatAreLeftOutOnPurposeAreNoGap(flags: [String: String]) throws {
    let project = FakeProject(["anytime_a": [.exits()]])
    try expectEqual(project.run(flags.merging(["nemesis": "pause"]) { $1 }).results.validity, .valid)
  }

  @Test func aSweepMakesUpForSomeGapsAndNotForOthers() {
    func gaps(_ need: Evidence.Need, _ counts: [Int], isWhole: Bool = true, gap: String? = "it is missing.")
      -> [String]
    {
      var sum = EvidenceSum()
      for (seed, count) in counts.enumerated() {
        var evidence = Evidence()
        evidence.add(Evidence.Item(.command, "a", count: count, need: need, gap: count == 0 ? gap : nil))
        sum.add(evidence, notes: [], seed: UInt64(seed))
      }
      return sum.gaps(isWhole: isWhole, needsCatalog: false).map(\.text)
    }
    expectEmpty(gaps(.run, [0, 1]))
    expectEmpty(gaps(.sweep, [1, 0]))
    expectEmpty(gaps(.optional, [0, 0]))
    expectEqual(gaps(.run, [0, 0]).count, 1)
    expectEqual(gaps(.sweep, [0, 0]).count, 1)
    expectEqual(gaps(.everyRun, [1, 0, 1]), ["in seed 1, it is missing."])
    expectEqual(gaps(.run, [0, 0], gap: nil).count, 1)
    expectEmpty(gaps(.run, [0, 0], isWhole: false, gap: nil))
  }

  @Test(arguments: [
    (FakeProgram.exits(1, "lost 12 of 3f9a1c orders"), true),
    (.exits(1, "ok 1", "ok 2", "lost 1 of 77e0 order"), true),
    (.exits(2, "lost 7 of 4b2 orders"), false), (.exits(1, "no such file"), false), (.exits(1), false),
    (.exits(1, "not ok 1 other", "lost 7 of 4b2 orders"), false),
  ]) func aShrunkRunMustFailWithTheSameStatusAndOutput(candidate: FakeProgram, isSame: Bool) throws {
    let original = try FakeProject(["singleton_driver_a": [.exits(1, "ok 9", "lost 7 of 4b2 orders")]]).run()
    let other = try FakeProject(["singleton_driver_a": [candidate]]).run()
    expectEqual(other.signatures == original.signatures, isSame)
  }

  @Test func aFrequentFailureDoesNotHideARareOne() throws {
    let late: [FakeProgram] = (1...4).map { FakeProgram.exits(1, "job \($0) is late") }
    let runs: [FakeProgram] = late + [FakeProgram.exits(1, "stuck")]
    let outcome = try FakeProject(["parallel_driver_a": runs]).run()
    expectEqual(outcome.results.anomalies.first?.examples.last?.signatures.first?.message, "stuck")
    let failures = outcome.verdict(known: ["command parallel_driver_a in client: job 9 is late"])
    expectEqual(failures.newFailures.map(\.message), ["stuck"])
    expectTrue(!failures.areAllKnown)
  }

  @Test func aScriptedFaultDoesNotStandInForARandomOne() throws {
    let project = FakeProject(services: ["client", "db"], ["singleton_driver_a": [.exits(after: 4)]])
    let outcome = try project.run(["nemesis": "pause", "nemesis-delay": "8", "fault": "pause db 1..2"])
    expectContains(outcome.doubt ?? "", "--nemesis pause")
  }

  @Test func aKnownFailureDoesNotExcuseTheFinalChecks() throws {
    let project = FakeProject(
      services: ["client", "db"],
      ["db": [.exits(3, after: 4)], "singleton_driver_a": [.exits(after: 9)], "eventually_b": [.exits()]])
    let failures = try project.run().verdict(known: ["service db"])
    expectTrue(failures.areAllKnown)
    expectContains(failures.gap?.text, "eventually_b")
    expectEqual(failures.gap?.weight, .excusable)
  }
}

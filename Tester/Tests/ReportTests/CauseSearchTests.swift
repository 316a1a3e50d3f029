import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyReport
import EddyRun
import EddyTiming
import EddyWire
import TesterSupport
import Testing

/// The cause of a test command that fails after a hundred faults.
@Suite(.threaded) final class CauseSearchTests {
  private var recording: Recording
  private var reruns: Set<RunVariant> = []
  /// The record of a rerun without the failure.
  private var otherwise = TestRecord()

  /// Fault n starts at n seconds.
  init() {
    var entries: [Operation] = []
    for number in 0..<100 {
      let victim = number == 90 ? #"["client"]"# : #"["db"]"#
      entries.append(.nemesis("kill", 1000 * number, victim))
      entries.append(.nemesis("start", 1000 * number + 500, victim))
    }
    var command = CommandRun(node: 1, name: "eventually_check", start: 101_000.ms)
    (command.end, command.ending) = (101_100.ms, .exited(code: 1))
    recording = Recording(
      nodes: ["db", "client"], [], [message("client", "db", "GET /", 600, 601)], nemesis: entries)
    recording.testRecord.commands = [command]
  }

  private func explain(conditions: [String] = [], fails: @escaping (RunVariant) -> Bool?) -> Results {
    func results(_ record: TestRecord) -> Results {
      Results(
        selfDriven: recording.history, record: record, nodes: recording.nodes, network: nil,
        checker: NoChecker())
    }
    let (failed, passed) = (results(recording.testRecord), results(otherwise))
    let fake = FakeReruns(conditions: conditions) { variant in
      if variant.timing == nil { self.reruns.insert(variant) }
      return fails(variant).map { $0 ? failed : passed }
    }
    return failed.explained(by: recording, reruns: fake)
  }

  private func cause(conditions: [String] = [], fails: @escaping (RunVariant) -> Bool?) -> FailureCause? {
    explain(conditions: conditions, fails: fails).summary.anomalies.first?.cause
  }

  private func lose(_ kind: LostChange.Kind, _ reason: LostChange.Cause) {
    let change = LostChange(kind, reason, time: 1700.ms, file: "/data/orders")
    recording.disks = DiskRecord()
    recording.disks.append(DiskEvent(node: 0, time: 2000.ms, .loss([change], omitted: 0)))
  }

  @Test(arguments: [(0, 6), (37, 11), (99, 10)]) func oneFaultTakesFewRerunsToFind(fault: Int, limit: Int) {
    let found = cause { $0.faults.contains(fault) }
    expectEqual(found?.faults, [fault])
    expectAtMost(reruns.count, limit)
  }

  @Test func twoFaultsAreNamedOnlyIfBothAreNeeded() {
    let either = cause { !$0.faults.isDisjoint(with: [3, 70]) }
    expectEqual(either?.line, "Cause: db was down (killed) from 3.000 s to 3.500 s (fault 3).")
    let both = cause { $0.faults.isSuperset(of: [3, 70]) }
    expectEqual(both?.faults, [3, 70])
  }

  @Test func faultsThatNoRerunHasClearedAreMentioned() {
    let results = explain { $0.faults == Set(0..<$0.faults.count) ? $0.faults.contains(40) : nil }
    expectContains(results.consoleText, "Cause: db was down (killed) from 40.000 s to 40.500 s (fault 40).\n")
    expectContains(results.consoleText, "nor ruled out: fault 39, ")
    let pair = cause { $0.faults == Set(0..<$0.faults.count) ? $0.faults.contains(1) : nil }
    expectEqual(pair?.faults, [0, 1])
    expectContains(pair?.sentence, "(fault 1). Before that, db was down (killed) from")
  }

  @Test func anUntestedPauseBeforeACrashIsNoPartOfTheCause() {
    let record = recording.testRecord
    let entries: [Operation] = ["pause", "resume", "kill", "start"].enumerated().map {
      .nemesis($1, 1000 * $0, #"["db"]"#)
    }
    recording = Recording(nodes: recording.nodes, [], [], nemesis: entries)
    recording.testRecord = record
    expectEqual(cause { $0.faults == [1] ? nil : $0.faults.count == 2 }?.faults, [1])
  }

  /// Forty faults. Each odd one starts during the one before it.
  private func useOverlappingFaults() {
    let record = recording.testRecord
    let functions = ["start-reset", "start-split", "stop-split", "stop-reset"]
    let entries: [Operation] = (0..<80).map { .nemesis(functions[$0 % 4], 1000 * $0, #""10 %""#) }
    recording = Recording(nodes: recording.nodes, [], [], nemesis: entries)
    recording.testRecord = record
  }

  @Test func aFaultThatDoesHarmOnlyAfterTheCutIsNotBlamed() {
    useOverlappingFaults()
    for harmless in stride(from: 0, to: 30, by: 2) {
      let found = cause { $0.faults.max() == harmless || $0.faults.contains(harmless + 4) }
      expectEqual(found?.faults, [harmless + 4])
    }
  }

  @Test func anOverlappingFaultIsTriedBeforeTheEarlierOnes() {
    useOverlappingFaults()
    expectEqual(cause { $0.faults.isSuperset(of: [30, 31]) }?.faults, [30, 31])
    let withGaps = reruns.map(\.faults).filter { $0 != Set(0..<$0.count) }
    expectEqual(Set(withGaps), [[31], [30, 31]])
    expectEqual(cause { $0.faults.isSuperset(of: [3, 31]) }?.faults, [3, 31])
  }

  @Test func aLaterFaultThatWouldBeEnoughIsNotBlamed() {
    lose(.write, .unsynced)
    expectEqual(cause { !$0.faults.isDisjoint(with: [1, 2]) }?.faults, [1])
  }

  @Test func damageThatARestartHasRepairedIsNotBlamed() {
    let found = cause { $0.faults.contains(95) || $0.faults.contains(3) && !$0.faults.contains(90) }
    expectEqual(found?.faults, [95])
  }

  @Test(arguments: 1...2) func aFaultThatMayOnlyShiftTheTimingIsAGuess(timing: Int) {
    let missing = explain { $0.faults.contains(3) && $0.timing?.number != timing }
    expectContains(missing.consoleText, "Likely cause: db was down")
    expectContains(missing.consoleText, "did not follow the fault")
    let needless = cause { $0.faults.contains(3) || $0.timing?.number == timing }
    expectEqual(
      needless?.line, "Likely cause: The failure needs no fault, only a certain timing.")
    expectEqual(cause { $0.timing?.number == timing ? nil : $0.faults.contains(3) }?.isConfirmed, false)
  }

  @Test func whatOnlyBringsAFaultToItsMomentIsNoPartOfTheCause() {
    let found = cause(conditions: ["slow nodes"]) {
      $0.faults.isSuperset(of: [3, 7]) && $0.removedConditions.isEmpty
        && ($0.timing == nil || $0.timing?.fault == 7)
    }
    expectEqual(found?.line, "Cause: db was down (killed) from 7.000 s to 7.500 s (fault 7).")
  }

  @Test func anotherFailureOfTheCommandDoesNotClearTheFaults() {
    otherwise = recording.testRecord
    otherwise.commands[0].output = ["the page is ugly"]
    let text = explain { $0.faults.contains(3) }.consoleText
    expectContains(text, "Cause: db was down (killed) from 3.000 s")
    expectContains(text, "fails in another way:")
    expectContains(text, "the page is ugly")
  }

  @Test func aTestThatAlwaysFailsDoesNotHideTheCauseOfAnother() {
    recording.testRecord.commands[0].output = ["FAILED t.py::test_a"]
    otherwise = recording.testRecord
    recording.testRecord.commands[0].output.append("FAILED t.py::test_b")
    let found = cause { $0.faults.contains(3) }
    expectSuffix(found?.line, "(fault 3). This explains `test t.py::test_b failed`.")
  }

  @Test func theLastOfManyFaultsComesFirst() {
    let cutShort = cause { self.reruns.count > 20 ? nil : $0.faults.isSuperset(of: Set(0...32)) }
    expectEqual(cutShort?.faults, [32])
    let three = cause { $0.faults.isSuperset(of: [7, 9, 36]) }
    expectEqual(three?.faults, [7, 9, 36])
    expectContains(three?.sentence, "(fault 36). Before that, db was down (killed) from 7.000 s")
  }

  @Test func aFaultThatLostDataIsTriedFirst() {
    lose(.write, .unsynced)
    let file = cause { $0.faults.contains(2) && $0.keptWrites.isEmpty }
    expectEqual(
      file?.line, "Cause: db did not fsync `/data/orders` before the power loss at 2.000 s (fault 2).")
    expectEqual(reruns.count, 7)
    lose(.renaming, .directoryUnsynced)
    let name = cause { $0.faults.contains(2) && $0.keptWrites.isEmpty }
    expectPrefix(name?.sentence, "db did not fsync the directory of `/data/orders`")
  }

  @Test func noFsyncIsMissingIfACrashIsEnoughOrOneWasRunning() {
    lose(.write, .unsynced)
    let crash = cause { $0.faults.contains(2) }
    expectPrefix(crash?.line, "Cause: db was down")
    lose(.write, .syncRunning)
    let running = cause { $0.faults.contains(2) && $0.keptWrites.isEmpty }
    expectPrefix(running?.line, "Cause: db did not finish the fsync")
  }

  @Test func aConditionIsNamedIfItIsNeeded() {
    let all = ["slow nodes", "clock jumps"]
    let alone = cause(conditions: all) { !$0.removedConditions.contains(1) }
    expectEqual(alone?.line, "Cause: The failure needs no fault, only clock jumps.")
    let both = cause(conditions: all) { !$0.removedConditions.contains(1) && $0.faults.contains(5) }
    expectSuffix(both?.sentence, "(fault 5), together with clock jumps.")
    let nothing = cause(conditions: all) { _ in true }
    expectEqual(nothing?.line, "Cause: The failure needs no fault.")
    let unknown = cause(conditions: all) { $0.removedConditions.isEmpty ? true : nil }
    expectEqual(
      unknown?.line,
      "Likely cause: The search did not finish. It has not ruled out slow nodes or clock jumps.")
  }

  @Test func theCauseComesFirstAndItsFaultStandsOut() throws {
    let results = explain { $0.faults.contains(3) }
    expectContains(results.consoleText, "(fault 3).\n\nFAILED")
    let files = Report(recording, results: results, options: [:], command: "").files
    let page = try require(files.first(where: { $0.name == "index.html" })).text
    let header = try require(page.split(separator: "</header>").first)
    #expect(header.contains("Cause: "))
    expectContains(page, "99 other faults")
    expectContains(page, "<rect class=\"fault deciding\"")
    expectContains(page, "\"irrelevantFaults\":[")
    expectContains(page, "<div class=\"fault deciding\"")
  }
}

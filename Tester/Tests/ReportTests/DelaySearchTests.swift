import EddyCheckers
import EddyHistory
import EddyReport
import EddyRun
import EddyTiming
import TesterSupport
import Testing

/// The cause of a test command that fails after delays at 64 sites.
@Suite(.threaded) final class DelaySearchTests {
  private var reruns: Set<RunVariant> = []

  /// - Parameter fails: Takes the sites and the length of their delays in microseconds.
  private func cause(answered: Int = .max, fails: @escaping (Set<Int>, Int) -> Bool) -> String {
    var command = CommandRun(node: 0, name: "test", start: 0.ms)
    (command.end, command.ending) = (100.ms, .exited(code: 1))
    var recording = Recording(nodes: ["host"], [], [])
    recording.testRecord.commands = [command]
    let failed = Results(
      selfDriven: recording.history, record: recording.testRecord, nodes: recording.nodes, network: nil,
      checker: NoChecker())
    let fake = FakeReruns(
      conditions: ["thread delays"],
      reruns: { variant in
        guard self.reruns.contains(variant) || self.reruns.count < answered else { return nil }
        self.reruns.insert(variant)
        let sites = variant.delaySites ?? (variant.removedConditions.isEmpty ? Set(0..<64) : [])
        let isFailing = fails(sites, variant.delayLength ?? min(variant.longestDelay ?? .max, 2_000))
        var rerun = isFailing ? Rerun(failed) : Rerun(signatures: [])
        rerun.delayDescription = variant.delayProbe.map { "site \($0.site) is delayed" }
        return rerun
      })
    (fake.delays.areLong, fake.delays.limit) = (Array(repeating: false, count: 64), 128_000)
    fake.delays.isOfOneCommand = true
    return failed.explained(by: recording, reruns: fake).summary.anomalies.first?.cause?.line ?? ""
  }

  @Test func aRaceAtOneSiteTakesTwelveReruns() {
    let line = cause { sites, _ in sites.contains(37) }
    expectEqual(
      line,
      "Cause: The failure occurs when site 37 is delayed, and not without delays. A delay of 1 µs is enough.")
    expectAtMost(reruns.count, 12)
  }

  @Test func oneLongDelayReplacesSeveralThatAddUp() {
    let line = cause { sites, length in
      sites.intersection([3, 9, 20, 41]).count * length >= (sites.count > 1 ? 8_000 : 100_000)
    }
    expectContains(line, "occurs when site 41 is delayed, and")
    #expect(line.contains(/about 1[01]\d ms/), "\(line)")
  }

  @Test func aLengthThatPassesIsNeverTheShortest() {
    let line = cause { sites, length in sites.contains(5) && length == 2_000 }
    expectContains(line, "about 2 ms")
  }

  @Test(arguments: 0..<12) func anInterruptedSearchDoesNotRuleOutFaults(answered: Int) {
    let line = cause(answered: answered) { sites, _ in sites.contains(37) }
    expectPrefix(line, "Likely cause: ")
    expectLacks(line, "needs no")
  }
}

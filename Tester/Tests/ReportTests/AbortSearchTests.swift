import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyReport
import EddyRun
import EddyTiming
import TesterSupport
import Testing

/// The cause of a crash of n1, after a power loss and a full disk on n0 (fault 0) and a kill of n1 (fault 1).
@Suite(.threaded) struct AbortSearchTests {
  private let crash = FailureSignature(name: "crashed", message: "cannot open the log")
  private var recording: Recording

  init() {
    let faults: [Operation] = [
      .nemesis("kill", 1000, #"["n0"]"#), .nemesis("start", 1500, #"["n0"]"#),
      .nemesis("kill", 2000, #"["n1"]"#), .nemesis("start", 2500, #"["n1"]"#),
    ]
    recording = Recording(nodes: ["n0", "n1"], [], [], nemesis: faults)
    let change = LostChange(.write, .unsynced, time: 700.ms, file: "log")
    recording.disks.append(DiskEvent(node: 0, time: 1000.ms, .loss([change], omitted: 0)))
    recording.disks.append(DiskEvent(node: 0, time: 1600.ms, .full(until: 1700.ms)))
    (recording.abortTime, recording.abortKind) = (2600.ms, .nodeDown)
    recording.abortCause = AbortCause(node: "n1", code: 1, signal: nil)
  }

  private func explain(crashes: ((RunVariant) -> Bool?)?) -> String {
    var reruns: FakeReruns?
    if let crashes {
      func signatures(in variant: RunVariant) -> [FailureSignature]? {
        crashes(variant).map { $0 ? [crash] : [] }
      }
      reruns = FakeReruns(signatures: signatures, conditions: ["disk"])
    }
    let (cause, circumstances, _) = recording.cause(ofAbort: crash, reruns: reruns)
    return ([cause?.line ?? "no cause"] + circumstances).joined(separator: "\n")
  }

  @Test func withoutAnswersAllTroublesOfTheDiskAreListed() {
    for text in [explain(crashes: nil), explain { _ in nil }] {
      expectPrefix(text, "no cause\n")
      expectContains(text, "On n0, power was lost at 1.000 s, and its disk lost 1 change:")
      expectContains(text, "The disk of n0 was full")
    }
  }

  @Test func aGuiltyKillRulesOutTheDisk() {
    let text: String = explain { $0.faults.contains(1) }
    expectPrefix(text, "Cause: n1 was down (killed) from 2.000 s to 2.500 s (fault 1).\n")
    expectLacks(text, "n0")
  }

  @Test func aPowerLossCanMatterWithoutItsLostWrites() {
    let text: String = explain { $0.faults.contains(0) }
    expectPrefix(text, "Cause: n0 was down")
    expectContains(text, "also occurs in a rerun that keeps the unsynced writes")
    expectLacks(text, "its disk lost")
  }

  @Test func aLostWriteIsNamedOnce() {
    let text: String = explain { $0.faults.contains(0) && $0.keptWrites.isEmpty }
    expectPrefix(text, "Cause: n0 did not fsync `log` before the power loss at 1.000 s (fault 0).\n")
    expectEqual(text.ranges(of: "power was lost").count, 1, "\(text)")
  }

  @Test func aFullDiskStaysIfTheCrashNeedsIt() {
    let text: String = explain { $0.removedConditions.isEmpty }
    expectPrefix(text, "Cause: The failure needs no fault, only disk.\n")
    expectContains(text, "The disk of n0 was full")
    expectLacks(text, "power was lost")
  }

  @Test mutating func aRunThatHasExceededALimitIsNotRerun() {
    recording.abortKind = .resource
    expectEqual(explain { _ in true }, "no cause")
  }
}

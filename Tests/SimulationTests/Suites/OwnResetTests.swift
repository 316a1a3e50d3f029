import EddyHistory
import EddyRun
import Expectations
import TestThreads
import Testing

@testable import EddyRunner

/// Code inside the suite increments a counter.
@Suite(.threaded) struct OwnResetTests {
  private func play(_ replies: [String?], code: Int = 0, then rest: (Traffic) -> Void = { _ in }) -> Traffic {
    let traffic = Traffic()
    traffic.pass(.test, .exited(code: code)) {
      for reply in replies { traffic.redis("INCR a", reply, from: "tests") }
      rest(traffic)
    }
    traffic.faults = replies.contains(nil) ? [2_000_000] : []
    return traffic
  }

  private func verdict(twin: SuiteControl, _ rest: (Traffic) -> Void = { _ in }) -> String {
    let baseline = play([":1"], then: rest).baseline
    guard let fault = baseline.faults.first(where: { $0.peer != nil }) else { return "no reset" }
    return baseline.check(play([nil, ":2"], code: 1, then: rest).run, of: fault) { _ in twin }[0].text
  }

  @Test func anUnsafeRetryIsFoundAndAnHonestErrorIsExcused() {
    expectContains(verdict(twin: .passed), "wrong-answer tests>redis INCR: ")
    expectContains(verdict(twin: .passed), "INCR got :2 instead of :1")
    expectEqual(verdict(twin: .failed), "excused")
  }

  @Test func aTestClientOrAFixtureIsNotAccused() {
    expectEqual(verdict(twin: .passed) { run in run.http("GET /a") { run.redis("GET a") } }, "no reset")
    expectContains(verdict(twin: .passed) { $0.redis("GET a", from: "worker") }, "that of a test client")
    expectEqual(play([]) { $0.http("POST /a") }.baseline.faults.map(\.peer), [.unclear, .unclear])
  }

  @Test func itsResetsComeAfterTheOlderSeedsButRunByDefault() {
    let baseline = play(Array(repeating: ":1", count: 70)).baseline
    expectEqual(baseline.faults.firstIndex { $0.peer != nil }, 71)
    expectEqual(baseline.defaultSeeds, [1, 2] + (72...131))
  }

  @Test func aSuiteThatCopesWithEveryErrorMustBeAbleToFail() {
    let baseline = play([":1"]).baseline
    let check = ExitCodeCheck(baseline: baseline, run: play([nil, ":1"]).run, fault: baseline.faults[2])
    expectEqual(check.evidence { _ in .failed }?.leavesRunUnknown, false)
    expectEqual(check.evidence { _ in .passed }?.leavesRunUnknown, true)
    expectEqual(check.evidence { _ in nil }?.need, .sweep)
  }
}

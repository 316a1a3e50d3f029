import EddyCheckers
import EddyHistory
import EddyRun
import TesterSupport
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

  /// - Parameter twin: The replies if the request is lost. That run passes unless it ends there.
  private func verdict(twin: [String?], _ rest: (Traffic) -> Void = { _ in }) -> String {
    let baseline = play([":1"], then: rest).baseline
    guard let fault = baseline.faults.first(where: { $0.peer != nil }) else { return "no reset" }
    let other = play(twin, code: twin.count == 1 ? 1 : 0, then: rest).run
    return baseline.check(play([nil, ":2"], code: 1, then: rest).run, of: fault) {
      SuiteControl(other, $0, of: fault, baseline)
    }[0].text
  }

  @Test func theNextCallOfTheSameKindIsNoRetry() throws {
    let baseline = play([":1", ":2"]).baseline
    let fault = try require(baseline.faults.first { $0.peer != nil })
    let twin = SuiteControl(play([nil, ":1"]).run, fault.scene, of: fault, baseline)
    let verdicts = baseline.check(play([nil, ":2"], code: 1).run, of: fault) { _ in twin }
    expectContains(verdicts[0].text, "its client did not repeat the call")
  }

  @Test(arguments: [[], ["INCR b"], ["SET a 5", "INCR a"]]) func aRetryOnlyInTheTwinIsNotBlamed(
    later: [String]
  ) throws {
    func play(_ replies: [String?], code: Int = 0, retry: String? = nil) -> Traffic {
      self.play(replies, code: code) { traffic in
        if replies == [nil] { traffic.redis("GET a", retry == nil ? ":1" : ":0", from: "tests") }
        if let retry { traffic.redis("INCR a", retry, from: "tests") }
        for command in later { traffic.redis(command, ":1", from: "tests") }
      }
    }
    let baseline = play([":1"]).baseline
    let fault = try require(baseline.faults.first { $0.peer != nil && $0.owner == 0 })
    let twin = SuiteControl(play([nil], retry: ":1").run, fault.scene, of: fault, baseline)
    expectEqual(twin.test?.hasRetried, true)
    let verdicts = baseline.check(play([nil], code: 1).run, of: fault) { _ in twin }
    expectContains(verdicts[0].text, "its client did not repeat the call")
  }

  @Test func aRetryIsComparedWithItsOwnCall() throws {
    let baseline = play(["-NOSCRIPT", ":1"]) { $0.redis("GET b", ":7", from: "tests") }.baseline
    let fault = try require(baseline.faults.first { $0.peer != nil && $0.owner == 1 })
    let traffic = play(["-NOSCRIPT", nil], code: 1) { run in
      for (command, reply) in [("INCR c", ":2"), ("DEL b", ":1"), ("GET b", ":0")] {
        run.redis(command, reply, from: "tests")
      }
    }
    let twin = SuiteControl(test: .init(hasPassed: true, hasErrors: true, hasRetried: true))
    let story = baseline.check(traffic.run, of: fault) { _ in twin }[0].text
    expectEqual(
      story.split(separator: "\n").filter { $0.hasPrefix("Differs") }, ["Differs: INCR got :2 instead of :1"])
  }

  @Test func aRetryOfAWholeBlockIsNotExcused() throws {
    let baseline = play([":1"]) { $0.redis("SET b c", from: "tests") }.baseline
    let fault = try require(baseline.faults.first { $0.peer != nil && $0.subject == "SET" })
    let traffic = play([":1"], code: 1) {
      $0.redis("SET b c", nil, from: "tests")
      $0.redis("INCR a", ":2", from: "tests")
    }
    traffic.faults = [fault.time]
    expectContains(
      baseline.check(traffic.run, of: fault) { _ in .failed }[0].text, "got INCR from tests twice")
  }

  @Test func aFailedProbeIsNotTheCallOfATest() {
    let traffic = play([]) { $0.http("POST /graphql") }
    traffic.pass(.recovery) { traffic.http("POST /graphql", 503) }
    expectEqual(traffic.baseline.missingKinds(in: traffic.run.recoveries[0]), ["tests>api POST /graphql"])
  }

  @Test func anUnsafeRetryIsFoundAndAnUnnamedErrorIsUnknown() {
    expectContains(verdict(twin: [nil, ":1"]), "wrong-answer tests>redis: ")
    expectContains(verdict(twin: [nil, ":1"]), "INCR got :2 instead of :1")
    expectContains(verdict(twin: [nil]), "undecided: the code carried on")
  }

  @Test func aTestClientOrAFixtureIsNotAccused() {
    expectEqual(verdict(twin: [nil, ":1"]) { run in run.http("GET /a") { run.redis("GET a") } }, "no reset")
    expectContains(verdict(twin: [nil, ":1"]) { $0.redis("GET a", from: "worker") }, "that of a test client")
    expectEqual(
      play([]) { $0.http("POST /a") }.baseline.faults.map(\.peer), Array(repeating: .unclear, count: 4))
    let custom = play([]) { $0.exchange(on: $0.connect("tests", "api"), "add", "ok") }
    expectEqual(custom.baseline.faults.map(\.peer), Array(repeating: .unclear, count: 4))
    expectAny(custom.baseline.warnings) { $0.text.contains("can only reset") }
    let mixed = play([":1"]) { run in run.http("GET /a") { run.redis("GET a") } }
    expectAny(mixed.baseline.warnings) { $0.text.contains("look like fixtures") }
  }

  @Test func itsResetsComeBeforeTheFaultsOfTheDatabase() {
    let baseline = play(Array(repeating: ":1", count: 70)).baseline
    expectEqual(baseline.defaultSeeds, [1, 2, 3, 4])
    expectEqual(
      baseline.faults.prefix(4).map(\.name.kind), [.loseReply, .closeAtReply, .outage, .killAfterReply])
  }

  @Test(arguments: [(["wrong", "done"], true), (["done"], false), (["wait", "wait", "done"], false)])
  func aNewAnswerIsAReasonToFailEvenInAPoll(answers: [String], isReason: Bool) {
    func poll(_ answers: [String]) -> Traffic {
      play([]) { run in for answer in answers { run.http("GET /a", 200, answer) { run.redis("GET a") } } }
    }
    let baseline = poll(["wait", "done"]).baseline
    let check = ExitCodeCheck(baseline: baseline, run: poll(answers).run, fault: baseline.faults[0])
    expectEqual(check.evidence { _ in .passed } != nil, isReason)
  }

  @Test func aSuiteThatCopesWithEveryErrorMustBeAbleToFail() {
    let baseline = play([":1"]).baseline
    let check = ExitCodeCheck(baseline: baseline, run: play([nil, ":1"]).run, fault: baseline.faults[0])
    expectEqual(check.evidence { _ in .failed }?.leavesRunUnknown, false)
    expectEqual(check.evidence { _ in .passed }?.need, .everyRun)
    expectEqual(check.evidence { _ in nil }?.need, .sweep)
  }
}

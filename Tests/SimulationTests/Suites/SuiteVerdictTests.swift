import EddyCheckers
import EddyHistory
import EddyRun
import Expectations
import TestThreads
import Testing

@testable import EddyRunner

/// The suite saves a note and reads it. The fault loses the write to Redis.
@Suite(.threaded) struct SuiteVerdictTests {
  private struct Script {
    var code = 201
    var body = "saved at 12:00:31"
    var ending = CommandRun.Ending.exited(code: 1)
    var output: [String] = ["FAILED test_api.py::test_save - assert 404 == 200"]
    var read: (Traffic) -> Void = { $0.http("GET /notes/1", 404) }
    var laterCode = 201
    var control: (SuiteScene) -> SuiteControl? = { (scene: SuiteScene) -> SuiteControl? in
      SuiteControl(hasPassedTest: true, recovery: scene.extraWait == .zero ? .passed : .failedWithErrors)
    }
  }

  private func verdict(_ change: (inout Script) -> Void) -> String {
    var script = Script()
    change(&script)
    let healthy = Traffic()
    healthy.pass(.test) {
      healthy.http("GET /export", 501)
      healthy.http("PUT /notes/1", 201, "saved at 12:00:01") { healthy.redis("SET a milk") }
      healthy.http("GET /notes/1", 200, "milk") { healthy.redis("GET a") }
      for state in ["running", "done"] { healthy.http("GET /job", 200, state) }
    }
    healthy.redis("RPOP jobs", "$-1", from: "worker")
    healthy.pass(.recovery) {}
    let baseline: SuiteBaseline = healthy.baseline

    let traffic = Traffic()
    traffic.faults = [baseline.faults[1].time]
    traffic.pass(.test, script.ending, output: script.output) {
      traffic.http("GET /export", 501)
      traffic.http("PUT /notes/1", script.code, script.body) { traffic.redis("SET a milk", nil) }
      script.read(traffic)
    }
    traffic.pass(.recovery, .exited(code: script.laterCode == 201 ? 0 : 1)) {
      traffic.http("PUT /notes/2", script.laterCode)
    }
    switch baseline.judge(traffic.run, of: baseline.faults[1], control: script.control) {
    case .passed: return "passed"
    case .onlyRecovery: return "told"
    case .untested: return "untested"
    case .undecided: return "undecided"
    case .failed(let anomaly): return anomaly.explanation
    }
  }

  private func expect(
    _ start: String, at place: SourceLocation = #_sourceLocation, _ change: (inout Script) -> Void
  ) {
    let text: String = verdict(change)
    #expect(text.hasPrefix(start), sourceLocation: place)
  }

  @Test func aSwallowedErrorIsToldInFiveLines() {
    let story: String = """
      wrong-answer api>redis SET: a test failed, although no answer reported the fault.
      Request: at 0.007 s, tests sent PUT /notes/:id to api
      Fault:   a connection reset lost SET from api to redis
      Answer:  api answered HTTP 201 saved at 12:00:31, with no sign of the fault
      Test:    test_api.py::test_save failed (GET /notes/:id got HTTP 404 instead of HTTP 200)
      """
    expect(story) { _ in }
    expect("passed") { $0.ending = .exited(code: 0) }
  }

  @Test func aSuiteThatWasToldMayFail() {
    expect("told") { $0.code = 503 }
    expect("told") { $0.body = "not saved" }
    expect("told") { $0.output = ["curl: (6) Could not resolve host: api"] }
    expect("told") { $0.read = { $0.exchange(on: $0.connect("tests", "api"), "GET / HTTP/1.1\r\n\r\n") } }
  }

  @Test func aFailedPollOfAWorkerExcusesNoAnswer() {
    for (caller, result) in [("api", "told"), ("worker", "wrong-answer")] {
      expect(result) { script in
        script.read = { traffic in
          traffic.http("GET /notes/1", 404) { traffic.redis("RPOP jobs", nil, from: caller) }
        }
      }
    }
  }

  @Test(arguments: [false, true]) func aSilentSubscriptionIsWrongUnlessItWasClosed(isClosed: Bool) throws {
    func play(losesMessage: Bool) -> Traffic {
      let traffic = Traffic()
      let message: [UInt8] = Array("+message\r\n".utf8)
      func subscribe(_ caller: String) -> Traffic.Link {
        let link: Traffic.Link = traffic.connect(caller, "redis")
        traffic.exchange(on: link, "*1\r\n$9\r\nSUBSCRIBE\r\n", ":1\r\n")
        return link
      }
      let jobs: Traffic.Link = subscribe("worker")
      traffic.pass(.test, .exited(code: losesMessage ? 1 : 0)) {
        let results: Traffic.Link = subscribe("tests")
        traffic.redis("PUBLISH jobs a", ":1", from: "tests")
        traffic.segment(losesMessage ? "reset" : "data", on: jobs, isReply: true, message)
        if !losesMessage { traffic.segment("data", on: results, isReply: true, message) }
        traffic.segment("end", on: results, isReply: losesMessage && isClosed)
      }
      traffic.pass(.recovery) {}
      return traffic
    }
    let baseline: SuiteBaseline = play(losesMessage: false).baseline
    let resets: [SuiteFault] = baseline.faults.filter { $0.kind == .reset }
    let fault: SuiteFault = try #require(resets.first)
    expectEqual(fault.clause, "a connection reset lost a published message from redis to worker")
    let traffic: Traffic = play(losesMessage: true)
    traffic.faults = [fault.time]
    let result: SuiteVerdict = baseline.judge(traffic.run, of: fault, control: Script().control)
    if case .failed(let anomaly) = result {
      #expect(!isClosed)
      #expect(anomaly.explanation.hasSuffix("(SUBSCRIBE got no further message)"))
    } else {
      #expect(isClosed)
    }
  }

  @Test func doubtIsNoAccusation() {
    expect("undecided") { $0.ending = .overdue }
    expect("undecided") { $0.control = { _ in nil } }
    expect("untested") { $0.control = { _ in SuiteControl(hasPassedTest: false, recovery: .passed) } }
    expect("undecided") { $0.read = { $0.omitted = 9 } }
    expect("undecided") { script in
      script.body = "saved at 12:00:01"
      script.read = { _ in }
    }
    expect("undecided") { script in
      script.read = { traffic in traffic.http("GET /job", 200, "running") { traffic.redis("GET job", nil) } }
    }
  }

  @Test func leftoverDataAndSlowRecoveryAreNoBugs() {
    expect("no-recovery api>redis:") { script in
      script.code = 500
      script.laterCode = 500
    }
    let ranks: [SuiteControl.Rank?] = [.failedWithErrors, .passed, nil]
    for rank in ranks {
      expect(rank == nil ? "undecided" : "told") { script in
        script.code = 500
        script.laterCode = 500
        script.control = { _ in SuiteControl(hasPassedTest: false, recovery: rank) }
      }
    }
  }
}

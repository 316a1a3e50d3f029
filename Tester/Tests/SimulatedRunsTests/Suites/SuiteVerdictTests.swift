import EddyCheckers
import EddyHistory
import EddyRun
import EddyTraffic
import TesterSupport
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
    var isReplyLost = false
    var hasLaterReads = true
    var twin = SuiteControl.passed
    var held: SuiteControl? = .passed
    var longHold = SuiteControl.failed
    /// The calls of services that the long hold adds, with the fault and without.
    var lateCalls: (fault: [String], routine: [String]) = ([], [])
    var recoveries: (interrupted: SuiteControl.Rank?, patient: SuiteControl.Rank?) = (
      .passed, .failedWithErrors
    )

    func control(_ scene: SuiteScene) -> SuiteControl? {
      if scene.testsRecovery {
        return SuiteControl(recovery: scene.extraWait == .zero ? recoveries.interrupted : recoveries.patient)
      }
      let isHold = if case .hold? = scene.fault { true } else { false }
      guard scene.holdTime == LongHold.time else { return isHold ? held : twin }
      let traffic = Traffic()
      traffic.wait(60)
      for command in isHold ? lateCalls.routine : lateCalls.fault { traffic.redis(command) }
      var control = longHold
      control.activity = traffic.run.inner.map {
        .init(kind: $0.kind, work: $0.work, isChange: $0.effect == .change, time: $0.start)
      }
      return control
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
    healthy.pass(.recovery) {
      for request in ["PUT /notes/2", "GET /notes/2", "GET /job"] { healthy.http(request) }
    }
    let baseline: SuiteBaseline = healthy.baseline

    let traffic = Traffic()
    let fault = baseline.faults.filter { $0.cut != nil && $0.isRequest != script.isReplyLost }[0]
    traffic.faults = [fault.time]
    traffic.pass(.test, script.ending, output: script.output) {
      traffic.http("GET /export", 501)
      traffic.http("PUT /notes/1", script.code, script.body) { traffic.redis("SET a milk", nil) }
      script.read(traffic)
    }
    traffic.pass(.recovery, .exited(code: script.laterCode == 201 ? 0 : 1)) {
      traffic.http("PUT /notes/2", script.laterCode) { traffic.redis("SET b tea") }
      for path in ["notes/2", "job"] where script.hasLaterReads { traffic.http("GET /\(path)") }
    }
    return baseline.check(traffic.run, of: fault, control: script.control).last?.text ?? ""
  }

  private func expect(
    _ start: String, at place: SourceLocation = #_sourceLocation, _ change: (inout Script) -> Void
  ) {
    let text: String = verdict(change)
    #expect(text.hasPrefix(start), sourceLocation: place)
  }

  @Test func aSwallowedErrorIsToldWithItsEvidence() {
    let story: String = """
      wrong-answer api>redis SET: a test failed, although no answer reported the fault.
      Request: at 0.007 s, tests sent PUT /notes/:id to api
      Fault:   a connection reset lost SET from api to redis
      Call:    SET a
      Answer:  api answered HTTP 201 saved at 12:00:31, and reported no error
      Test:    test_api.py::test_save failed
      | test_api.py: assert 404 == 200
      Differs: GET /notes/:id got HTTP 404 instead of HTTP 200 milk
      Missing: redis gets SET from api without the fault, but did not get it here
      """
    expect(story) { _ in }
  }

  @Test func aSuiteThatWasToldMayFail() {
    expect("told") { $0.code = 503 }
    expect("excused") { ($0.body, $0.twin) = (#"{"ok": false}"#, .failed) }
    expect("excused") { ($0.body, $0.twin) = ("Failed to save", .failed) }
    expect("undecided") { ($0.body, $0.twin) = ("[]", .failed) }
    expect("told") { ($0.output, $0.twin) = (["curl: (6) Could not resolve host: api"], .failed) }
    expect("told") {
      $0.twin = .failed
      $0.read = { $0.exchange(on: $0.connect("tests", "api"), "GET / HTTP/1.1\r\n\r\n") }
    }
  }

  @Test(arguments: [(200, "undecided"), (404, "wrong-answer")])
  func aJobMayReportItsFailureLater(code: Int, result: String) {
    expect(result) { $0.read = { $0.http("GET /notes/1", code, "failed") } }
  }

  @Test(arguments: [("-ERR not an integer", "wrong-answer"), ("-LOADING", "undecided")])
  func aRejectionByAHealthyDatabaseIsNoReportOfTheFault(reply: String, result: String) {
    expect(result) { script in
      script.read = { traffic in traffic.http("GET /notes/1", 409) { traffic.redis("INCR a", reply) } }
    }
  }

  @Test func aSuiteThatCannotRunTwiceGetsNoOutage() {
    let traffic = Traffic()
    traffic.pass(.test) { traffic.http("POST /users", 201) { traffic.redis("SETNX a b", ":1") } }
    traffic.pass(.recovery, .exited(code: 1)) { traffic.http("POST /users", 500) }
    let baseline = traffic.baseline
    expectContains(baseline.recoveryGap, "POST /users got HTTP 500")
    expectEqual(baseline.faults.count(where: \.isOutage), 1)
    expectEqual(baseline.defaultSeeds.count { baseline.faults[$0 - 1].isOutage }, 0)
  }

  @Test(arguments: [("ZRANGEBYLEX a - +", true), ("XPENDING a b", true), ("GETDEL a", false)])
  func aReadOfRedisIsNoChange(command: String, isRead: Bool) {
    let traffic = Traffic()
    traffic.redis(command)
    expectEqual(traffic.run.inner.map(\.effect), [isRead ? .read : .change])
  }

  @Test(arguments: [
    ("BEGIN; CALL book(70); COMMIT", "CALL change"), ("SET a = 'b;c'; SELECT 1", "SELECT read"),
    ("SELECT 1; TRUNCATE t", "TRUNCATE change"), ("BEGIN; SET a = 1;", "BEGIN setup"),
  ])
  func aQueryHasTheGreatestEffectOfItsStatements(query: String, expected: String) {
    let traffic = Traffic()
    let link = traffic.connect("api", "db")
    traffic.exchange(on: link, "\0\0\0\u{8}\0\u{3}\0\0", Traffic.postgreSQL("ZI"))
    traffic.exchange(on: link, Traffic.postgreSQL("Q\(query)\0"), Traffic.postgreSQL("ZI"))
    expectEqual(traffic.run.inner.last.map { "\($0.label) \($0.effect)" }, expected)
  }

  @Test func aFailedPollOfAWorkerExcusesNoAnswer() {
    for (caller, result) in [("api", "undecided"), ("worker", "wrong-answer")] {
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
    let resets: [SuiteFault] = baseline.faults.filter { $0.cut != nil && $0.peer == nil }
    let fault: SuiteFault = try require(resets.first)
    expectEqual(fault.clause, "a connection reset lost a published message from redis to worker")
    let traffic: Traffic = play(losesMessage: true)
    traffic.faults = [fault.time]
    let result: SuiteVerdict = baseline.check(traffic.run, of: fault, control: Script().control)[0]
    if case .failed(let finding, _) = result {
      expectTrue(!isClosed)
      expectContains(finding.story, "Differs: SUBSCRIBE got no further message")
    } else {
      expectTrue(isClosed)
    }
  }

  @Test func aChangedAnswerDoesNotExcuseItself() {
    expect("wrong-answer") { ($0.body, $0.isReplyLost) = ("milk, milk", true) }
    let story = """
      undecided: the suite failed after an answer that is either wrong or a report of the fault.
        Fault:   a connection reset lost SET from api to redis (PUT /notes/:id)
        Call:    SET a
        Test:    test_api.py::test_save failed
        | test_api.py: assert 404 == 200
        Differs: PUT /notes/:id got HTTP 201 0 instead of HTTP 201 saved at 12:00:01
        Differs: GET /notes/:id got HTTP 404 instead of HTTP 200 milk
        Missing: redis gets SET from api without the fault, but did not get it here
        This may be a bug. If you find that it is none, add --known-failure 'unclear-answer api>redis SET'.
      """
    expect(story) { $0.body = "0" }
  }

  @Test(arguments: [
    ("excused", ["SET a milk"], []), ("excused", ["SET beat x", "SET a milk"], ["SET beat x"]),
    ("wrong-answer", [], []), ("wrong-answer", ["TTL a"], []),
    ("wrong-answer", ["SET beat x"], ["SET beat y"]),
    ("undecided", ["SET a milk"], ["SET a milk"]),
  ]) func aLongHoldExcusesALateRetryButNoExpiry(result: String, late: [String], routine: [String]) {
    expect(result) { ($0.longHold, $0.lateCalls) = (.passed, (late, routine)) }
  }

  @Test func aPassMustMakeItsCalls() {
    let skip = "undecided: the suite exited with 0, but left out tests>api GET"
    expect("\(skip) /job.") { $0.ending = .exited(code: 0) }
    expect(skip) { ($0.code, $0.hasLaterReads) = (503, false) }
    expect("told") { ($0.code, $0.ending) = (503, .exited(code: 0)) }
    expect("passed") { script in
      script.ending = .exited(code: 0)
      script.read = { for path in ["notes/random", "job"] { $0.http("GET /\(path)") } }
    }
  }

  @Test func doubtIsNoAccusation() {
    expect("undecided") { $0.ending = .overdue }
    expect("undecided") { $0.held = nil }
    expect("untested") { $0.held = .failed }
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
        script.recoveries = (rank, rank)
      }
    }
  }
}

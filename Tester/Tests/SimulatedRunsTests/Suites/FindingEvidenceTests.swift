import EddyHistory
import EddyServices
import EddyText
import Foundation
import TesterSupport
import Testing

@testable import EddyRunner

@Suite(.threaded) struct FindingEvidenceTests {
  /// The fault hits the first of the two writes of a request. The test stops before its second request.
  @Test(arguments: [
    (false, ["INCR a", "SET b"], "Repeat:  redis got INCR from api twice instead of once"),
    (false, ["INCR other", "SET b"], "Repeat:  redis got INCR from api twice instead of once"),
    (false, [], "Missing: redis gets SET from api without the fault, but did not get it here"),
    (false, ["SET b"], ""), (true, ["INCR a", "SET b"], ""),
  ]) func onlyWritesThatArrivedAreCounted(losesRequest: Bool, later: [String], line: String) {
    let healthy = Traffic()
    healthy.pass(.test) {
      for _ in 1...2 {
        healthy.http("POST /a") { for write in ["INCR a", "SET b"] { healthy.redis(write) } }
      }
    }
    let traffic = Traffic()
    traffic.pass(.test) {
      traffic.http("POST /a") {
        traffic.redis("INCR a", nil)
        for write in later { traffic.redis(write) }
      }
    }
    let baseline: SuiteBaseline = healthy.baseline
    let resets: [SuiteFault] = baseline.faults.filter {
      $0.cut != nil && $0.peer == nil && $0.isRequest == losesRequest
    }
    let fault: SuiteFault = resets.sorted { $0.time < $1.time }[0]
    let story = SuiteStory(baseline: baseline, run: traffic.run, fault: fault, pass: traffic.run.tests[0])
    expectEqual(WriteEvidence(story).lines.joined(), line)
  }

  @Test func aWorkerThatCatchesUpRepeatsNothing() throws {
    func play(_ reply: String?, rounds: Int) -> Traffic {
      let traffic = Traffic()
      traffic.pass(.test) {
        traffic.redis("INCR done", from: "worker")
        traffic.http("POST /a") { traffic.redis("DEL a", reply) }
        for _ in 0..<rounds { traffic.redis("INCR done", from: "worker") }
      }
      return traffic
    }
    let (baseline, run) = (play(":1", rounds: 0).baseline, play(nil, rounds: 1).run)
    let fault = try require(
      baseline.faults.first { $0.cut != nil && $0.subject == "DEL" && $0.isRequest })
    let story = SuiteStory(baseline: baseline, run: run, fault: fault, pass: run.tests[0])
    expectEqual(WriteEvidence(story).lines.map { $0.prefix(7) }, ["Missing"])
  }

  @Test(arguments: [
    ("*1\r\n$4\r\nSADD\r\n*1\r\n$5\r\nLPUSH\r\n", "a pipeline of SADD and LPUSH got :2 instead of :1"),
    ("next", #"a tcp request got ":2" instead of ":1""#),
  ]) func bothAnswersShowAlthoughTheServerCloses(request: String, words: String) {
    func calls(_ answer: String) -> [SuiteCall] {
      let traffic = Traffic()
      let link: Traffic.Link = traffic.connect("api", "redis")
      traffic.exchange(on: link, request, answer)
      traffic.segment("end", on: link, isReply: true)
      return traffic.run.inner
    }
    expectEqual(CallMatch.all(calls(":2\r\n"), with: calls(":1\r\n"))[0].words, words)
  }

  /// Each call is a method, a path, a status and a body.
  @Test(arguments: [
    // The job ends during the hold.
    ("GET /a 202 wait,GET /a 200 1", "GET /a 200 2", "GET /a"),
    ("GET /job 202 wait,GET /job 200 done,GET /a 200 1", "GET /job 200 done,GET /a 200 2", "GET /a"),
    // The failed test leaves out a read that the next test also makes.
    (
      "PUT /a 200 1,GET /a 200 1,PUT /b 200 0,GET /a 200 0", "PUT /a 200 2,PUT /b 200 0,GET /a 200 0",
      "PUT /a"
    ),
    (
      "GET /a 200 1,GET /b 200 1,PUT /b 200 0,GET /b 404 0", "GET /a 200 2,PUT /b 200 0,GET /b 404 0",
      "GET /a"
    ),
  ]) func anAnswerIsComparedWithItsCounterpart(usual: String, own: String, call: String) throws {
    func calls(_ script: String) -> [SuiteCall] {
      let traffic = Traffic()
      traffic.pass(.test) {
        for step in script.split(separator: ",") {
          let words: [Substring] = step.split(separator: " ")
          traffic.http("\(words[0]) \(words[1])", Int(words[2]) ?? 0, String(words[3]))
        }
      }
      return traffic.run.tests[0].calls
    }
    let witness: CallMatch = try require(CallMatch.all(calls(own), with: calls(usual)).witness)
    let shown = AnswerEvidence.matches(witness, calls: calls(own), baseline: calls(usual), after: 0)
    expectEqual(shown.map(\.words), ["\(call) got HTTP 200 2 instead of HTTP 200 1"])
  }

  @Test func aTestIsFoundThroughMountsAndInCopies() throws {
    let root: URL = FileManager.default.temporaryDirectory.appending(path: "eddy-sources-\(UUID())")
    defer { try? FileManager.default.removeItem(at: root) }
    for (name, text) in [("a", "\ndef test_a():\nTestBoth"), ("b", "TestB TestBoth TestOnly")] {
      try FileManager.default.createDirectory(
        at: root.appending(path: name), withIntermediateDirectories: true)
      for file in ["test_\(name).py", "x_test.go"] {
        try Data(text.utf8).write(to: root.appending(path: "\(name)/\(file)"))
      }
    }
    for isMounted in [true, false] {
      var service = ServiceDefinition(name: "tests", program: ServiceProgram(["sleep"]))
      (service.program.workingDirectory, service.files.image) = ("/app", "/image")
      if isMounted { service.files.mounts = [ServiceFiles.Mount(.path(root.path), at: "/app")] }
      var composition = Composition(name: "p", services: [service])
      composition.files = [root.path + "/compose.yaml"]
      composition.suite = TestTemplate.Command(.singletonDriver, service: 0, path: "test")
      let sources = TestSources(composition: composition, directory: root.resolvingSymlinksInPath().path)
      func place(_ output: String...) -> String? {
        sources.locate(TestMessage(output: output, excerpt: output)).map { "\($0.file):\($0.line)" }
      }
      expectEqual(place("FAILED a/test_a.py::test_a - no"), "a/test_a.py:2")
      expectEqual(place("--- FAIL: TestOnly (0.00s)", "    x_test.go:7: no"), "b/x_test.go:7")
      expectEqual(place("--- FAIL: TestBoth (0.00s)", "    x_test.go:7: no"), nil)
    }
  }
}

import EddyCheckers
import EddyHistory
import EddySimulatedRuns
import TesterSupport
import Testing

@testable import EddyRunner

/// Code inside the suite reads a cart, and writes it back.
@Suite(.threaded) struct ReactionTests {
  private static let reset = [
    "Traceback (most recent call last):", "  File \"a.py\", line 1, in f", "ConnectionResetError: gone",
  ]
  private static let wrong = [
    "Traceback (most recent call last):", "  File \"a.py\", line 9, in f", "AssertionError: 1 != 2",
  ]
  private static let chain = ["", "The above exception was the direct cause of the following exception:", ""]
  private static let unittest = ["FAIL: test_a (a.T)", "-----"]
  private static let pytest = ["=== FAILURES ===", "___ test_a ___", "    except ConnectionError:"]
  private static let pytestEnd = [
    "=== short test summary info ===", "FAILED a.py::test_a - no", "=== 1 failed in 0.1s ===",
  ]

  private func play(_ commands: [String], failing output: [String]? = nil) -> Traffic {
    let traffic = Traffic()
    traffic.pass(.test, .exited(code: output == nil ? 0 : 1), output: output ?? []) {
      for (index, command) in commands.enumerated() {
        traffic.redis(command, index == 0 && output != nil ? nil : "+OK", from: "tests")
      }
    }
    traffic.faults = output == nil ? [] : [2_000_000]
    return traffic
  }

  private func verdict(_ commands: [String], _ output: [String], sender: Sender? = nil) throws -> String {
    let baseline = play(["GET cart", "SET cart tea,milk"]).baseline
    let fault = try require(baseline.faults.first { $0.peer != nil && $0.subject == "GET" })
    return baseline.check(
      play(commands, failing: output).run, of: fault, sender: { sender }, control: { _ in .failed })[0].text
  }

  private static func joined(_ parts: [String]...) -> [String] { parts.flatMap(\.self) }

  private static let outputs: [([String], Bool)] = [
    (reset, true),
    (
      ["--- FAIL: TestA (0.00s)", "    a.go:3: connection reset by peer", "    a_test.go:9: got 1", "FAIL"],
      false
    ), (joined(reset, chain, wrong), true), (joined(reset, wrong), false),
    (joined(unittest, reset, chain, wrong), true), (joined(unittest, wrong, ["Stderr:"], reset), false),
    (["curl: (56) Connection reset by peer"], true),
    (["cache: connection reset", "FAIL: the cart is empty"], false),
    (
      joined(
        pytest, ["E   redis.exceptions.ConnectionError: gone"], chain, ["E   shop.Unavailable"], pytestEnd),
      true
    ),
    (
      joined(
        pytest, ["E   assert 1 == 2", "----- Captured log call -----", "E   ConnectionError"], pytestEnd),
      false
    ),
    (["--- FAIL: TestA (0.00s)", "    a_test.go:9: read: connection reset by peer", "FAIL"], true),
    (
      ["ERROR: connection reset by peer", "--- FAIL: TestA (0.00s)", "    a_test.go:9: got 1", "FAIL"], false
    ),
  ]

  @Test(arguments: outputs)
  func onlyTheFailureItselfShowsARaisedError(output: [String], isRaised: Bool) throws {
    try expectEqual(verdict(["GET cart"], output).prefix { $0 != ":" }, isRaised ? "raised" : "undecided")
  }

  @Test func aVanishedErrorIsUnknown() throws {
    let story = try verdict(["GET cart", "SET cart milk"], Self.wrong)
    expectContains(story, "undecided: the code carried on after a reset")
    try expectEqual(verdict(["GET cart", "DEL lock"], Self.reset), "raised")
  }

  @Test func theReactionToAProbeSelectsTheOtherSeeds() throws {
    let baseline = play(["GET a", "INCR a", "GET a", "INCR a", "EVALSHA one 0", "EVALSHA two 0"]).baseline
    func names(_ indices: [Int]) -> [String] {
      indices.map { baseline.faults[$0].name.text.replacing(" tests>redis", with: "") }
    }
    let kinds = baseline.ownKinds
    expectEqual(
      Set(names(kinds.probes)),
      [
        "lose-reply INCR (1 of 2)", "lose-reply EVALSHA (1 of 2)", "lose-reply EVALSHA (2 of 2)",
        "lose-reply GET",
      ])
    let read = try require(kinds.probes.first { baseline.faults[$0].subject == "GET" })
    expectEqual(
      names(kinds.faults(after: read, .carriedOn)), ["close-at-reply GET", "lose-reply GET (2 of 2)"])
    expectEqual(
      names(kinds.faults(after: kinds.probes[0], .retried)),
      ["lose-reply INCR (2 of 2)", "close-at-reply INCR (1 of 2)"])
    expectEqual(names(kinds.deferred), ["lose-reply INCR (2 of 2)"])
    expectEqual(kinds.faults(after: kinds.probes[0], .carriedOn).count, 5)
    expectEmpty(kinds.faults(after: kinds.probes[0], .raised))
    let order = baseline.order(nil, suspects: []).filter { !baseline.isLate($0) }
    expectEqual(Array(order.prefix(4)), kinds.probes.map { $0 + 1 })
  }

  @Test(arguments: [false, true]) func theNextRoundOfAPollIsARetryOnlyIfAnotherCallIsRetried(retries: Bool)
    throws
  {
    let traffic = Traffic()
    traffic.pass(.test) {
      let link = traffic.connect("tests", "redis")
      for name in ["LPOP", "LPOP", "INCR"] {
        traffic.exchange(on: link, "*2\r\n$4\r\n\(name)\r\n$1\r\na\r\n", "+OK\r\n")
      }
    }
    let baseline = traffic.baseline
    let fault = try require(baseline.faults.first { $0.peer != nil && $0.owner == 0 })
    let story = baseline.check(play(["LPOP a", "LPOP a", "LPOP a"], failing: Self.wrong).run, of: fault) {
      scene in
      let isTwin = scene.fault == .cut(message: fault.write?.twins?.request ?? 0)
      return SuiteControl(test: .init(hasPassed: true, hasErrors: true, hasRetried: isTwin || retries))
    }[0].text
    expectContains(story, retries ? "the client repeats a command" : "undecided: only a lost reply")
  }

  @Test(arguments: [
    ("INCR a", "api>redis"), ("SUBSCRIBE a", "api>redis SUBSCRIBE"), ("BLPOP a 0", "api>redis BLPOP"),
  ])
  func aServiceThatRepeatsACommandIsNamedByItsLinkUnlessItOnlyWaits(command: String, name: String) throws {
    func play(_ replies: [String?]) -> Traffic {
      let traffic = Traffic()
      traffic.pass(.test, .exited(code: replies.count - 1)) {
        traffic.http("PUT /a") { for reply in replies { traffic.redis(command, reply) } }
        traffic.http("GET /a", 200, "\(replies.count)")
      }
      return traffic
    }
    let (baseline, traffic) = (play([":1"]).baseline, play([nil, ":2"]))
    let fault = try require(baseline.faults.first { $0.name.kind == .loseReply })
    traffic.faults = [fault.time]
    let story = SuiteStory(baseline: baseline, run: traffic.run, fault: fault, pass: traffic.run.tests[0])
    expectContains(
      story.wrongAnswer(CallMatch(call: traffic.run.tests[0].calls[1])).text, "wrong-answer \(name): ")
  }

  private struct Files: SourceFiles {
    func package(of file: String) -> String? {
      file.hasPrefix("/") ? String(file.dropFirst().prefix { $0 != "/" }) : nil
    }
    func isTest(_ file: String) -> Bool { file.hasPrefix("test") }
    func text(of file: String) -> String? {
      [
        "client.py": "forget()\nexcept OSError: pass", "lower.py": "send('get')",
        "test_other.py": "shop.fetch()",
        "test_loop.py": "try: call('GET')\nexcept OSError: pass",
      ][file]
        ?? "call('GET')"
    }
  }

  private func sender(_ files: String) -> Sender? {
    Sender(
      files.split(separator: " ").map { SourceFrame(text: "\($0)", file: "\($0)") }, verb: "GET",
      files: Files())
  }

  @Test(arguments: [
    ("/redis/a.py /redis/b.py cart.py test.py", "cart.py project"),
    ("client.py cart.py test.py", "cart.py project"),
    ("cart.py test.py", "cart.py project"), ("client.py test.py cart.py", "test.py project"),
    ("client.py test_loop.py", "test_loop.py testOrPackage"),
    ("/redis/a.py /redis/b.py test.py", "test.py test"),
    ("/redis/a.py /queue/b.py test.py", "test.py testOrPackage"),
    ("client.py /flask/app.py", "client.py project"), ("/redis/a.py", ""),
    ("lower.py test.py", "lower.py project"), ("client.py test_other.py", "client.py project"),
    ("/shop/a.py test_other.py", "test_other.py testOrPackage"),
  ])
  func theSenderIsTheFirstLineBehindTheClient(files: String, expected: String) {
    expectEqual(sender(files).map { "\($0.line) \($0.origin)" } ?? "", expected)
  }

  @Test func aCallOfTestCodeIsNoFinding() throws {
    try expectEqual(
      verdict(["GET cart", "SET cart milk"], Self.wrong, sender: sender("/redis/a.py test.py")), "excused")
    try expectContains(
      verdict(["GET cart", "SET cart milk"], Self.wrong, sender: sender("cart.py")),
      "Call:    GET cart, sent by cart.py")
  }

  @Test func callsToMySQLAreNamed() {
    func packet(_ number: UInt8, _ payload: [UInt8]) -> [UInt8] {
      [UInt8(payload.count), 0, 0, number] + payload
    }
    let traffic = Traffic()
    traffic.pass(.test) {
      let link = traffic.connect("tests", "db")
      traffic.segment("data", on: link, isReply: true, packet(0, [10]))
      let requests: [[UInt8]] = [
        packet(1, [0, 2, 0, 0] + Array(repeating: 0, count: 28) + "root\0".utf8),
        packet(0, [3] + "BEGIN".utf8),
        packet(0, [0x16] + "INSERT IGNORE INTO `shop`.`orders` VALUES (?)".utf8),
        packet(0, [0x17, 7, 0, 0, 0]),
        packet(0, [0x19, 7, 0, 0, 0]) + packet(0, [3, 0, 1] + "commit".utf8),
      ]
      for request in requests {
        traffic.segment("data", on: link, request)
        traffic.segment("data", on: link, isReply: true, packet(1, [0, 7, 0, 0, 0]))
      }
    }
    let baseline = traffic.baseline
    let replies = baseline.faults.filter { $0.name.kind == .loseReply }.sorted { $0.message < $1.message }
    expectEqual(
      replies.map { $0.name.target.replacing("tests>db ", with: "") },
      ["handshake", "BEGIN", "PREPARE INSERT orders", "INSERT orders", "COMMIT of INSERT orders"])
  }
}

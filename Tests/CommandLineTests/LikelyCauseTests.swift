import EddyHistory
import EddyNode
import Expectations
import Foundation
import Skipping
import TestPaths
import TestThreads
import Testing

/// Programs with one ordinary mistake each: the first likely cause names it, wherever the report stands.
@Suite(.threaded) final class LikelyCauseTests {
  private let store = TestPath.temporary()

  deinit { try? FileManager.default.removeItem(at: store) }

  /// The lines of a run's report, without those on how to repeat it.
  private func report(_ flags: String, _ program: String) throws -> [Substring] {
    let words = (flags.contains("--node-count") ? flags : flags + " --node-count 3").split(separator: " ")
      .map(String.init)
    let bin =
      program.hasSuffix(".py")
      ? [Files.example("BuggyNodes/\(program)")] : [Files.node("mistaken"), "--", program]
    let text = try eddy(
      ["simulate", "--store", store.path, "--seed", "1"] + words + ["--bin"] + bin
    ).text
    return text.split(separator: "\n").filter {
      !$0.contains(/^(Testing|replay:|digest:|Rerunning)/)
    }
  }

  /// The text of the first block with this label, on one line and without the label.
  private func block(after label: String, in lines: [Substring]) -> String? {
    guard let start = lines.firstIndex(where: { $0.hasPrefix(label) }) else { return nil }
    var text = String(lines[start].dropFirst(label.count))
    for line in lines[(start + 1)...] {
      guard line.hasPrefix("  ") else { break }
      text += " \(line.dropFirst(2))"
    }
    return text
  }

  private static let partitions = "--nemesis partition --nemesis-interval 2 --time-limit 6 --latency 20"
  private static let slow = "--time-limit 6 --rate 10 --latency 40 --latency-dist exponential"

  @Test(
    .needsPtrace,
    arguments: [
      (
        "-w broadcast --time-limit 3 --rate 20 --latency 50", "lock",
        #"Unanswered requests form a cycle: n\d sent `gossip`"#
      ),
      (
        "-w broadcast --node-count 1 --time-limit 2 --latency 100", "many-reads",
        #"made 25 round trips one after another, with a latency of 200 ms"#
      ),
    ])
  func theFirstCauseNamesTheMistake(flags: String, program: String, pattern: String) throws {
    let lines = try report(flags, program)
    let cause = try require(block(after: "Likely cause: ", in: lines), "\(lines)")
    #expect(cause.contains(try Regex(pattern)), "\(cause)")
    let results = try JSONValue(
      parsing: String(contentsOf: store.appending(path: "latest/results.json"), encoding: .utf8))
    expectEqual(results["likely-causes"]?[0]?.text?.replacing("\n", with: " "), cause)
    let page = try String(contentsOf: store.appending(path: "latest/index.html"), encoding: .utf8)
    let header = page.firstMatch(of: /(?s)<header.*?<\/header>/)?.0.replacing(/<[^>]*>/, with: "") ?? ""
    #expect(header.contains("Likely cause: \(cause.prefix { !"`\"".contains($0) })"))
    let checked = try eddy(["check", "latest", "--store", store.path]).text
    let checkedCause = try require(block(after: "Likely cause: ", in: checked.split(separator: "\n")))
    #expect(checkedCause.contains(try Regex(pattern)), "\(checked)")
  }

  @Test(.needsPtrace) func commitsThatAreNeverListedAreNamed() throws {
    let lines = try report("-w kafka --node-count 1 --time-limit 10 --rate 100", "no-commits")
    expectContains(
      block(after: "note: ", in: lines), "No reply to `list_committed_offsets` showed a commit", "\(lines)")
  }

  @Test(.needsPtrace) func aNodeThatDoesNotReplicateIsNotToldToWait() throws {
    let flags = "-w txn-rw-register --node-count 2 --time-limit 2 --consistency-models read-committed"
    let lines = try report(flags + " --challenge-rules", "local")
    expectContains(block(after: "Likely cause: ", in: lines), "never learned about", "\(lines)")
  }

  @Test(.needsPtrace) func aGradeSaysWhyARunMadeNoProgress() throws {
    let plan = store.appending(path: "plan.json")
    try FileManager.default.createDirectory(at: store, withIntermediateDirectories: true)
    let flags = #"["-w", "g-counter", "--node-count", "1", "--time-limit", "1"]"#
    try #"{"name": "Sums", "runs": 1, "challenges": [{"name": "one", "points": 1, "flags": \#(flags)}]}"#
      .write(to: plan, atomically: true, encoding: .utf8)
    let grades = store.appending(path: "grades")
    let text = try eddy([
      "grade", plan.path, "--output", grades.path, "--bin", Files.node("mistaken"), "--", "no-key",
    ]).text
    for file in ["submission/grade.html", "grades.json"] {
      let content = try String(contentsOf: grades.appending(path: file), encoding: .utf8)
      expectContains(content, "got an error from lin-kv, and", "\(text)")
    }
  }

  /// A right node that is cut off or slow has made no mistake.
  @Test(arguments: ["broadcast"])
  func aValidRunOfARightNodeHasNoCause(workload: String) throws {
    let text = try eddy(["simulate", "-w", workload, "--store", store.path, "--swarm", "--seed", "4"]).text
    expectContains(text, "\nValid")
    #expect(!text.contains(/Likely cause|form a cycle|showed a commit|listed offsets only/), "\(text)")
  }

  @Test func aRightNodeOnASlowNetworkIsNotSaidToSpin() throws {
    let flags = "-w kafka --node-count 3 --time-limit 0.3 --rate 2 --latency 2500 --seed 168".split(
      separator: " ")
    let text = try eddy(["simulate", "--store", store.path] + flags.map(String.init)).text
    #expect(text.contains(/Likely cause: .*\n  .* the reply did not arrive until/), "\(text)")
  }

  /// Right nodes, wherever their history ends.
  @Test(arguments: ["broadcast"])
  func aHistoryThatWasCutIsNeverInvalid(workload: String) throws {
    _ = try eddy(
      ["simulate", "-w", workload, "--store", store.path]
        + "--time-limit 2 --rate 50 --latency 100 --seed 2".split(separator: " ").map(String.init))
    let lines = try String(contentsOf: store.appending(path: "latest/history.jsonl"), encoding: .utf8).split(
      separator: "\n")
    let file = store.appending(path: "cut.jsonl")
    let codes = try (stride(from: 30, to: lines.count, by: 23).map(\.self) + [lines.count - 3]).map { count in
      try (lines.prefix(count).joined(separator: "\n") + "\n").write(
        to: file, atomically: true, encoding: .utf8)
      return try eddy(["check", file.path, "-w", workload, "--output", store.appending(path: "out").path])
        .code
    }
    expectContains(codes, 2)
    expectEmpty(Set(codes).subtracting([0, 2]), "\(codes)")
  }

  @Suite(.long) struct Long {
    private let suite = LikelyCauseTests()

    @Test(
      .needsPtrace,
      arguments: [
        (
          "-w broadcast \(partitions)", "dead-thread",
          #"A thread of n\d died .* mistaken\.py:32 \(`call\(node.* \| TimeoutError"#
        ),
        (
          "-w broadcast --time-limit 3", "no-reply",
          "received `broadcast` .* No node ever replied to any `broadcast` request"
        ),
        (
          "-w broadcast --time-limit 3 --rate 20 --nemesis loss --nemesis-interval 9", "no-time-out",
          "(which|the reply) was lost"
        ),
        ("-w broadcast --time-limit 1 --latency 200", "circle", "passed around the same"),
        (
          "-w txn-rw-register --time-limit 4 --availability 0.9", "kept-lock",
          "while no other transaction was running"
        ),
        (
          "-w g-counter --time-limit 2 --latency 10", "spin",
          #"In the meantime, \d+ of its requests failed .* for "lock""#
        ),
        (
          "-w g-counter --time-limit 4 --rate 20 --nemesis loss --nemesis-interval 9", "counted-again",
          "after a lost reply|repeated a request"
        ),
        (
          "-w broadcast --time-limit 2 --rate 20 --latency 100 --concurrency 3n", "busy",
          "No node forwarded .* was waiting for the reply to `take`"
        ),
        (
          "-w broadcast --time-limit 20 --node-count 1 --nemesis kill --nemesis-interval 3", "flood.py",
          "after a restart"
        ),
        ("-w g-counter --time-limit 2", "no-key", "got an error from lin-kv, and .* as the initial value"),
        (
          "-w g-counter \(slow)", "again",
          #"n\d repeated a request for operation \d+"#
        ),
        (
          "-w g-counter \(slow)", "false-failure",
          #"n\d told its client"#
        ),
        ("-w kafka \(slow)", "sent-again", #"repeated a request .* `send` to n0"#),
        ("-w broadcast \(partitions)", "flood.py", "A lost message was not retried"),
        (
          "-w broadcast --time-limit 5 --latency 50 --nemesis kill --nemesis-interval 2", "flood.py",
          "after a restart|A lost message"
        ),
        (
          "-w g-counter --time-limit 3 --rate 20 --latency 50", "counter.py",
          "write it back without a compare-and-set"
        ),
        (
          "-w kafka --time-limit 3 --rate 50 --latency 50", "kafka.py",
          "answered the `send` request .* from its local state"
        ),
        (
          "-w lin-kv --time-limit 4 --rate 50 --latency 50 --concurrency 2n", "linkv.py",
          "answered the `read` request .* from its local state"
        ),
      ])
    func theFirstCauseNamesTheMistake(flags: String, program: String, pattern: String) throws {
      try suite.theFirstCauseNamesTheMistake(flags: flags, program: program, pattern: pattern)
    }

    @Test(.needsPtrace) func anAnswerAfterARefusedCompareAndSetIsPointedAt() throws {
      let lines = try suite.report(
        "-w kafka --time-limit 2 --rate 30 --latency 30 --key-count 1", "first-offset")
      let failure: String = lines.joined(separator: "\n")
      #expect(failure.contains(/lin-kv rejected n\d's compare-and-set/), "\(failure)")
    }

    @Test(.needsPtrace) func theLimitOfRepetitionsIsToldInRepetitions() throws {
      let text = try suite.report(
        "-w broadcast --time-limit 12 --nemesis partition --nemesis-interval 0.3 --latency 20", "flood.py")
      expectAny(text) { $0.contains("may be unrelated: Eddy stopped after 4 reruns") }
    }

    @Test(.needsPtrace) func aFloodIsNamed() throws {
      let lines = try suite.report("-w broadcast --time-limit 1 --rate 4 --latency 2 --node-count 2", "flood")
      expectAny(
        lines.prefix(3),
        "\(lines.prefix(4))"
      ) { $0.contains("keep sending each other the same messages") }
    }

    @Test(
      .needsPtrace,
      arguments: [
        ("null", "omit the key instead of returning null"),
        ("own-commits", "Nodes listed offsets only for keys that"),
      ])
    func aMistakeWithCommittedOffsetsIsNamedInAValidRun(mistake: String, words: String) throws {
      let lines = try suite.report("-w kafka --time-limit 10 --rate 100", mistake)
      expectContains(suite.block(after: "note: ", in: lines), words, "\(lines.prefix(3))")
    }

    @Test(arguments: ["g-counter", "kafka", "lin-kv"])
    func aValidRunOfARightNodeHasNoCause(workload: String) throws {
      try suite.aValidRunOfARightNodeHasNoCause(workload: workload)
    }

    @Test(arguments: ["g-set", "g-counter", "kafka"])
    func aHistoryThatWasCutIsNeverInvalid(workload: String) throws {
      try suite.aHistoryThatWasCutIsNeverInvalid(workload: workload)
    }

    /// Servers log exceptions while they wait for their peers to start.
    @Test(.needsPtrace, arguments: ["init", "echo", "init echo"])
    func aHandledExceptionDuringStartupDoesNotExplainAWrongAnswer(failingTypes: String) throws {
      let program = """
        import json, sys, time, traceback
        for line in sys.stdin:
            message = json.loads(line)
            body = message["body"]
            try:
                if body["type"] in "\(failingTypes)": raise ValueError(body["type"])
            except ValueError:
                traceback.print_exc()
            reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
            if body["type"] == "init": time.sleep(0.5)
            else: reply["echo"] = "wrong"
            print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
        """
      try FileManager.default.createDirectory(at: suite.store, withIntermediateDirectories: true)
      let file = suite.store.appending(path: "node.py")
      try Data(program.utf8).write(to: file)
      let flags = ["-w", "echo", "--time-limit", "1", "--store", suite.store.path]
      let (code, text) = try eddy(["simulate"] + flags + ["--bin", "python3", "--", file.path])
      expectEqual(code, 1, "\(text)")
      expectLacks(text, "ValueError: init")
      expectEqual(text.contains("ValueError: echo"), failingTypes.contains("echo"), "\(text)")
    }
  }
}

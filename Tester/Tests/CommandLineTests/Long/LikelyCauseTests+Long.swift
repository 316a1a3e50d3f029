import EddyHistory
import EddyNode
import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension LikelyCauseTests {
  private static let slow = "--time-limit 6 --rate 10 --latency 40 --latency-dist exponential"

  private static let partitions = "--nemesis partition --nemesis-interval 2 --time-limit 6 --latency 20"

  @Suite(.long) struct Long {
    private let suite = LikelyCauseTests()

    @Test(
      .needsPtrace,
      arguments: [
        (
          "-w broadcast --time-limit 3 --rate 20 --latency 50", "lock",
          #"Unanswered requests form a cycle: n\d sent `gossip`"#
        ),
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
        (
          "-w broadcast --time-limit 8 --rate 10 --latency 20 --nemesis partition --nemesis-interval 8",
          "few-attempts", "None of \\d+ attempts to send a value arrived"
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

    /// The run in which the other numbers are large shows the true cause.
    @Test(
      .needsPtrace,
      arguments: [
        "broadcast objects once", "broadcast headed once", "broadcast vector deaf", "broadcast acks once",
        "broadcast terms once", "broadcast by-seq deaf", "g-set tuples once", "g-set strings deaf",
        "broadcast mixed deaf", "kafka vector once",
      ])
    func smallNumbersInMessagesDoNotChangeTheCause(run: String) throws {
      let words: [String] = run.split(separator: " ").map(String.init)
      func cause(first: Int) throws -> String? {
        let flags: String =
          "-w \(words[0]) --node-count 3 --time-limit 5 --rate 14 --latency 10 --seed 1 --no-reruns"
        let fault: [String] = words[2] == "once" ? ["--fault", "partition n0|n1,n2 0.5..1.2"] : []
        let node: [String] = [
          "--bin", Files.node("numbered"), "--", words[1], words[2], "\(first)", words[0],
        ]
        let text: String = try eddy(
          ["simulate", "--store", suite.store.path] + flags.split(separator: " ").map(String.init) + fault
            + node
        ).text
        return suite.block(after: "Likely cause: ", in: text.split(separator: "\n"))
      }
      try expectEqual(cause(first: 0), require(cause(first: 1_000_000)))
    }

    @Test func theCountsOfTheDaemonAreNoValues() throws {
      let flags: String =
        "-w broadcast --node-count 3 --concurrency 4n --time-limit 8 --rate 10 --seed 2 --no-reruns --no-disk"
      let text: String = try eddy(
        ["simulate", "--store", suite.store.path, "--fault", "partition n2|n0,n1 1..5; kill n2 4..6"]
          + flags.split(separator: " ").map(String.init)
      ).text
      expectContains(text, "attempts to send a value arrived")
      expectLacks(text, "got `gossip`")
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
        ("null", "Likely cause: ", "omit the key instead of returning null"),
        ("own-commits", "note: ", "Nodes listed offsets only for keys that"),
      ])
    func aMistakeWithCommittedOffsetsIsNamedWithoutAnAnomaly(mistake: String, label: String, words: String)
      throws
    {
      let lines = try suite.report("-w kafka --time-limit 10 --rate 100", mistake)
      expectContains(suite.block(after: label, in: lines), words, "\(lines.prefix(3))")
    }

    @Test(arguments: ["g-counter", "kafka", "lin-kv"])
    func aValidRunOfARightNodeHasNoCause(workload: String) throws {
      try suite.aValidRunOfARightNodeHasNoCause(workload: workload)
    }

    @Test(arguments: ["broadcast", "g-set", "g-counter", "kafka"])
    func aHistoryThatWasCutIsNeverInvalid(workload: String) throws {
      try suite.aHistoryThatWasCutIsNeverInvalid(workload: workload, step: 23)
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

    @Test(.needsPtrace, arguments: ["--time-limit 10"]) func commitsThatAreNeverListedAreNamed(flags: String)
      throws
    {
      try suite.commitsThatAreNeverListedAreNamed(flags: flags)
    }
  }
}

import EddyNode
import Foundation
import Testing

/// Programs with one ordinary mistake each: the first line of the report names it, wherever the report stands.
@Suite final class LikelyCauseTests {
  private let store = FileManager.default.temporaryDirectory.appending(path: "eddy-\(UUID().uuidString)")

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
      !$0.contains(/^(Testing|replay:|digest:|Repeating)|of virtual time after/)
    }
  }

  private static let partitions = "--nemesis partition --nemesis-interval 2 --time-limit 6 --latency 20"
  private static let slow = "--time-limit 6 --rate 10 --latency 40 --latency-dist exponential"

  @Test(arguments: [
    (
      "-w broadcast --time-limit 3 --rate 20 --latency 50", "lock",
      #"Calls wait for each other: n\d sent `gossip`"#
    ),
    (
      "-w broadcast \(partitions)", "dead-thread",
      #"A thread of n\d died .* TimeoutError.* mistaken\.py:32 \(`call\(node"#
    ),
    (
      "-w broadcast --time-limit 3", "no-reply",
      "received `broadcast` .* No node ever replied to a `broadcast`"
    ),
    (
      "-w broadcast --time-limit 3 --rate 20 --nemesis loss --nemesis-interval 9", "no-time-out",
      "(which|whose answer) was lost"
    ),
    ("-w broadcast --time-limit 1 --latency 200", "circle", "A message goes round in a circle"),
    ("-w txn-rw-register --time-limit 4 --availability 0.9", "kept-lock", "while no other was running"),
    (
      "-w g-counter --time-limit 2 --latency 10", "spin",
      #"It kept trying: \d+ of its calls were refused .* for "lock""#
    ),
    (
      "-w g-counter --time-limit 4 --rate 20 --nemesis loss --nemesis-interval 9", "counted-again",
      "was counted again|operation \\d+ twice"
    ),
    (
      "-w broadcast --time-limit 2 --rate 20 --latency 100 --concurrency 3n", "busy",
      "No node passed .* was waiting for the answer to `take`"
    ),
    (
      "-w broadcast --time-limit 20 --node-count 1 --nemesis kill --nemesis-interval 3", "flood.py",
      "lacks it after a restart"
    ),
    ("-w g-counter --time-limit 2", "no-key", "passes an error of lin-kv on .* take the initial value"),
    (
      "-w g-counter \(slow)", "again",
      #"A time-out was taken for a failure\. n\d carried out operation \d+ twice"#
    ),
    ("-w g-counter \(slow)", "false-failure", #"A time-out was taken for a failure\. n\d told its client"#),
    ("-w kafka \(slow)", "sent-again", #"A time-out was taken for a failure\. .* `send` to n0"#),
    ("-w broadcast \(partitions)", "flood.py", "A lost message was not made up for"),
    (
      "-w broadcast --time-limit 5 --latency 50 --nemesis kill --nemesis-interval 2", "flood.py",
      "after a restart|A lost message"
    ),
    (
      "-w g-counter --time-limit 3 --rate 20 --latency 50", "counter.py",
      "write it back without a compare-and-set"
    ),
    ("-w kafka --time-limit 3 --rate 50 --latency 50", "kafka.py", "answered a `send` .* from its own state"),
    (
      "-w lin-kv --time-limit 4 --rate 50 --latency 50 --concurrency 2n", "linkv.py",
      "answered a `read` .* from its own state"
    ),
  ])
  func theFirstLineNamesTheMistake(flags: String, program: String, pattern: String) throws {
    let lines = try report(flags, program)
    let first = try #require(lines.first?.wholeMatch(of: /Likely cause: (.*)/)?.1, "\(lines.prefix(4))")
    #expect(first.contains(try Regex(pattern)), "\(first)")
    let results = try JSONValue(
      parsing: String(contentsOf: store.appending(path: "latest/results.json"), encoding: .utf8))
    #expect(results["likely-causes"]?[0] == .string(String(first)))
    let page = try String(contentsOf: store.appending(path: "latest/index.html"), encoding: .utf8)
    let header = page.firstMatch(of: /(?s)<header.*?<\/header>/)?.0.replacing(/<[^>]*>/, with: "") ?? ""
    #expect(header.contains("Likely cause: \(first.prefix { !"`\"".contains($0) })"))
    #expect(
      try eddy(["check", "latest", "--store", store.path]).text.contains(
        try Regex("^Likely cause: .*(\(pattern))")))
  }

  @Test func anAnswerAfterARefusedCompareAndSetIsPointedAt() throws {
    let lines = try report("-w kafka --time-limit 2 --rate 30 --latency 30 --key-count 1", "first-offset")
    #expect(
      lines.prefix(3).contains { $0.contains(/lin-kv refused n\d's compare-and-set/) }, "\(lines.prefix(4))")
  }

  @Test func theLimitOfRepetitionsIsToldInRepetitions() throws {
    let text = try report(
      "-w broadcast --time-limit 6 --nemesis partition --nemesis-interval 0.3 --latency 20", "flood.py")
    #expect(
      text.contains { $0.contains("need be a cause: the run was repeated with changes 4 times") },
      "\(text.prefix(3))")
  }

  @Test func aFloodIsNamed() throws {
    let lines = try report("-w broadcast --time-limit 1 --rate 4 --latency 2 --node-count 2", "flood")
    #expect(lines.prefix(3).contains { $0.contains("the same messages without end") }, "\(lines.prefix(4))")
  }

  @Test(arguments: [
    ("null", "a key without a committed offset is left out, not null"),
    ("own-commits", "Committed offsets may be known on one node only"),
  ])
  func aMistakeWithCommittedOffsetsIsNamedInAValidRun(mistake: String, words: String) throws {
    let lines = try report("-w kafka --time-limit 10 --rate 100", mistake)
    #expect(lines.first?.contains(words) == true, "\(lines.prefix(3))")
  }

  @Test func aGradeSaysWhyARunMadeNoProgress() throws {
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
      #expect(content.contains("passes an error of lin-kv on"), "\(text)")
    }
  }

  /// A right node that is cut off or slow has made no mistake.
  @Test(arguments: ["broadcast", "g-counter", "kafka", "lin-kv"])
  func aValidRunOfARightNodeHasNoCause(workload: String) throws {
    let text = try eddy(["simulate", "-w", workload, "--store", store.path, "--swarm", "--seed", "4"]).text
    #expect(
      text.contains("\nValid") && !text.contains(/Likely cause|wait for each other|Committed offsets/),
      "\(text)")
  }

  @Test func aRightNodeOnASlowNetworkIsNotSaidToSpin() throws {
    let flags = "-w kafka --node-count 3 --time-limit 0.3 --rate 2 --latency 2500 --seed 168".split(
      separator: " ")
    let text = try eddy(["simulate", "--store", store.path] + flags.map(String.init)).text
    #expect(text.contains(/Likely cause: .* whose answer arrived only at/), "\(text)")
  }

  /// Right nodes, wherever their history ends.
  @Test(arguments: ["broadcast", "g-set", "g-counter", "kafka"])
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
    #expect(codes.contains(2) && Set(codes).isSubset(of: [0, 2]), "\(codes)")
  }
}

import EddyHistory
import EddyNode
import Foundation
import TesterSupport
import Testing

/// Programs with one ordinary mistake each: the first likely cause names it, wherever the report stands.
@Suite(.threaded) final class LikelyCauseTests {
  let store = TestPath.temporary()

  deinit { try? FileManager.default.removeItem(at: store) }

  /// The lines of a run's report, without those on how to repeat it.
  func report(_ flags: String, _ program: String) throws -> [Substring] {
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
  func block(after label: String, in lines: [Substring]) -> String? {
    guard let start = lines.firstIndex(where: { $0.hasPrefix(label) }) else { return nil }
    var text = String(lines[start].dropFirst(label.count))
    for line in lines[(start + 1)...] {
      guard line.hasPrefix("  ") else { break }
      text += " \(line.dropFirst(2))"
    }
    return text
  }

  @Test(
    .needsPtrace,
    arguments: [
      (
        "-w broadcast --node-count 1 --time-limit 2 --latency 100", "many-reads",
        #"made 25 round trips one after another, with a latency of 200 ms"#
      )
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

  @Test(.needsPtrace, arguments: ["--time-limit 2 --key-count 1"])
  func commitsThatAreNeverListedAreNamed(flags: String) throws {
    let lines = try report("-w kafka --node-count 1 --rate 100 \(flags)", "no-commits")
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
    let words: [String] = [
      "grade", plan.path, "--output", grades.path, "--bin", Files.node("mistaken"), "--", "no-key",
    ]
    // A confined node sees the working directory, and this one imports a module from the examples.
    let text = try output(of: Files.executable("eddy"), words, in: TestPath.root).text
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
  @Test(arguments: ["broadcast"], [69])
  func aHistoryThatWasCutIsNeverInvalid(workload: String, step: Int) throws {
    _ = try eddy(
      ["simulate", "-w", workload, "--store", store.path]
        + "--time-limit 2 --rate 50 --latency 100 --seed 2".split(separator: " ").map(String.init))
    let lines = try String(contentsOf: store.appending(path: "latest/history.jsonl"), encoding: .utf8).split(
      separator: "\n")
    let file = store.appending(path: "cut.jsonl")
    let codes = try (stride(from: 30, to: lines.count, by: step).map(\.self) + [lines.count - 3]).map {
      count in
      try (lines.prefix(count).joined(separator: "\n") + "\n").write(
        to: file, atomically: true, encoding: .utf8)
      return try eddy(["check", file.path, "-w", workload, "--output", store.appending(path: "out").path])
        .code
    }
    expectContains(codes, 2)
    expectEmpty(Set(codes).subtracting([0, 2]), "\(codes)")
  }
}

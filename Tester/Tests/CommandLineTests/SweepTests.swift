import Foundation
import TesterSupport
import Testing

@testable import EddySweeps

/// `eddy simulate --seeds --findings`, and `eddy summary`.
@Suite(.threaded) final class SweepFileTests {
  let directory = TestPath.temporary().path

  init() throws {
    try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
  }

  deinit { try? FileManager.default.removeItem(atPath: directory) }

  static let sweep = [
    "simulate", "-w", "txn-rw-register", "--swarm", "--consistency-models", "strict-serializable", "--seeds",
    "1..40", "--time-limit", "1", "--rate", "10", "--node-count", "2",
  ]

  private func run(_ arguments: [String]) throws -> (code: Int32, text: String) {
    try eddy(Self.sweep + ["--store", directory] + arguments)
  }

  private func findings(_ text: String) -> [Substring] {
    text.split(separator: "\n").filter { $0.hasPrefix("seed ") }.sorted()
  }

  private static let twoSeeds = ["--seeds", "1..2", "--no-reruns"]

  @Test func twoShardsFindTogetherWhatOneSweepFinds() throws {
    let (found, files) = try checkShards(2, of: 2, flags: Self.twoSeeds)
    expectEqual(found, 2)
    let some = try eddy(["summary", files[1]])
    expectContains(some.text, "  1 of 2 seeds")
    expectContains(some.text, "not run: 1..1")
  }

  /// Compares a sweep with its shards, and returns the number of its findings and the files of the shards.
  func checkShards(_ count: Int, of seeds: Int, flags: [String] = []) throws -> (found: Int, files: [String])
  {
    let whole = try run(flags)
    expectEqual(whole.code, 1)
    let files = (1...count).map { "\(directory)/\($0).jsonl" }
    let parts = try files.enumerated().map {
      try run(flags + ["--part", "\($0 + 1)/\(count)", "--findings", $1])
    }
    expectEqual(parts.flatMap { findings($0.text) }.sorted(), findings(whole.text))

    let summary = try eddy(["summary"] + files)
    expectEqual(summary.code, 1)
    expectContains(summary.text, "  \(seeds) seeds, \(findings(whole.text).count) failing")
    let digest = try require(whole.text.firstMatch(of: /digest: (\d+)/))
    expectContains(summary.text, "  digests: \(digest.1) (seed ")
    let groups = [whole.text, summary.text].map { $0.matches(of: /\nreplay: .*/).map(\.output).sorted() }
    try require(!groups[0].isEmpty, "\(summary.text)")
    expectEqual(groups[0], groups[1], "\(summary.text)")
    return (findings(whole.text).count, files)
  }

  @Test func theShortCommandReplaysTheRunAndOpenFollowsTheLastCommand() throws {
    func opened() throws -> String {
      try output(
        of: "/usr/bin/env", ["BROWSER=true", Files.executable("eddy"), "open", "--store", directory]
      ).text
    }
    let sweep = try run(["--until-failure", "--jobs=1"]).text
    let page = try require(sweep.firstMatch(of: /Page: .*\n/))
    try expectEqual(opened(), String(page.output))
    try expectContains(
      String(contentsOfFile: "\(directory)/sweeps/latest", encoding: .utf8), "Report of seed")
    let short = try require(sweep.firstMatch(of: /\nreplay: eddy (.* --node-count 2 --seed \d+)\n/))
    let words: [String] = short.1.split(separator: " ").map(String.init)
    let digest = try require(sweep.firstMatch(of: /digest: \d+/))
    #expect(try eddy(words + ["--store", directory]).text.contains(digest.output))
    try expectContains(opened(), "/index.html")
  }

  /// Whatever ended it: the last line may be cut off, and findings of a batch that was not finished come again.
  @Test(arguments: [twoSeeds]) func aSweepGoesOnWhereItWasInterrupted(flags: [String]) throws {
    let file = "\(directory)/findings.jsonl"
    let whole = try run(flags + ["--findings", file])
    let text = try String(contentsOfFile: file, encoding: .utf8)
    let lines = text.split(separator: "\n")
    let kept =
      lines.prefix(lines.count / 2).joined(separator: "\n") + "\n" + lines[lines.count / 2].prefix(20)
    try kept.write(toFile: file, atomically: true, encoding: .utf8)
    let rest = try run(flags + ["--findings", file])
    expectEqual(findings(rest.text), findings(whole.text))
    expectEqual(rest.code, whole.code)
    try expectEqual(SweepFile(path: file).findings, SweepFile(path: file).findings)
    let again = try run(flags + ["--findings", file, "--no-reruns"])
    expectEqual(findings(again.text), findings(whole.text))
    let grown = try String(contentsOfFile: file, encoding: .utf8).split(separator: "\n").count {
      $0.contains("done")
    }
    let first = lines.count { $0.contains("done") }
    expectAtMost(grown, first + 1, "no seed is run again")
  }

  @Test func theFileOfAnotherSweepIsNotContinued() throws {
    let file = "\(directory)/findings.jsonl"
    _ = try run(["--findings", file, "--part", "1/40"])
    let other = try run(["--findings", file, "--part", "2/40"])
    expectEqual(other.code, 254)
    expectContains(other.text, "for other seeds (1..1). Use another file")
    try expectContains(
      run(["--findings", file, "--part", "1/40", "--rate", "5"]).text,
      "findings for another command (eddy simulate")
    try "{}\n".write(toFile: file, atomically: true, encoding: .utf8)
    try expectContains(run(["--findings", file]).text, "is not a findings file")
    try expectEqual(eddy(["summary", file]).code, 254)
    try expectContains(run(["--part", "41/41"]).text, "41/41 is empty, because there are only 40 seeds")
    try expectEqual(eddy(["simulate", "-w", "echo", "--part", "1/2"]).code, 254)
  }

  /// A machine may have been switched off, or be still at work.
  @Test func theSummaryHasWhatWasFoundBeforeTheSeedsWereDone() throws {
    let title = #"{"sweep":"eddy simulate","version":"0.2.0","seeds":[1,40],"part":[1,40]}"#
    let found = #"{"seed":6,"kind":"failing","text":"lost","command":"eddy"}"#
    let ended = #"{"seed":1,"kind":"ended","text":"seeds 1..10: killed"}"#
    let file = "\(directory)/findings.jsonl"
    func summary(_ lines: String..., encoding: String.Encoding = .utf8) throws -> (code: Int32, text: String)
    {
      try lines.joined(separator: "\r\n").write(toFile: file, atomically: true, encoding: encoding)
      return try eddy(["summary", file])
    }
    for encoding in [String.Encoding.utf8, .utf16] {
      let started = try summary(title, found, ended, encoding: encoding)
      expectEqual(started.code, 1, "\(started.text)")
      expectContains(started.text, "0 of 40 seeds, 2 failing")
    }
    let later = try summary(title, ended, found, found, #"{"done":[1,40]}"#)
    expectEqual(later.code, 1, "\(later.text)")
    expectContains(later.text, "  40 seeds, 1 failing")
    let clean = try summary(title, ended, #"{"done":[1,40]}"#)
    expectEqual(clean.code, 0, "the seeds of a process that ended were run later: \(clean.text)")
    try expectEqual(summary(title, #"{"done":[0,18446744073709551615]}"#).code, 0)
  }

  @Test func theBudgetIsNoPartOfASweep() throws {
    let file = "\(directory)/findings.jsonl"
    let echo: [String] = ["simulate", "-w", "echo", "--time-limit", "1", "--store", directory]
    let sweep: [String] = echo + ["--seeds", "100", "--findings", file]
    // No seed can start in that time, however fast the machine is.
    let cut = try eddy(sweep + ["--budget", "1ns", "-j1", "--verbose"])
    expectEqual(cut.code, 2, "\(cut.text)")
    expectContains(cut.text, "Unknown: no seed finished within --budget.")
    let rest = try eddy(sweep + ["--budget=10m", "-j", "2"])
    expectEqual(rest.code, 0, "\(rest.text)")
    expectContains(rest.text, "use --seeds 1..100.")
    try expectEqual(eddy(echo + ["--budget", "10m"]).code, 254)
  }

  @Test(.needsPtrace) func theBudgetStopsASeedThatNeverEnds() throws {
    // In a directory with much Python, a run to compile it would come first.
    let (code, text) = try ProjectFolder(services: "").shell(
      """
      rm compose.yaml
      eddy simulate --run 'while sleep 0.01; do :; done' --time-limit 1000000 --seeds 1..2 --budget 200ms
      """)
    expectEqual(code, 2, "\(text)")
    expectContains(text, "Unknown: no seed finished within --budget.")
  }

  @Test(arguments: [false, true]) func aSweepNamesEachUnclearResult(isInvalid: Bool) throws {
    let unclear: [String] = ["LREM", "EVAL", "LREM", "EVAL", "SADD"].enumerated().map { (index, call) in
      """
      {"seed":\(index + 1),"kind":"undecided","text":"<\(call)> vanished.","command":"eddy --seed \(index + 1)",\
      "suspicion":"unclear-answer a>b \(call)"}
      """
    }
    let failing = isInvalid ? [#"{"seed":6,"kind":"failing","text":"lost","command":"eddy --seed 6"}"#] : []
    let title = #"{"sweep":"eddy simulate","version":"0.6.0","seeds":[1,20],"part":[1,20]}"#
    let (file, page, junit) = ("\(directory)/f.jsonl", "\(directory)/page.html", "\(directory)/junit.xml")
    try ([title] + unclear.reversed() + failing + [#"{"done":[1,20]}"#]).joined(separator: "\n")
      .write(toFile: file, atomically: true, encoding: .utf8)
    let (code, text) = try eddy(["summary", file, "--html", page, "--junit", junit])
    expectEqual(code, isInvalid ? 1 : 2, "\(text)")
    expectContains(
      text,
      """
      2 seeds (unknown): unclear-answer a>b EVAL: eddy --seed 2
      2 seeds (unknown): unclear-answer a>b LREM: eddy --seed 1
      1 seed (unknown): unclear-answer a>b SADD: eddy --seed 5
      """)
    expectLacks(text, "5 × ")
    let replays = text.split(separator: "\n").filter { $0.hasPrefix("replay: ") }
    expectEqual(replays, ["replay: eddy --seed \(isInvalid ? 6 : 1)"])
    let html = try String(contentsOfFile: page, encoding: .utf8)
    for call in ["LREM", "EVAL", "SADD"] {
      expectEqual(html.ranges(of: "&lt;\(call)&gt; vanished.").count, 1)
    }
    expectContains(html, "Unknown in 2 seeds: 2 and 4")
    expectEqual(html.ranges(of: "described at the top of this page").count, isInvalid ? 0 : 1)
    try expectContains(String(contentsOfFile: junit, encoding: .utf8), "b SADD: eddy --seed 5")
  }

  @Test func anUnknownSweepHasOneVerdict() throws {
    let text: String = try eddy([
      "simulate", "-w", "lin-kv", "--time-limit", "0.1", "--seeds", "1..2", "--store", directory,
    ]).text
    expectEqual(text.ranges(of: "\nUnknown: ").count, 1, "\(text)")
    expectContains(text, "\nreplay: ")
  }

  @Test func anotherStoreMakesNoOtherSweep() throws {
    let file = "\(directory)/findings.jsonl"
    // As after a machine's end at the first line.
    try #"{"sweep":"eddy si"#.write(toFile: file, atomically: true, encoding: .utf8)
    for store in ["a", "b"] {
      let run = try eddy([
        "simulate", "-w", "echo", "--time-limit", "1", "--seeds", "1..3", "--findings", file, "--store",
        "\(directory)/\(store)",
      ])
      expectEqual(run.code, 0, "\(run.text)")
    }
    try expectEqual(SweepFile(path: file).done.ranges, [1...3])
    try expectEqual(SweepFile(path: file).title.command, "eddy simulate -w echo --time-limit 1")
  }
}

/// `eddy simulate --seeds` as a process.
@Suite(.threaded) struct SweepTests {
  @Test func aSweepShowsItsFindingsAtOnceAndItsFiguresWhenItIsInterrupted() throws {
    let sweep = Process()
    sweep.executableURL = URL(filePath: Files.executable("eddy"))
    sweep.arguments = [
      "simulate", "-w", "txn-rw-register", "--swarm", "--consistency-models", "strict-serializable",
      "--seeds", "1..1000000", "--jobs", "2",
    ]
    let pipe = Pipe()
    sweep.standardOutput = pipe
    sweep.standardError = pipe
    try sweep.run()
    defer { if sweep.isRunning { kill(sweep.processIdentifier, SIGKILL) } }
    var text = ""
    while !text.contains("seed 1: ") {
      let data = pipe.fileHandleForReading.availableData
      try require(!data.isEmpty, "\(text)")
      text += String(decoding: data, as: UTF8.self)
    }
    var processes: [Int32] = []
    try eventually("a batch") {
      processes = batches(of: sweep.processIdentifier)
      return !processes.isEmpty
    }
    sweep.terminate()
    text += String(decoding: pipe.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
    sweep.waitUntilExit()
    expectEqual(sweep.terminationStatus, 128 + SIGTERM)
    #expect(
      text.contains(
        /\n\d+ of 1000000 seeds, [1-9]\d* failing(, \d+ unknown)? \([\d,]+ seeds were not run\)\n/), "\(text)"
    )
    expectContains(text, "interrupted by signal 15 (SIGTERM)")
    expectLacks(text, "killed by signal", "an interrupted batch has not crashed")
    for process in processes { expectTrue(!isRunning(process)) }
  }

  @Test func flagsForTheFirstFailingRunAreNotIgnoredInSilence() throws {
    let result = try eddy(["simulate", "-w", "echo", "--time-limit", "1", "--seeds", "1..2", "--edn"])
    expectEqual(result.code, 0)
    expectContains(result.text, "note: --edn had no effect")
  }
}

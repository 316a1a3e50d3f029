import EddyNode
import Foundation
import TesterSupport
import Testing

/// The table of a sweep, and the files of `--junit` and `--sarif`.
@Suite(.threaded) final class AssertionSweepTests {
  let directory = TestPath.temporary()

  init() throws { try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true) }

  deinit { try? FileManager.default.removeItem(at: directory) }

  /// Runs `eddy`. An underscore stands for a space in a word.
  func run(_ words: String) throws -> (code: Int32, text: String) {
    let words = words.split(separator: " ").map {
      $0 == "NODE" ? Files.node("asserting") : String($0).replacing("_", with: " ")
    }
    return try output(of: Files.executable("eddy"), words, in: directory)
  }

  func text(_ name: String) throws -> String {
    try String(contentsOf: directory.appending(path: name), encoding: .utf8)
  }

  /// Each case of `junit.xml` as a parser of XML sees it: its class, and the element in it.
  private func cases() throws -> [String] {
    let script = """
      import xml.etree.ElementTree as tree
      for case in tree.parse("junit.xml").iter("testcase"): print(case.get("classname"), *(part.tag for part in case))
      """
    return try output(of: "/usr/bin/python3", ["-c", script], in: directory).1.split(separator: "\n").map(
      String.init)
  }

  /// The rows of a sweep's table, and the lines of its result.
  func table(_ text: String) -> [String] {
    let lines = text.split(separator: "\n").map { $0.split(separator: " ").joined(separator: " ") }
    let rows = lines.drop { !$0.contains("passed in") }.dropFirst().prefix { !$0.contains("was never seen") }
    let start: Int = lines.lastIndex { $0.hasPrefix("Invalid: ") } ?? lines.count
    return Array(rows) + lines[start...].filter { !$0.hasPrefix("Sweep report: ") }
  }

  private let echo = "simulate -w echo --bin NODE --node-count 1 --rate 5 --time-limit 1"

  @Test func aSummaryCountsEachSeedOnceAndNamesTheFirstThatFails() throws {
    func line(_ seed: Int, _ outcome: String) -> String {
      let always = #"{"kind":"always","name":"a","count":1,"\#(outcome)":1,"failure":"wrong \#(seed)"}"#
      return
        #"{"seed":\#(seed),"command":"replay \#(seed)","checks":[\#(always),{"kind":"reachable","name":"b"}]}"#
    }
    let title = #"{"sweep":"eddy simulate","version":"0","seeds":[1,4],"part":[1,4]}"#
    let files = [
      [title, line(4, "failures"), line(3, "passes"), line(4, "failures"), #"{"done":[3,4]}"#],
      [title, line(1, "passes"), line(2, "failures"), line(3, "passes"), #"{"done":[1,2]}"#],
    ]
    for (name, lines) in files.enumerated() {
      try Data(lines.joined(separator: "\n").utf8).write(to: directory.appending(path: "\(name)"))
    }
    let lines = table(try run("summary 0 1 --junit junit.xml").text)
    expectEqual(lines, ["failed always 2 2 a", "never seen reachable 0 0 b"])
    try expectContains(text("junit.xml"), "replay: replay 2")
    try expectEqual(run("summary 0 1 --junit ./1").code, 254)
    try expectPrefix(text("1"), title)
  }

  var sweep: String { "\(echo) --seeds 1..4" }

  @Test(.needsNamespaces) func aSweepShowsItsAssertionsInEachReport() throws { _ = try checkedSweep() }

  /// Runs ``sweep`` with the findings file `all`, checks its reports, and returns its output.
  func checkedSweep() throws -> String {
    let whole = try run(
      "\(sweep) --jobs 2 --junit junit.xml --sarif out/log.sarif --findings all --verbose 6")
    expectEqual(whole.code, 1, "\(whole.text)")
    expectContains(whole.text, #": assertion "few requests": "#)
    expectNotNil(
      table(whole.text).first?.wholeMatch(of: /failed always [1-3] [1-3] few requests/), "\(whole.text)")
    expectEqual(whole.text.matches(of: /outcome +kind/).count, 1, "the replay prints no second table")
    try expectEqual(cases(), ["always failure", "sometimes skipped", "judge"])
    let result = try JSONValue(parsing: text("out/log.sarif"))["runs"]?[0]?["results"]?[0]
    expectEqual(
      result?["locations"]?[0]?["physicalLocation"],
      [
        "artifactLocation": ["uri": "a%20node.py"], "region": ["startLine": 7],
      ])
    let page = try require(whole.text.firstMatch(of: /Page: (.*)/))
    try expectContains(text(String(page.1)), "never ␁&lt;so&gt;")
    return whole.text
  }

  @Test(.needsNamespaces) func whatWasNeverSeenFailsASweepOnlyOnDemand() throws {
    let calm = try run("\(echo) --seeds 1 --findings all --verbose 100")
    expectEqual(calm.code, 0, "\(calm.text)")
    expectContains(calm.text, "1 assertion was never seen. This is common")
    try expectEqual(run("\(echo) --seeds 1 --findings all --require-seen --junit junit.xml 100").code, 1)
    try expectEqual(cases(), ["always", "sometimes failure", "judge"])
    try expectEqual(run("summary all").code, 0)
    try expectEqual(run("summary all --require-seen").code, 1)
  }

  @Test(arguments: ["--seed 2"])
  func runsAndSweepsWithoutAssertionsHaveACaseForTheirJudge(failingSeeds: String) throws {
    let valid = try run("simulate -w echo --time-limit 1 --seeds 1..2 --jobs 1 --junit junit.xml")
    expectContains(valid.text, "echo.\n2 seeds, 0 failing\nValid: no failures in 2 seeds.\nPage: ")
    try expectEqual(cases(), ["judge"])
    let lossy =
      "simulate -w broadcast --no-disk --time-limit 3 --node-count 1 --fault kill_n0_2..2.5 --junit junit.xml"
    try expectEqual(run("\(lossy) \(failingSeeds)").code, 1)
    try expectEqual(cases(), ["judge failure"])
    #expect(try text("junit.xml").contains(/Seed 2: lost(?s:.*)replay: eddy simulate .*--seed 2/))
    try expectEqual(run("simulate -w echo --operations 0 --junit junit.xml").code, 2)
    try expectEqual(cases(), ["judge error"])
    let real = "test -w echo --time-limit 0.2 --rate 100 --node-count 1 --init-timeout \(hangLimit)"
    try expectEqual(run("\(real) --junit junit.xml").code, 0)
    try expectEqual(cases(), ["judge"])
    try expectEqual(run("simulate -w echo --junit junit.xml/below").code, 254)
  }
}

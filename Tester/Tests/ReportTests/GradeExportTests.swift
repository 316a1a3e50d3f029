import EddyHistory
import EddyWire
import TesterSupport
import Testing

@testable import EddyReport

/// The files of `eddy grade`, in which a student's text must stay text.
@Suite(.threaded) struct GradeExportTests {
  private func grade(_ name: String = "ada", problem: String? = nil) -> Grade {
    Grade(
      submission: name,
      runs: [
        .init(challenge: "3b", seed: 1, points: 2.5, problem: nil, command: "eddy a", seconds: 1),
        .init(challenge: "raft-1", seed: nil, points: 10, problem: problem, command: "eddy b", seconds: 0.5),
      ])
  }

  @Test(arguments: [
    ("![x](y) **b** <img>", "`![x](y) **b** <img>`"), ("www.example.com", "`www.example.com`"),
    ("@teacher", "`@teacher`"), ("a`` b`", "``` a`` b` ```"), ("`\u{301}[a](b)", "`` `\u{301}[a](b) ``"),
    ("a\r\n# b\u{1B}\u{202E}", #"`a\u{d} # b\u{1b}\u{202e}`"#),
  ])
  func outputIsACodeSpanInMarkdown(output: String, expected: String) {
    expectSuffix([grade(problem: output)].markdown, "\n- ada, raft-1: \(expected)\n")
  }

  @Test func aSummaryLeavesOutTheTableOfABrokenRule() {
    expectSuffix([grade(problem: "no-leader: Why?\n| n0  follower")].consoleText, ": no-leader: Why?\n")
  }

  @Test func aNameStaysInItsCell() {
    expectContains(
      [grade(#"a|b\|@c"#)].markdown, #"| `a\|b\x5c\|@c` | 12.5 of 12.5 | 1 of 1 runs | passed |"#)
  }

  @Test func theConsoleHasNoMarkdownEscapes() {
    expectSuffix([grade("a_b", problem: "1 < 2")].consoleText, "\n- a_b, raft-1: 1 < 2\n")
  }

  @Test(arguments: [
    ("ada", "ada"), ("=1+1", "'=1+1"), ("-1", "'-1"), ("@a", "'@a"), ("\t+1", #""' +1""#),
    ("a,\"b\"\n=1", #""a,""b"" =1""#), ("a;=1", #""a;=1""#),
  ])
  func aNameIsNoFormula(name: String, cell: String) {
    expectEqual(
      [grade(name, problem: "x")].csv,
      "submission,points,possible,3b,raft-1,note\r\n\(cell),2.5,12.5,2.5,0,\r\n")
  }

  @Test func thePagesEscapeNamesAndOutput() {
    let grade = grade("<img a>", problem: "<img b>")
    expectLacks(
      (GradeReport(grade, title: "Lab").html + GradeReport.overview([grade], title: "Lab")), "<img")
  }

  @Test func gradescopeGetsATestForEachChallenge() throws {
    let json = try JSONValue(parsing: grade(problem: "<b>\0").gradescope(title: "Lab"))
    expectEqual(json["score"]?.number, 2.5)
    let test = try require(json["tests"]?[1])
    expectEqual([test["score"]?.number, test["max_score"]?.number], [0, 10])
    expectEqual(["name", "status", "output_format"].map { test[$0]?.text }, ["raft-1", "failed", "text"])
    expectEqual(test["output"]?.text, "raft-1: failed\n<b>\\u{0}\nreplay: eddy b")
  }

  @Test func aStepIsReadBackFromJSON() {
    let json = grade(problem: "x").json
    expectEqual(Grade(.object(json))?.json, json)
  }
}

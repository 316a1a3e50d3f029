import Foundation
import TesterSupport
import Testing

/// Lists of seeds, and SARIF as GitHub requires it.
@Suite(.threaded) struct ContinuousIntegrationTests {
  let echo = "eddy simulate -w echo --time-limit 1"

  @Test(arguments: ["iconv -t utf-16"])
  func `the parts of a list of seeds run each seed once`(filter: String) throws {
    let project = try ProjectFolder(services: "")
    try project.write("clean", "# Regression seeds\n17  # lost write\n\n18446744073709551615\n40..42\n17\n")
    let sweep = "\(echo) --seeds seeds.txt,1..3,41"
    let first = try project.shell(
      "\(filter) < clean > seeds.txt; \(sweep) --part 1/2 --findings 1.jsonl; eddy summary 1.jsonl")
    expectEqual(first.code, 255, "\(first.text)")
    expectContains(first.text, "4 of 8 seeds")
    expectContains(first.text, "not run: 40..42, 1844")
    let both = try project.shell("\(sweep) --part 2/2 --findings 2.jsonl && eddy summary ?.jsonl")
    expectEqual(both.code, 0, "\(both.text)")
    expectContains(both.text, "  8 seeds, 0 failing")
  }

  @Test func `seeds that spaces separate are not joined`() throws {
    try expectContains(
      ProjectFolder(services: "").shell("\(echo) --seeds '1 2, 5'").text, "3 seeds, 0 failing")
  }

  @Test(arguments: [("1\nseven", "seeds.txt:2: 'seven' is not a seed"), ("# none", "lists no seeds")])
  func `a wrong list of seeds is rejected`(content: String, words: String) throws {
    let project = try ProjectFolder(services: "")
    try project.write("seeds.txt", content)
    let (code, text) = try project.shell("\(echo) --seeds seeds.txt")
    expectEqual(code, 254, "\(text)")
    expectContains(text, words)
  }

  @Test(.needsNamespaces) func `dummy values and URLs of the SDKs are not taken for paths`() throws {
    let locations = [
      #""file": "file", "function": "function""#, #""file": "file:///p/a%20b.mjs", "begin_line": 2"#,
    ]
    let lines = locations.enumerated().map {
      #"{"antithesis_assert": {"assert_type": "always", "hit": true, "id": "\#($0)", "condition": false, "location": {\#($1)}}}"#
    }
    let project = try ProjectFolder(services: "app: {command: cat /p/lines, volumes: ['.:/p']}")
    try project.write("lines", lines.map { $0 + "\n" }.joined())
    let (_, text) = try project.eddy("simulate")
    expectEqual(
      text.split(separator: "\n").filter { $0.contains("Location: ") }, ["  Location: a b.mjs:2"], "\(text)")
  }
}

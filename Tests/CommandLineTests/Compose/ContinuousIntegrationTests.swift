import Expectations
import Foundation
import Skipping
import TestThreads
import Testing

/// Lists of seeds, and SARIF as GitHub requires it.
@Suite(.threaded) struct ContinuousIntegrationTests {
  private let echo = "eddy simulate -w echo --time-limit 1"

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

  @Suite(.long) struct Long {
    private let suite = ContinuousIntegrationTests()

    @Test(arguments: ["cat", "sed 's/$/\\r/'"])
    func `the parts of a list of seeds run each seed once`(filter: String) throws {
      try suite.`the parts of a list of seeds run each seed once`(filter: filter)
    }

    @Test(.needsNamespaces)
    func `every result has a place in the repository, and every run has its own category`() throws {
      let project = try ProjectFolder(services: "")
      try project.write(
        "app/compose.yaml",
        "services:\n  client: {command: sleep infinity}\n  db: {command: [sh, -c, 'sleep 40; exit 1']}")
      try project.writeScript("app/test/first_a", "always \(String(repeating: "x", count: 900)) false")
      try project.writeScript("app/test/anytime_b", "exit 1")
      try project.shell(
        """
        mkdir .git; cd app
        eddy simulate --test client:test --time-limit 60 --seeds 1..1 --findings a.findings
        for rate in $(seq 21); do \(suite.echo) --rate $rate --operations 0 --seeds 1..1 --findings $rate.findings; done
        eddy summary a.findings [0-9]*.findings --sarif out.sarif
        """)
      let log = try JSONDecoder().decode(Log.self, from: Data(project.text(of: "app/out.sarif").utf8))
      expectEqual(log.runs.count, 20)
      expectEqual(Set(log.runs.map(\.automationDetails.id)).count, 20)
      expectEach(log.runs.flatMap(\.results)) { $0.ruleId.utf8.count <= 255 }
      let places = log.runs.map {
        $0.results.map(\.locations[0].physicalLocation).map {
          "\($0.artifactLocation.uri):\($0.region.startLine)"
        }
      }
      expectEqual(places[0], ["app/test/first_a:7", "app/test/anytime_b:1", "app/compose.yaml:3"])
      expectEqual(places[1], ["app/1.findings:1"])
      expectEqual(places[19].count, 3)
    }
  }
}

/// The fields of SARIF that GitHub requires.
private struct Log: Decodable {
  struct Artifact: Decodable { let uri: String }
  struct Region: Decodable { let startLine: Int }
  struct Location: Decodable { let physicalLocation: Place }
  struct Automation: Decodable { let id: String }

  struct Place: Decodable {
    let artifactLocation: Artifact
    let region: Region
  }

  struct Result: Decodable {
    let ruleId: String
    let locations: [Location]
  }

  struct Run: Decodable {
    let automationDetails: Automation
    let results: [Result]
  }

  let runs: [Run]
}

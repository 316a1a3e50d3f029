import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension ContinuousIntegrationTests {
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

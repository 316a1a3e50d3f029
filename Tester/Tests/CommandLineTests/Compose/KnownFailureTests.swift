import Foundation
import TesterSupport
import Testing

@Suite(.threaded) struct KnownFailureTests {
  private func makeProject(_ script: String, known: String, others: String = "") throws -> ProjectFolder {
    let project = try ProjectFolder(
      services: "client: {command: sleep infinity}\n" + others, commands: ["singleton_driver_a": script])
    let file = try project.text(of: "compose.yaml")
    try project.write("compose.yaml", file + "x-eddy: {known_failures: [\(known)]}\n")
    return project
  }

  @Test(.needsNamespaces) func shardsAndTheirSummaryPass() throws {
    let project = try makeProject("always old false", known: #"assertion "old", service gone"#)
    // The second run of a shard resumes it.
    for part in [1, 2, 2] {
      let shard = try project.simulate(
        "--seeds 1..3 --until-failure --jobs 1 --part \(part)/2 --findings \(part).jsonl")
      expectEqual(shard.code, 0, "\(shard.text)")
      expectLacks(shard.text, "did not occur")
    }
    let (code, text) = try project.eddy("summary 1.jsonl 2.jsonl")
    expectEqual(code, 0, "\(text)")
    expectContains(text, "3 seeds, 0 failing, 3 with known failures")
    expectContains(text, "service gone did not occur in 3 seeds")
  }

  @Test(.needsNamespaces, arguments: ["--seed 1", "--seeds 1"])
  func anotherFailureInTheSameSeedCounts(seeds: String) throws {
    let project = try makeProject("always old false; always new false", known: #"assertion "old""#)
    try expectEqual(project.simulate("\(seeds) --junit out.xml").code, 1)
    let report = try project.text(of: "out.xml")
    expectContains(report, #"failures="1""#)
    expectContains(report, "Known failure.")
  }

  @Test(.needsNamespaces, arguments: ["test_old", "test_old_too"])
  func anEntryMayNameOneTest(other: String) throws {
    let project = try makeProject(
      "echo FAILED t.py::\(other); seq 30; echo FAILED t.py::test_old; echo \(other == "test_old" ? 1 : 2) failed in 0.01s; exit 1",
      known: "command singleton_driver_a in client: test_old")
    let (code, text) = try project.simulate("--seed 1 --no-reruns")
    expectEqual(code, other == "test_old" ? 0 : 1, "\(text)")
  }

  @Test(.needsNamespaces) func aReplayKeepsTheFlagAndTheProfile() throws {
    let project = try makeProject(
      "always old false; always new false", known: #"assertion "old""#,
      others: "db: {command: sleep infinity, profiles: [data]}")
    let flags = #"--profile data --known-failure 'assertion "new"'"#
    let (code, text) = try project.simulate("--seed 1 --no-reruns \(flags)")
    expectEqual(code, 0, "\(text)")
    let replay = try project.eddy("replay")
    expectEqual(replay.code, 1, "a stored run stays Invalid")
    for words in ["--profile data", "--known-failure", "The replay matches"] {
      expectContains(replay.text, words)
    }
  }

  @Test(.needsNamespaces) func healthIsCheckedAfterAKnownFailureOfACommand() throws {
    let project = try makeProject(
      "sleep 9; exit 1", known: "command singleton_driver_a in client",
      others: "db: {command: [sh, -c, 'sleep 7; touch /t/ill; sleep infinity'], tmpfs: /t, "
        + "healthcheck: {test: '! test -e /t/ill', interval: 1s}}")
    let (code, text) = try project.simulate("--seed 1 --liveness 2")
    expectEqual(code, 2, "\(text)")
    expectContains(text, "Unknown: db was unhealthy")
  }

  @Test(arguments: ["--seed 2", "--seeds 2"]) func theFlagNamesAnAnomaly(seeds: String) throws {
    let project = try ProjectFolder(services: "")
    let lossy =
      "simulate -w broadcast --no-disk --time-limit 3 --node-count 1 --fault 'kill n0 2..2.5' \(seeds)"
    try expectEqual(project.eddy("\(lossy) --known-failure lost").code, 0)
    let (code, text) = try project.eddy("\(lossy) --known-failure los")
    expectEqual(code, 1, "\(text)")
    expectContains(text, "los did not occur")
    #expect(text.contains("It failed with lost") || text.contains("that occurred: lost"), "\(text)")
  }

  @Test(.needsNamespaces, arguments: [("init: true", false), ("known-failures: [a]", true)])
  func `x-eddy may hold an anchor, but not a misspelled setting`(entry: String, isRejected: Bool) throws {
    let project = try ProjectFolder(
      services: "client: {command: sleep infinity}\n", commands: ["singleton_driver_a": "true"])
    try project.write("compose.yaml", project.text(of: "compose.yaml") + "x-eddy: &common {\(entry)}\n")
    let (code, text) = try project.simulate()
    expectEqual(code, isRejected ? 254 : 0, "\(text)")
  }

  @Test(arguments: [("{assertion: old}", "a string"), ("''", "the name"), ("assertion old", "like")])
  func anEntryThatCannotMatchIsRejected(entry: String, expected: String) throws {
    let (code, text) = try makeProject("true", known: entry).simulate()
    expectEqual(code, 254, "\(text)")
    expectContains(text, "an entry of known_failures must be \(expected)")
  }
}

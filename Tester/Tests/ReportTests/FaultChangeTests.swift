import EddyHistory
import EddyNetwork
import EddyReport
import EddyTiming
import TesterSupport
import Testing

@Suite(.threaded) struct FaultChangeTests {
  private func change(
    _ start: String = "recreate", _ end: String = "start-recreated", printed: String = "",
    edit: (inout NewContainer) -> Void
  ) -> FaultChange? {
    let entries: [Operation] = [
      .nemesis(start, 1000, #"["db"]"#), .nemesis("stop-dependent", 1000, #"["api"]"#),
      .nemesis(end, 2000, #"["db"]"#), .nemesis("start-dependent", 2000, #"["api"]"#),
    ]
    var recording = Recording(nodes: ["db", "api"], [], [], nemesis: entries)
    var container = NewContainer(node: 0, time: 2000.ms)
    edit(&container)
    recording.testRecord.newContainers = [NewContainer(node: 0, time: 1000.ms), container]
    return FaultChange(of: 0, in: recording, OutputHints(failure: String.quotePrefix + printed, logs: []))
  }

  @Test(arguments: [
    ("", "`/data/log` and `/tmp/a`"), ("no db.pid", "`/run/db.pid`, `/data/log` and other files"),
  ])
  func `files are ranked by the output, without noise`(printed: String, words: String) {
    let paths: [String] = ["/tmp/a", "/run/db.pid", "/empty/", "/data/log/", "/data/log/1", "/data/log/2"]
    let found: FaultChange? = change(printed: printed) { $0.discardedPaths = paths }
    expectEqual(
      found?.clause,
      "db got a new container at 2.000 s (fault 0), which discarded \(words) (outside its volumes)")
  }

  @Test func `only its own dependents restart with a service`() {
    let (own, other) = (change { $0.followers = [1] }, change { _ in })
    expectEqual(own?.advice, ["api restarted with db (`restart: true`)."])
    expectEqual(other?.advice.isEmpty, true)
  }

  @Test func `a rollback names the services in the other version`() {
    let found: FaultChange? = change("rollback", "start-rolled-back") {
      $0.versions = (from: "v2", to: "v1")
      $0.otherVersions = [(node: 1, version: "v2")]
    }
    expectEqual(
      found?.clause, "db was rolled back from v2 to v1 at 2.000 s (fault 0), while api still ran v2")
  }

  @Test(arguments: [false, true])
  func `another version blames only the files that the failure mentions`(isMentioned: Bool) throws {
    let found: FaultChange? = change(
      "rollback", "start-rolled-back", printed: isMentioned ? "no shop.db" : ""
    ) {
      $0.versions = (from: "v2", to: "v1")
      $0.discardedPaths = ["/srv/shop.db"]
    }
    let words: FaultChange = try require(found)
    expectEqual(words.clause.contains("shop.db"), isMentioned)
    expectNotEqual(words.advice[0].contains("shop.db"), isMentioned)
  }

  @Test func `a kill changes no container`() {
    let found: FaultChange? = change("kill", "start") { _ in }
    expectEqual(found?.clause, nil)
  }
}

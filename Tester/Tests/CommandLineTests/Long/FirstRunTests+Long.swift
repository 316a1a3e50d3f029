import EddyEventLoop
import EddyVirtualProcesses
import TesterSupport
import Testing

@testable import CommandLineTests
@testable import EddyCommandLine

extension FirstRunTests {
  @Suite(.long) struct Long {
    private let suite = FirstRunTests()

    @Test(.needsNamespaces)
    func `the replay command repeats the files and the suite, which faults do not kill`() throws {
      let project = try ProjectFolder(
        services: "app: {command: sleep infinity}\ndb: {command: sleep infinity}")
      try project.write("ci.yaml", "services: {app: {environment: [CODE]}}")
      try project.write("ci.env", "CODE=7")
      let (code, text) = try project.eddy(
        "simulate -f compose.yaml -f ci.yaml --env-file ci.env --run 'app: sleep 15; exit $CODE' --nemesis kill --seeds 1..3"
      )
      expectEqual(code, 1, "\(text)")
      expectContains(text, "3 seeds, 3 failing")
      let replay = try require(text.split(separator: "\n").first { $0.hasPrefix("replay: ") })
      try expectContains(project.shell(String(replay.dropFirst(8))).text, "exited with code 7")
    }

    @Test(.needsNamespaces) func `without tests, only the health after the faults is checked`() throws {
      let bare = "app: {command: sleep infinity}"
      try expectEqual(ProjectFolder(services: bare).eddy("simulate --fault 'kill app 1..2'").code, 2)
      let healthy = try ProjectFolder(
        services: "\(bare)\ndb: {command: sleep infinity, healthcheck: {test: 'true', interval: 1s}}")
      let (code, text) = try healthy.eddy("simulate --fault 'kill app 1..2'")
      expectEqual(code, 0, "\(text)")
      expectContains(text, "the only check was")
      expectContains(text, "healthy if it keeps running: app")
      try expectEqual(healthy.eddy("simulate").code, 2)
      // It becomes unhealthy if it has been paused.
      let script =
        "touch /up; while s=$$(date +%s); sleep 1; [ $$(($$(date +%s) - s)) -lt 3 ]; do :; done; rm /up; sleep infinity"
      let fragile = try ProjectFolder(
        services: "app: {command: [sh, -c, '\(script)'], healthcheck: {test: test -e /up, interval: 1s}}")
      try expectEqual(fragile.eddy("simulate --time-limit 9 --fault 'pause app 1..6'").code, 1)
    }

    @Test(.needsNamespaces) func `the starter tests pass, and find a server that does not come back`()
      throws
    {
      let project = try ProjectFolder(
        services: "\(suite.server)\nclient: {command: sleep infinity, tmpfs: /tmp}\noff: {scale: 0}")
      let created = try project.eddy("new compose")
      expectEqual(created.code, 0, "\(created.text)")
      expectContains(created.text, "--test client:eddy-test")
      let command =
        "eddy simulate --test client:eddy-test --init-timeout 1 --time-limit 4 --fault 'kill web,client 1..2'"
      let (correct, buggy) = (try project.shell(command), try project.shell("BUG=1 \(command)"))
      expectEqual(correct.code, 0, "\(correct.text)")
      expectEqual(buggy.code, 1, "\(buggy.text)")
      expectContains(buggy.text, "\"web:8000 answers after the faults\" was false")
      try expectEqual(project.eddy("new compose").code, 254)
    }
  }
}

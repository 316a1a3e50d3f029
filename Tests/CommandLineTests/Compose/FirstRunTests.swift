import EddyEventLoop
import EddyVirtualProcesses
import Skipping
import TestThreads
import Testing

@testable import EddyCommandLine

/// What works in a project that has no test commands yet.
@Suite(.threaded) struct FirstRunTests {
  /// A server that does not listen again after a restart if `BUG` is set.
  private let server = """
    web: {expose: [8000], environment: [BUG], command: [sh, -c, 'test -e "/ran$$BUG" && exec sleep infinity; \
    touch /ran1; exec python3 -S -m http.server 8000']}
    """

  @Test(
    .needsNamespaces,
    arguments: [
      ("app: test -d /tmp", 0), ("app:false", 1), ("app: A=1 sh -c \"exit \\$A\"", 1), ("ap: true", 254),
      ("true", 254),
    ])
  func `--run runs a suite as the driver`(value: String, expected: Int32) throws {
    let project = try ProjectFolder(services: "app: {command: sleep infinity}")
    let (code, text) = try project.eddy("simulate --run '\(value)'")
    #expect(code == expected, "\(text)")
  }

  @Test(.needsNamespaces) func `a server that quits during the faults is not healthy`() throws {
    let project = try ProjectFolder(
      services:
        "db: {command: sleep infinity}\napp: {command: sleep 6, healthcheck: {test: 'true', interval: 1s}}")
    let (code, text) = try project.eddy("simulate --fault 'kill db 1..2'")
    #expect(code == 2 && text.contains("app exited with code 0"), "\(text)")
  }

  @Test(.needsPtrace) func `a broken env file does not switch to the built-in nodes`() throws {
    let project = try ProjectFolder(services: "app: {command: 'false'}")
    try project.write("other/.env", "COMPOSE_FILE=../compose.yaml\nURL=${TOKEN:?}\n")
    let (code, text) = try project.shell("cd other; eddy simulate")
    #expect(code == 254 && text.contains("TOKEN is not set"), "\(text)")
  }

  @Test(.needsNamespaces) func `the doctor agrees with a real run`() throws {
    let project = try ProjectFolder(services: "app: {command: 'true'}")
    // No container engine is on this PATH.
    let (code, text) = try project.shell("PATH=$PWD \(Files.executable("eddy")) doctor")
    #expect(
      code == 0 && text.contains("a service ran") && text.contains("no container engine works"), "\(text)")
  }

  @Test func `the doctor has a remedy for each obstacle`() {
    func failures(_ change: (inout MachineAbilities) -> Void) -> [String] {
      var machine = MachineAbilities()
      change(&machine)
      return MachineCheck.all(of: machine).filter { $0.status == .failed }.map(\.line)
    }
    #expect(failures { _ in } == [])
    #expect(failures { ($0.userNamespaces, $0.isPrivileged) = (.notPermitted, true) } == [])
    #expect(
      failures { ($0.ptrace, $0.isInContainer) = (.notPermitted, true) }.map { $0.contains("--privileged") }
        == [true])
    #expect(failures { $0.kernelRelease = "5.4.0-generic" }.map { $0.contains("Upgrade") } == [true])
    #expect(failures { $0.overlayfs = Errno(code: 95) }.map { $0.contains("TMPDIR") } == [true])
    let ubuntu = failures {
      ($0.userNamespaces, $0.overlayfs, $0.appArmorRestrictsNamespaces) = (.notPermitted, .notPermitted, true)
    }
    #expect(ubuntu.map { $0.contains("apparmor_restrict_unprivileged_userns=0") } == [true, true])
  }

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
      #expect(code == 1 && text.contains("3 seeds, 3 failing"), "\(text)")
      let replay = try #require(text.split(separator: "\n").first { $0.hasPrefix("replay: ") })
      #expect(try project.shell(String(replay.dropFirst(8))).text.contains("exited with code 7"))
    }

    @Test(.needsNamespaces) func `without tests, only the health after the faults is checked`() throws {
      let healthy = try ProjectFolder(services: "app: {command: sleep infinity}")
      let (code, text) = try healthy.eddy("simulate --fault 'kill app 1..2'")
      #expect(
        code == 0 && text.contains("the only check was") && text.contains("healthy if it keeps running: app"),
        "\(text)")
      #expect(try healthy.eddy("simulate").code == 2)
      // It becomes unhealthy if it has been paused.
      let script =
        "touch /up; while s=$$(date +%s); sleep 1; [ $$(($$(date +%s) - s)) -lt 3 ]; do :; done; rm /up; sleep infinity"
      let fragile = try ProjectFolder(
        services: "app: {command: [sh, -c, '\(script)'], healthcheck: {test: test -e /up, interval: 1s}}")
      #expect(try fragile.eddy("simulate --time-limit 9 --fault 'pause app 1..6'").code == 1)
    }

    @Test(.needsNamespaces) func `the starter tests pass, and find a server that does not come back`()
      throws
    {
      let project = try ProjectFolder(
        services: "\(suite.server)\nclient: {command: sleep infinity, tmpfs: /tmp}\noff: {scale: 0}")
      let created = try project.eddy("new compose")
      #expect(created.code == 0 && created.text.contains("--test client:eddy-test"), "\(created.text)")
      let command =
        "eddy simulate --test client:eddy-test --init-timeout 1 --time-limit 4 --fault 'kill web,client 1..2'"
      let (correct, buggy) = (try project.shell(command), try project.shell("BUG=1 \(command)"))
      #expect(correct.code == 0, "\(correct.text)")
      #expect(
        buggy.code == 1 && buggy.text.contains("\"web:8000 answers after the faults\" was false"),
        "\(buggy.text)")
      #expect(try project.eddy("new compose").code == 254)
    }
  }
}

import Foundation
import TesterSupport
import Testing

/// `eddy simulate compose.yaml` and `--bin … --check`: how services start and end.
@Suite(.threaded, .needsNamespaces) struct ComposeServiceTests {
  @Test func aServiceWaitsForHealthAndForTheEndOfAnother() throws {
    let project = try ProjectFolder(
      services: """
        slow:
          command: sh -c 'sleep 6.5; touch /tmp/up; sleep infinity'
          healthcheck: {test: test -e /tmp/up, interval: 1s, retries: 10}
        job: {command: sleep 2, depends_on: {slow: {condition: service_healthy}}}
        client: {command: "date +[%S", depends_on: {job: {condition: service_completed_successfully}}}
        """)
    let (code, text) = try project.eddy("simulate compose.yaml --until client")
    expectEqual(code, 0, "\(text)")
    try expectEqual(project.log(), ["[09"])
  }

  @Test func commandsAndFaultsWaitUntilAProgramSaysThatTheSetUpIsComplete() throws {
    let project = try ProjectFolder(
      services: "client: {command: /start, volumes: [./start:/start]}",
      commands: ["first_a": "date +%S", "anytime_b": "true"])
    try project.write(
      "start",
      #"""
      #!/bin/sh
      sleep 12
      echo '{"antithesis_setup": {"status": "complete"}}' >> "$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"
      sleep infinity
      """#)
    let (code, text) = try project.simulate("--time-limit 1 --verbose")
    expectEqual(code, 0, "\(text)")
    expectLacks(text, "no service reported that setup is complete")
    try expectEqual(project.log(), ["[first_a] 12"])
  }

  /// It would be over before faults began, if the run waited for a word on the set-up.
  @Test func aServiceThatIsTheTestMeetsFaults() throws {
    let project = try ProjectFolder(services: "client: {command: [sh, -c, 'echo [start; sleep 5']}")
    let (code, text) = try project.eddy("simulate . --until client --fault 'kill client 1..2'")
    expectEqual(code, 0, "\(text)")
    try expectEqual(project.log(), ["[start", "[start"])
  }

  @Test(arguments: ["sh -c 'sleep 5; echo broken; exit 2'", "sleep infinity"])
  func aServiceThatFailsOrDoesNotEndFailsTheRun(command: String) throws {
    let (code, text) = try ProjectFolder(services: "client: {command: \(command)}")
      .eddy("simulate compose.yaml --until client")
    expectEqual(code, 1, "\(text)")
    expectContains(text, "service client")
  }

  @Test(.needs("cc")) func aRunOnAnImageNamesItAndTheVariablesThatItsFileUses() throws {
    let project = try ProjectFolder(
      services: "client: {image: small, command: [/probe, '${HOME}', '${NO_SUCH_VARIABLE:-}']}")
    try project.write(
      "probe.c",
      "#include <stdio.h>\nint main(void) { return puts(fopen(\"/etc/os-release\", \"r\") ? \"[machine\" : \"[image\") < 0; }"
    )
    let made = try output(
      of: "/bin/sh", ["-ec", "mkdir root; cc -static -o root/probe probe.c; tar -cf small.tar -C root ."],
      in: project.url)
    try requireEqual(made.code, 0, "\(made.text)")
    let (code, text) = try project.eddy("simulate compose.yaml")
    expectEqual(code, 0, "\(text)")
    // The console lists the dependencies only if the run is not valid.
    let report = try project.text(of: "store/latest/index.html")
    #expect(report.contains(/depends on: the environment variable HOME; the image small \(sha256:/))
    try expectEqual(project.log(), ["[image"])
  }

  @Test func aProgramThatOnlyAssertsIsToldHowToRun() throws {
    let project = try ProjectFolder(services: "", commands: ["node": "always wrong false; sleep 1"])
    let first = try project.eddy("simulate --bin test/node")
    expectEqual(first.code, 255, "\(first.text)")
    expectContains(first.text, "or --check none")
    let second = try project.eddy("simulate --bin test/node --check none")
    expectEqual(second.code, 1, "\(second.text)")
    expectContains(second.text, "assertion \"wrong\" failed 5 times")
  }

  @Test func aLossOfPowerTakesWhatAVolumeHasNotSynced() throws {
    let project = try ProjectFolder(
      services: "client: {command: sleep infinity, volumes: [data:/data]}",
      commands: [
        "serial_driver_a": "echo kept > /data/synced; sync /data/synced /data; echo lost > /data/unsynced",
        "finally_b": "cat /data/*",
      ])
    for (fault, lines) in [("kill", ["kept", "lost"]), ("power-loss", ["kept"])] {
      let (code, text) = try project.simulate("--operations 1 --time-limit 5 --fault '\(fault) client 3..4'")
      expectEqual(code, 0, "\(text)")
      try expectEqual(project.log(), lines.map { "[finally_b] \($0)" })
    }
  }
}

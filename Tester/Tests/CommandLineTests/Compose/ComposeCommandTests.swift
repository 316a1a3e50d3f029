import Foundation
import TesterSupport
import Testing

/// `eddy simulate compose.yaml`: when test commands run, and what becomes of their ends and their lines.
@Suite(.threaded, .needsNamespaces) struct ComposeCommandTests {
  let client = "client: {command: sleep infinity}"

  @Test func commandsRunInTheOrderOfTheirPrefixesAndShareTheirServicesFiles() throws {
    let project = try ProjectFolder(
      services: "client: {command: sleep infinity, environment: {WORD: hello}, working_dir: /srv/place}",
      commands: [
        "first_a": "echo $WORD $PWD $(hostname); : > count",
        "parallel_driver_b": "sleep 0.5; echo x >> count",
        "finally_c": "printf 'drivers: %s' $(wc -l < count)",
      ])
    let (code, text) = try project.simulate("--operations 7 --time-limit 1000")
    expectEqual(code, 0, "\(text)")
    try expectEqual(project.log(), ["[first_a] hello /srv/place client", "[finally_c] drivers: 7"])
  }

  @Test(arguments: [("echo the reason; exit 3", "the reason"), ("kill -SEGV $$", "SIGSEGV")])
  func aCommandThatFailsFailsTheRun(script: String, words: String) throws {
    let project = try ProjectFolder(services: client, commands: ["serial_driver_a": script])
    let (code, text) = try project.simulate("--time-limit 3")
    expectEqual(code, 1, "\(text)")
    expectContains(text, words)
    expectContains(text, "serial_driver_a")
  }

  @Test func whatIsKilledByAFaultOrByTheEndIsExcused() throws {
    let project = try ProjectFolder(
      services: client,
      commands: [
        "parallel_driver_a":
          "mkdir /once 2>&- && exec sleep 3; echo begun; (sleep 30; echo child) & sleep 30; exit 1",
        "eventually_b": "sleep 100; echo end",
      ])
    let (code, text) = try project.simulate("--time-limit 10 --fault 'kill client 6..8'")
    expectEqual(code, 0, "\(text)")
    expectEqual(Set(try project.log()), ["[parallel_driver_a] begun", "[eventually_b] end"])
  }

  @Test func theEndOfAServiceCanBeThatOfTheDrivers() throws {
    let project = try ProjectFolder(
      services: "\(client)\njob: {command: sleep 8, healthcheck: {test: 'true', interval: 1s}}",
      commands: ["anytime_a": "true", "finally_b": "date +%S"])
    let (code, text) = try project.simulate("--until job")
    expectEqual(code, 0, "\(text)")
    try expectEqual(project.log(), ["[finally_b] 08"])
  }

  @Test(arguments: [(6, 0), (4, 1)]) func aLeaseOfTheSetUpEndsInTime(wait: Int, expected: Int32) throws {
    func acquire(_ owner: String) -> String {
      "for type in invoke ok; do operation $type acquire '[\"lock\", \"\(owner)\"]'; done"
    }
    let project = try ProjectFolder(
      services: client,
      commands: ["first_a": "\(acquire("a")); sleep \(wait)", "singleton_driver_b": acquire("b")])
    let (code, text) = try project.simulate("--check lease --lease-duration 5")
    expectEqual(code, expected, "\(text)")
    try expectEqual(project.eddy("check store/latest").code, expected)
  }

  @Test func finallyDoesNotRunBesideADriverThatNeverEnds() throws {
    let project = try ProjectFolder(
      services: client, commands: ["parallel_driver_a": "sleep infinity", "finally_b": "exit 1"])
    let (code, text) = try project.simulate()
    expectEqual(code, 2, "\(text)")
    expectContains(text, "finally_b in client did not run")
  }

  @Test(arguments: ["first_b", "eventually_b"]) func aCommandThatTheRunWaitsForMustEnd(name: String) throws {
    let project = try ProjectFolder(
      services: client, commands: ["anytime_a": "true", name: "sleep infinity"])
    let (code, text) = try project.simulate("--time-limit 2")
    expectEqual(code, 1, "\(text)")
    expectContains(text, name)
  }

  /// The SDKs for Go and Rust empty the file when they start, and write at their own positions.
  @Test func linesOfProgramsThatEmptyTheFileAreAllTaken() throws {
    let project = try ProjectFolder(
      services: client,
      commands: [
        "parallel_driver_a": #"""
        exec 3> "$ANTITHESIS_SDK_LOCAL_OUTPUT"
        printf '{"eddy_operation": {"type": "invoke", "f": "read", ' >&3; sleep 1; echo '"value": [1, null]}}' >&3
        sleep 1; printf '{"eddy_operation": {"type": "ok", "f": "read", "value": [1, null]}}' >&3
        """#, "finally_b": "operation invoke read '[1, null]'; operation ok read '[1, null]'",
      ])
    let (code, text) = try project.simulate("--check lin-kv --initial-value null --rate 20 --operations 4")
    expectEqual(code, 0, "\(text)")
    let history = try project.lines("history.jsonl")
    expectEqual(history.count { $0.contains("\"invoke\"") }, 5)
    expectEqual(history.count { $0.contains("\"ok\"") }, 5)
  }

  @Test func aStaleReadOfScriptsIsFoundAndTheReplayFindsItAgain() throws {
    let project = try ProjectFolder(
      services: client,
      commands: [
        "serial_driver_a": "operation invoke write '[1, 5]'; sleep 0.1; operation ok write '[1, 5]'",
        "finally_b": "operation invoke read '[1, null]'; operation ok read '[1, null]'",
      ])
    let (code, text) = try project.simulate("--check lin-kv --time-limit 60 --rate 5 --operations 3 --seed 4")
    expectEqual(code, 1, "\(text)")
    let replay = try require(text.firstMatch(of: /replay: eddy (.*)/)).1
    let again = try project.eddy(String(replay))
    expectEqual(
      again.text.firstMatch(of: /digest: \d+/)?.0, text.firstMatch(of: /digest: \d+/)?.0, "\(again.text)")
    try expectEqual(project.eddy("check store/latest").code, 1)
  }

  @Test func aCommandCanStopFaults() throws {
    let project = try ProjectFolder(
      services: "\(client)\nserver: {command: [sh, -c, 'echo [start; sleep infinity']}",
      commands: ["singleton_driver_a": "sleep 2; $ANTITHESIS_STOP_FAULTS 5; sleep 1"])
    let (code, text) = try project.simulate("--fault 'kill server 1..19'")
    expectEqual(code, 0, "\(text)")
    let line: String = try project.lines("history.jsonl").last ?? ""
    #expect(line.contains(/"time":20\d{8},.*"start"/))
    try expectEqual(project.log("server").count, 2)
  }

  @Test func anAssertionIsNamedWithItsFileOnTheMachine() throws {
    let project = try ProjectFolder(services: client, commands: ["singleton_driver_a": "always wrong false"])
    let (code, text) = try project.simulate("--sarif found.sarif")
    expectEqual(code, 1, "\(text)")
    expectContains(text, " test/singleton_driver_a:7")
    let report = try String(contentsOf: project.url.appending(path: "found.sarif"), encoding: .utf8)
    expectContains(report, "\"test/singleton_driver_a\"")
  }

  @Test(arguments: [
    ("compose.yaml -w echo", "Remove --workload"),
    ("compose.yaml --until nobody", "there is no service nobody"),
    ("-w echo --test client:test", "--test requires a Compose file"),
    ("compose.yaml --disk-faults tear", "mount a volume for the service's data"),
    ("missing.yaml", "missing.yaml"),
  ]) func flagsThatDoNotFitAreRefused(flags: String, words: String) throws {
    let (code, text) = try ProjectFolder(services: client).eddy("simulate \(flags)")
    expectEqual(code, 254, "\(text)")
    expectContains(text, words)
  }
}

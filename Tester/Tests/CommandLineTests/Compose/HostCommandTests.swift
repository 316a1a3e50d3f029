import Foundation
import TesterSupport
import Testing

/// Test commands that run on the host, with and without a Compose file.
@Suite(.threaded, .needsNamespaces) struct HostCommandTests {
  private func emptyDirectory() throws -> ProjectFolder {
    let project = try ProjectFolder(services: "")
    try FileManager.default.removeItem(at: project.url.appending(path: "compose.yaml"))
    return project
  }

  @Test(arguments: ["run -- go test", "simulate -- go test", "simulate --suite 'api: go test'"])
  func usageErrorsLeadToRun(words: String) throws {
    let (code, text) = try emptyDirectory().eddy(words)
    expectEqual(code, 254, "\(text)")
    expectContains(
      text, words.contains("api:") ? "eddy simulate --run COMMAND" : "eddy simulate --run 'go test'")
  }

  @Test func aCommandChangesNoFileAndIsReplayedFromElsewhere() throws {
    let project = try emptyDirectory()
    try project.write("kept", "content\n")
    let (_, text) = try project.shell(
      """
      export DATABASE_URL=hunter1 A_TOKEN=hunter2
      eddy simulate --run 'ls; cat kept; printenv A_TOKEN; rm kept'
      grep -r 'hunter[12]' store; cd store; eddy replay latest --store .
      """)
    expectContains(text, "\nkept\ncontent\n")
    expectContains(text, "The replay matches the stored run.")
    expectLacks(text, "hunter")
    expectEqual(try project.text(of: "kept"), "content\n")
  }

  @Test func aResumedSweepSaysWhatItCouldNotCompare() throws {
    let sweep = "eddy simulate --run true --seeds 1..2 --jobs 1 --findings f.jsonl"
    expectContains(try emptyDirectory().shell("\(sweep); \(sweep)").text, "delete f.jsonl")
  }

  @Test func seedsVaryTheSchedule() throws {
    let (_, text) = try emptyDirectory().eddy(
      #"simulate --run '[ $(printf a & printf b & wait) = ab ]' --seeds 1..8 --jobs 1 --no-reruns"#)
    #expect(text.contains(/8 seeds, [1-7] failing/), "\(text)")
  }

  @Test(arguments: [
    ("true --seed 2 --verbose", 0, " --switch-at-locks"), ("true --latency 5", 254, "--latency applies only"),
    ("'echo Ran 0 tests in 0.0s' --seeds 1..2 --jobs 1", 2, "in host ran no test"),
    ("'exec true'", 0, "Valid"), ("./missing", 254, "does not exist"),
  ])
  func aRunSaysWhatItTested(words: String, expected: Int, message: String) throws {
    let (code, text) = try emptyDirectory().eddy("simulate --run \(words)")
    expectEqual(Int(code), expected, "\(text)")
    expectContains(text, message)
  }

  @Test(arguments: ["--run true", "--bin true --check none --node-count 1"])
  func aSwarmNeedsNoFault(target: String) throws {
    let (code, text) = try emptyDirectory().eddy("simulate \(target) --swarm --seeds 1..2 --jobs 1")
    expectEqual(code, 0, "\(text)")
  }

  @Test func aStallHitsLoopbackInTheFirstInstant() throws {
    let (code, text) = try emptyDirectory().eddy(
      "simulate --run 'echo >/dev/udp/127.0.0.1/9' --fault 'on send: stall it for 0.1'")
    expectEqual(code, 0, "\(text)")
  }

  @Test(.needs("perl")) func aCommandReachesPublishedPortsWithoutARejectedService() throws {
    let project = try ProjectFolder(
      services: """
        web: {command: [perl, -MIO::Socket::INET, -e, '$$s = IO::Socket::INET->new(LocalPort => 80, Listen => 9); sleep'], ports: ['81:80']}
        agent: {command: run, privileged: true}
        """)
    let words = "simulate --run 'for h in localhost 127.0.0.1 ::1; do true </dev/tcp/$h/81 || exit; done'"
    expectContains(try project.eddy(words).text, "add: --without-service agent")
    let (code, text) = try project.shell("eddy \(words) --without-service agent && eddy replay")
    expectEqual(code, 0, "\(text)")
  }
}

import TesterSupport
import Testing

/// The faults `stop` and `wipe`, for programs.
@Suite(.threaded) struct StopAndWipeTests {
  /// The output of a run, followed by the node's starts and stops on one line.
  private func run(_ command: String, _ faults: String, _ reaction: String) throws -> String {
    try ProjectFolder(services: "").shell(
      """
      eddy \(command) -w echo --bin '\(Files.node("stoppable"))' --node-count 1 --time-limit 2 \
        --init-timeout \(hangLimit) --liveness \(hangLimit) \
        --fault '\(faults)' -- '{dir}' \(reaction)
      grep -oE 'start [0-9]|stopped' store/latest/node-logs/n0.log | xargs
      """
    ).text
  }

  private func checkRestarts(_ command: String) throws {
    for (fault, lines) in [("stop", "start 0 stopped start 1"), ("wipe", "start 0 start 0")] {
      let text = try run(command, "\(fault) n0 1..1.005", "linger")
      expectContains(text, "Valid: ")
      expectSuffix(text, "\n\(lines)\n")
    }
  }

  func checkFailedShutdowns(_ command: String) throws {
    try expectContains(run(command, "stop n0 0.1..1", "crash"), "SIGABRT")
    try expectContains(run(command, "stop n0 0.1..1", "fail"), "n0 failed while it shut down")
    try expectContains(run(command, "stop n0 0.1..1", "default"), "SIGTERM killed n0")
  }

  @Test func `a node exits before it restarts, and a wipe empties its directory`() throws {
    try checkRestarts("test")
    try checkFailedShutdowns("test")
  }

  @Test(.needsPtrace) func `the same holds in virtual time`() throws { try checkRestarts("simulate") }

  @Test(.needsPtrace) func `a node that ignores SIGTERM is killed`() throws {
    let text = try run("simulate", "stop n0 1..1.5", "ignore")
    expectContains(text, "n0 did not exit within 10 s of SIGTERM")
    expectSuffix(text, "start 0 start 1\n")
  }

  @Test(.needsPtrace) func `a stop ends in the history when its node restarts`() throws {
    let text = try ProjectFolder(services: "").shell(
      """
      eddy simulate -w echo --bin '\(Files.node("stoppable"))' --node-count 2 --time-limit 3 \
        --fault 'stop n0 1..1.5; stop n1 2..2.5' -- '{dir}' ignore
      grep start-terminated store/latest/history.jsonl
      """
    ).text
    #expect(text.contains(/"time":11\d{9},.*"n0"/), "\(text)")
    #expect(text.contains(/"time":12\d{9},.*"n1"/), "\(text)")
  }

  @Test func `a stop of a dead node has no effect`() throws {
    let text = try ProjectFolder(services: "").eddy("simulate -w echo --fault 'kill n1 1..4; stop n1 2..3'")
      .text
    expectContains(text, "Unknown")
    expectContains(text, "another fault had already killed n1")
  }

  @Test(arguments: ["test", "simulate"]) func `a wipe without a directory is rejected`(command: String) throws
  {
    let (code, text) = try ProjectFolder(services: "").eddy("\(command) -w kafka --nemesis wipe")
    expectEqual(code, 254, "\(text)")
    expectContains(text, "wipe would lose no more data than kill")
  }
}

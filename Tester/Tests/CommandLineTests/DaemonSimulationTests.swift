import TesterSupport
import Testing

/// `eddy-node` and the built-in nodes under `eddy simulate` and `eddy challenge`.
@Suite(.threaded) struct DaemonSimulationTests {
  @Test(.needsPtrace, arguments: [("1", "")])
  func `a challenge is solved with --simple, or without arguments`(challenge: String, arguments: String)
    throws
  {
    let (code, text) = try ProjectFolder(services: "").eddy(
      "challenge \(challenge) --simulate --seeds 1..1 --bin '\(DaemonProcess.path)' \(arguments)")
    expectEqual(code, 0, "\(text)")
    expectContains(text, "is solved")
  }

  /// The challenges themselves send a thousand requests per second.
  @Test(
    .needsPtrace,
    arguments: ["kafka"])
  func `the other workloads need no argument either`(workload: String) throws {
    let (code, text) = try ProjectFolder(services: "").eddy(
      "simulate -w \(workload) --node-count 2 --rate 50 --time-limit 3 --seed 1 --bin '\(DaemonProcess.path)'"
    )
    expectEqual(code, 0, "\(text)")
  }
}

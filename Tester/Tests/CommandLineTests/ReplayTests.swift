import Foundation
import TesterSupport
import Testing

/// The command that a simulated run prints to be replayed by.
@Suite(.threaded) final class ReplayTests {
  private let store = TestPath.temporary()

  deinit { try? FileManager.default.removeItem(at: store) }

  /// The first lines of a run's output: the command, and the digest of the history.
  private func take(_ text: String) throws -> (command: String, digest: Substring) {
    let lines = try require(text.firstMatch(of: /replay: (eddy simulate .*)\ndigest: (\d+)/), "\(text)")
    return (String(lines.1), lines.2)
  }

  /// Runs the command that was printed, by a shell.
  private func replay(_ command: String) throws -> (command: String, digest: Substring) {
    let script = #"eddy() { command=$1; shift; "$0" "$command" --store "$STORE" "$@"; }; "#
    return try take(
      output(
        of: "/usr/bin/env",
        ["STORE=\(store.path)", "/bin/sh", "-c", script + command, Files.executable("eddy")]
      )
      .text)
  }

  @Test(
    arguments: [
      ["--nemesis", "partition,kill", "--nemesis-interval", "0.5", "--concurrency", "2n"]
    ])
  func theCommandGivesTheSameRun(flags: [String]) throws {
    let first = try take(
      eddy(
        ["simulate", "-w", "broadcast", "--store", store.path, "--time-limit", "2", "--seed", "3"] + flags
          + ["--", "--window", "300"]
      ).text)
    let second = try replay(first.command)
    expectEqual(first.digest, second.digest)
    expectEqual(first.command, second.command)
    expectSuffix(first.command, " -- --window 300")
  }

  @Test(arguments: ["g-counter"], 1...2)
  func theCommandOfADrawnPlanHasOnlyFlagsThatApply(workload: String, seed: Int) throws {
    let first = try take(
      eddy(["simulate", "-w", workload, "--store", store.path, "--swarm", "--seed", "\(seed)"]).text)
    let command = first.command
    try expectEqual(replay(command).digest, first.digest)
    expectLacks(command, "--topology")
    #expect(workload == "kafka" || !command.contains("--kafka-start"), "\(command)")
    #expect(command.contains("--slow-nodes") || !command.contains("--processing-delay"), "\(command)")
    #expect(command.contains(/--nemesis \S*partition/) || !command.contains("--partitions"), "\(command)")
  }
}

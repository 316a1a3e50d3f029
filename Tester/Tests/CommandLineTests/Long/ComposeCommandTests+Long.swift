import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension ComposeCommandTests {
  @Suite(.long) struct Long {
    private let suite = ComposeCommandTests()

    /// The run has timers of the nemesis left then.
    @Test(arguments: ["eventually_b", "finally_b"]) func theLastCommandRunsToItsEndAfterAnyFaults(
      name: String
    )
      throws
    {
      let project = try ProjectFolder(
        services: """
          client: {command: sleep infinity, labels: {com.antithesis.exclude_from_faults: kill}}
          db: {command: sleep infinity, volumes: [data:/data]}
          """,
        commands: ["parallel_driver_a": "sleep 1", name: "sleep 50; exit 1"])
      let (code, text) = try project.simulate("--swarm --time-limit 4 --seeds 1..12 --jobs 1")
      expectEqual(code, 1, "\(text)")
      expectContains(text, "12 seeds, 12 failing")
    }

    @Test func shrinkingLeavesOutCommandsAndFaults() throws {
      let project = try ProjectFolder(
        services: suite.client,
        commands: [
          "serial_driver_a":
            "echo x >> /tmp/count; always 'at most two' $([ $(wc -l < /tmp/count) -le 2 ] && echo true || echo false)"
        ])
      let (code, text) = try project.simulate(
        "--nemesis pause --time-limit 5 --rate 2 --operations 5 --seed 1 --shrink")
      let replay = try require(text.firstMatch(of: /replay: .*/)).0
      expectEqual(code, 1, "\(text)")
      #expect(text.contains(/after: +1 service, 3 test command runs, no faults/), "\(text)")
      expectLacks(String(replay), "--nemesis ", "\(text)")
    }

    @Test(arguments: [
      ("compose.yaml --node-count 2", "the Compose file defines the services"),
      ("-w echo --nemesis dns", "the fault dns requires a Compose file"),
      ("compose.yaml --topology line", "applies only to the clients of a Maelstrom workload"),
      ("--check lin-kv -- --batch-size 2", "Specify a program with --bin"),
    ])
    func flagsThatDoNotFitAreRefused(flags: String, words: String) throws {
      try suite.flagsThatDoNotFitAreRefused(flags: flags, words: words)
    }
  }
}

import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension DiagramCommandTests {
  @Suite(.long) struct Long {
    private let suite = DiagramCommandTests()

    @Test(
      arguments: [
        (["--nodes", "n9"], "the run has no node n9. Nodes: n0, n1, n2"),
        (["--around", "100000"], "the history has no entry 100000"),
        (["--from", "2", "--to", "1"], "--from must not be later than --to"),
        (["--from", "-2"], "must not be negative"),
        (["--limit", "-3"], "must be positive"),
        (["-o", "x.png"], "x.png must end in .svg"),
        (["--format", "mermaid", "-o", "x.svg"], "x.svg has the extension for --format svg"),
        (
          ["--types", "foo"],
          "the run has no message of type foo. Message types: broadcast, broadcast_ok, gossip"
        ),
      ])
    func whatTheRunDoesNotHaveIsRefused(arguments: [String], reason: String) throws {
      try suite.simulate()
      let result = try eddy(["diagram", suite.run] + arguments)
      expectEqual(result.code, 254)
      expectContains(result.text, reason)
    }
  }
}

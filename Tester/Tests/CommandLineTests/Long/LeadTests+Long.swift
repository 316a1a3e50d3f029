import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension LeadTests {
  @Suite(.long) struct Long {
    private let suite = LeadTests()

    @Test func aChallengeWithoutACauseShowsASmallRunAndItsPage() throws {
      let folder = try suite.counter()
      let (code, text) = try folder.eddy("challenge 4 --bin ./node.py --simulate --seeds 1..1")
      expectEqual(code, 1, "\(text)")
      expectContains(text, "has 3 nodes, 3 clients, 5 operations, no faults")
      expectEqual(text.split(separator: "\n").count { $0.contains(" → ok") }, 5, "\(text)")
      let page = try require(text.firstMatch(of: /Page: (.*)/)).1
      try expectContains(folder.text(of: String(page)), "a smaller version of the run")
      let command = try require(text.firstMatch(of: /To replay that run: (.*)/)).1
      try expectContains(folder.shell(String(command)).text, "3 of 3 final reads returned a wrong sum")
    }

    @Test func aStormRunsOnce() throws {
      let folder = try suite.folder(
        initial: "[]", update: "[body['message']]",
        merge: "[send(node, body) for node in others] and state", field: "messages")
      let (code, text) = try folder.eddy("challenge 3b --bin ./node.py --simulate --seeds 1..1 --verbose")
      expectEqual(code, 255, "\(text)")
      expectContains(text, "keep sending each other the same messages")
      expectLacks(text, "Replaying")
    }
  }
}

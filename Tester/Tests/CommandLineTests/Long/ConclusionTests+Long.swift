import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension ConclusionTests {
  @Suite(.long) struct Long {
    private let suite = ConclusionTests()

    /// Of so long a run the page embeds only a part, but its pictures count and follow all messages.
    @Test func thePicturesOfALongRunAreThoseOfItsFiles() throws {
      let result = try suite.shell(
        """
        $EDDY test -w echo --bin $NODE --node-count 1 --concurrency 100 --rate 1000000 --time-limit 2 --store $STORE echo
        $EDDY check $STORE/latest --output $STORE/again
        for name in messages message-types message-links; do cmp $STORE/latest/$name.svg $STORE/again/$name.svg || exit 9; done
        """)
      expectEqual(result.code, 0, "\(result.text)")
    }

    @Test(
      arguments: [
        ("test -q -w echo --bin $NODE --time-limit 1 echo", 255),
        ("simulate -w broadcast --time-limit 3 --availability total --nemesis kill --nemesis-interval 1", 1),
      ])
    func aFullDiskKeepsTheVerdictFromNobody(command: String, code: Int32) throws {
      try suite.aFullDiskKeepsTheVerdictFromNobody(command: command, code: code)
    }

    /// Packet loss and duplication affect only nodes that send messages to each other.
    @Test func faultsThatHappenedAreNotMissed() throws {
      let result = try suite.shell(
        "$EDDY simulate -w broadcast --time-limit 20 --nemesis partition,kill,pause,loss,duplicate --nemesis-interval 1 --store $STORE"
      )
      expectContains(result.text, "operations, ")
      expectLacks(result.text, "had no effect")
      let page = try String(contentsOf: suite.store.appending(path: "latest/index.html"), encoding: .utf8)
      expectLacks(page, "had no effect")
      expectLacks(page, "never occurred")
    }

    @Test func shrinkingSaysWhatItRemoved() throws {
      let passing = try suite.shell("$EDDY simulate -w echo --time-limit 1 --shrink --store $STORE")
      expectContains(passing.text, "note: --shrink has nothing to shrink")
      let failing = try suite.shell(
        "$EDDY simulate -w txn-rw-register --swarm --seed 1 --shrink --consistency-models strict-serializable --store $STORE"
      )
      expectEqual(failing.code, 1)
      #expect(failing.text.contains(/shrunk: .* the same failure: .*G-/), "\(failing.text)")
      #expect(
        failing.text.contains(
          /before: \d+ nodes, \d+ clients, \d+ operations, .+ s\n  after: .+ operations, .+ s\n/),
        "\(failing.text)")
      #expect(failing.text.contains(/--without \d+-\d+/))
    }
  }
}

import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension BorderlineRunTests {
  @Suite(.long) struct Long {
    private let suite: BorderlineRunTests

    init() throws { suite = try BorderlineRunTests() }

    @Test(.needsPtrace, arguments: runs.dropFirst(4)) func aRunOfOneNodeEndsSo(
      flags: String, code: Int32, words: String
    ) throws {
      try suite.aRunOfOneNodeEndsSo(flags: flags, code: code, words: words)
    }

    /// Each transaction misses the append of the next, and all append to one key that nobody reads.
    @Test(arguments: [("cursor-stability", true), ("read-committed", false)])
    func aSearchAmongUnreadAppendsThatIsGivenUpSaysSo(model: String, isGivenUp: Bool) throws {
      let count = 600
      let ring = (0..<count).map {
        "[[:r \(($0 + 1) % count) []] [:append \($0) 1] [:append \(count) \($0)]]"
      }
      let end = try suite.check(
        "-w txn-list-append --consistency-models \(model)",
        (ring + ["[[:r 0 [1]]]"]).map { ":f :txn :value \($0)" })
      expectEqual(end.code, isGivenUp ? 2 : 0, "\(end.text)")
      expectEqual(end.text.contains("too many appends were never read"), isGivenUp, "\(end.text)")
    }
  }
}

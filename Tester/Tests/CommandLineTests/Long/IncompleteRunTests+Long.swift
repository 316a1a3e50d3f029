import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension IncompleteRunTests {
  @Suite(.long) struct Long {
    private let suite: IncompleteRunTests

    init() throws { suite = try IncompleteRunTests() }

    @Test(
      arguments: ["lin-kv", "broadcast", "kafka"],
      ["head -n 100", "head -n -1", "head -c -5", "head -c 0"])
    func aShortenedHistoryIsUnknown(workload: String, filter: String) throws {
      try suite.aShortenedHistoryIsUnknown(workload: workload, filter: filter)
    }
  }
}

import EddyRun
import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests
@testable import EddyCommandLine

extension HelpTests {
  @Suite(.long) struct Long {
    private let suite = HelpTests()

    @Test(
      arguments: [
        ("--rate", "5", "0.75"), ("--concurrency", "1n", "4"),
        ("--latency", "0", "1"),
        ("--nemesis-interval", "10", "3"), ("--init-timeout", "10", "30"),
      ])
    func defaultsAreGivenForEachKindOfTarget(flag: String, usual: String, ofCompose: String) throws {
      try suite.defaultsAreGivenForEachKindOfTarget(flag: flag, usual: usual, ofCompose: ofCompose)
    }
  }
}

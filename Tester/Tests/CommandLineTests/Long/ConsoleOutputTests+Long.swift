import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests
@testable import EddyCommandLine

extension ConsoleOutputTests {
  @Suite(.long) struct Long {
    private let suite: ConsoleOutputTests

    init() throws { suite = try ConsoleOutputTests() }

    @Test func aSweepShowsItsProgressUnlessItIsQuiet() throws {
      let sweep = ["simulate", "-w", "echo", "--time-limit", "1", "--seeds", "1..8"]
      try expectContains(suite.onTerminal(sweep), "sweeping: 0/8 seeds done")
      try expectLacks(suite.onTerminal(sweep + ["--quiet"]), "sweeping")
    }
  }
}

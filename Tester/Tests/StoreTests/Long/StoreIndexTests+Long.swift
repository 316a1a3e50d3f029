import EddyProcess
import EddyRun
import EddySimulatedRuns
import EddyStore
import EddyTiming
import Foundation
import TesterSupport
import Testing

@testable import StoreTests

extension StoreIndexTests {
  @Suite(.long) struct Long {
    private let suite = StoreIndexTests()

    @Test func onlyTheNewestAreListedAndThePageSaysSo() throws {
      for number in 0..<510 {
        try suite.make("echo/20261123T01\(10 + number / 60)\(10 + number % 60).000+0000")
      }
      let page = try suite.page()
      expectEqual(suite.rows(page).count, 500)
      expectContains(page, "510 runs, newest first")
      expectContains(page, "Showing the newest 500 of 510.")
      expectEqual(suite.rows(page).first?.last, "2026-11-23 01:18:39")
    }
  }
}

import EddyHistory
import EddyStore
import Foundation
import TesterSupport
import Testing

@testable import ParityTests

extension EDNTests {
  @Suite(.long) struct Long {
    private let suite = EDNTests()

    @Test(arguments: RecordedRun.short.dropFirst(3))
    func aHistoryIsWrittenAsMaelstromWroteIt(run: RecordedRun) throws {
      try suite.aHistoryIsWrittenAsMaelstromWroteIt(run: run)
    }

    @Test(arguments: RecordedRun.short.dropFirst(3))
    func aHistoryThatIsWrittenReadsBackAsItWas(run: RecordedRun) throws {
      try suite.aHistoryThatIsWrittenReadsBackAsItWas(run: run)
    }
  }
}

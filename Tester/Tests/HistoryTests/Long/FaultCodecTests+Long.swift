import EddyHistory
import EddyNode
import EddyRun
import EddyStore
import EddyTiming
import Foundation
import TesterSupport
import Testing

@testable import HistoryTests

extension FaultCodecTests {
  @Suite(.long) struct Long {
    private let suite = FaultCodecTests()

    /// There each fault has two entries, as Jepsen writes it.
    @Test(arguments: Fault.recorded) func anEDNFileHasTheSameFaults(fault: Fault) throws {
      let drawn = suite.drawn(fault)
      var text: [UInt8] = []
      EDNHistoryWriter.encode(History(drawn.flatMap(\.entries))) { text += $0 }
      let file = TestPath.temporary(suffix: ".edn")
      defer { try? FileManager.default.removeItem(at: file) }
      try Data(text).write(to: file)
      let history = try HistoryReader(paths: [file.path]).history
      expectEqual(history.count, 4 * drawn.count)
      expectEqual(history.faults.count, drawn.count)
      for (read, (record, entries)) in zip(history.faults, drawn) {
        suite.expectSame(record, read.record)
        #expect((read.start, read.end) == (entries[0].time, entries[1].time))
      }
    }
  }
}
